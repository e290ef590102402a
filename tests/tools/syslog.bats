# SPDX-License-Identifier: MIT
# emit-log as logger(1) is used, and receive-logs --syslog.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }

# What is emitted waits in a queue; none of the programs needs to be awaited.
listen() { # NAME KEY...
	"$1" -q seen --until-empty "${@:2}"
}
teardown() { queue delete --force seen; }

seen() { # N FORMAT
	receive -q seen -c "$1" --timeout 30 -F "$2\n"
}

@test "the severity is the routing key" {
	listen receive_logs_topic '#'
	listen receive_logs_direct error
	emit_log_topic -p kern.crit disk full
	emit_log_topic -p err -t backup --id 17 disk full
	emit_log_direct -p cron.err disk full
	[ "$(seen 3 '%r %s')" = $'kern.critical disk full\nuser.error disk full\nerror disk full' ]
}

@test "what syslog would know is in the headers, and -H counts more" {
	listen receive_logs
	emit_log -p cron.err -t backup --id 17 x
	emit_log -i -H hostname=web1 x
	emit_log x
	seen 3 '%j' >got
	sed -n 1p got >first
	[ "$(json '[it["properties"]["headers"][k] for k in ("facility", "severity", "hostname", "procid")]' first)" = \
		"[\"cron\", \"error\", \"$(uname -n)\", \"17\"]" ]
	[ "$(json 'it["properties"]["app_id"]' first)" = '"backup"' ]
	sed -n 2p got >second
	[ "$(json 'it["properties"]["headers"]["hostname"]' second)" = '"web1"' ]
	[ "$(json 'int(it["properties"]["headers"]["procid"]) > 0' second)" = true ]
	[[ $(sed -n 3p got) != *severity* ]]
}

@test "--prio-prefix: each line has its own severity" {
	listen receive_logs_topic '#'
	printf '%s\n' '<11>a' 'b' '<2>c' '<192>d' '<>e' '<1' '<0>' | emit_log_topic -l --prio-prefix
	[ "$(seen 7 '%r %s')" = "$(printf '%s\n' 'user.error a' 'user.notice b' 'user.critical c' 'user.notice <192>d' \
		'user.notice <>e' 'user.notice <1' 'user.emergency ')" ]
	printf '%s\n' '<3>a' 'b' '<11>c' | emit_log_topic -l --prio-prefix -p cron.info
	[ "$(seen 3 '%r %s')" = $'cron.error a\ncron.info b\nuser.error c' ]
	echo '<11>a' | emit_log_topic -l --prio-prefix app.log
	[ "$(seen 1 '%r %s %h' | grep -o '^app.log a {\|"severity":"error"')" = $'app.log a {\n"severity":"error"' ]
}

@test "the levels of logging libraries in a routing key give the severity, and leave the key as it is" {
	listen receive_logs_topic '#'
	for key in app.ERROR WARN app.FATAL TRACE; do emit_log_topic --timestamp none "$key" x; done
	receive_logs_topic --syslog -q seen -c 4 --timeout 30 '#' >got
	[ "$(cut -d ' ' -f 1 got | xargs)" = '<11>1 <12>1 <10>1 <15>1' ]
	emit_log_topic -t shop app.FATAL x
	[[ $(seen 1 '%r %{severity}') == 'app.FATAL critical' ]]
	run -64 emit_log_topic -p FATAL x
}

@test "--syslog: lines of RFC 5424" {
	listen receive_logs_topic '#'
	emit_log_topic -p cron.err -t backup --id 17 --timestamp 1795417200 -H hostname=web1 --message-type RUN $'disk\nfull'
	emit_log_topic --timestamp none kern.critical A critical kernel error
	run -0 --separate-stderr receive_logs_topic --syslog -q seen -c 2 --timeout 30 '#'
	[ "${lines[0]}" = '<75>1 2026-11-23T07:00:00Z web1 backup 17 RUN - disk#012full' ]
	[ "${lines[1]}" = '<2>1 - - - - - - A critical kernel error' ]
}
