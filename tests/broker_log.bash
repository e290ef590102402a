# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# For bats files: the errors and warnings of their virtual host in the broker's log.

# Call this first. By default a broker silently drops log entries beyond 500 a second, which parallel tests can reach.
need_log() {
	need_control ctl log vhosts
	"${broker:?}" ctl eval 'Limits = #{burst_limit_enable => false, drop_mode_qlen => 100000, flush_qlen => 100000},
		[ok = logger:update_handler_config(H, config, Limits) || H <- logger:get_handler_ids()].' >/dev/null
}

# Also updates the copy of the log in broker.log.
is_logged() { # PATTERN
	"$broker" log >broker.log && grep -q "$1" broker.log
}

# Leaves one error in the log, and waits for it.
mark() { # NAME
	run -67 queue purge "$1"
	await 10 is_logged "no queue '$1' in vhost '$VHOST'"
}

# The first line of an entry names the virtual host, and the second one the cause.
entries_between() { # MARK MARK
	awk -v vhost="vhost: '$VHOST'" -v from="no queue '$1'" -v to="no queue '$2'" '
		index($0, to) { exit }
		on && ours { print }
		index($0, from) { on = 1 }
		{ ours = /\[(error|warning)\]/ && index($0, vhost) }' broker.log
}
