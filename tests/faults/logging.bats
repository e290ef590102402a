#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Each way of docs/logging.md, as the page prints it, through an outage at its start and a restart in its middle.
# The ways share the outage and the restart, which take most of the time.  Each has a folder, which is also its $HOME.
# shellcheck disable=SC2154,SC2016 # variables of broker.bash; code for other shells
# bats file_tags=harm

bats_require_minimum_version 1.5.0
load ../broker
load ../manual

# So many lines overfill a pipe, and make svlogd rotate its log.
burst=6000

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	groups=()
	drop archive
	for _ in 1 2; do block 'rmq exchange declare' | sh; done
	mkdir bin
	PATH=$PWD/bin:$PATH
	program logger 'cat >>logged'
}

teardown() {
	local group
	for group in "${groups[@]}"; do kill -KILL -- "-$group" 2>/dev/null || true; done
	end_spawned
}

block() { code_block "$1" logging.md; }                                    # TEXT
program() { printf '#!/bin/sh\n%s\n' "$2" | install /dev/stdin "bin/$1"; } # NAME CODE

# Prints the command of the crontab's entry that has the text.
cron_entry() { block "$1" | grep -F -e "$1" | sed -n 's/^\([0-9*]* \)\{5\}//p' | grep .; } # TEXT

# Spawns a shell in a way's folder.  It leads a process group, so that teardown reaches all parts of a pipeline.
start() { # NAME FOLDER CODE
	[ -n "$3" ]
	mkdir -p "$2"
	spawn "$1" setsid env -C "$2" HOME="$PWD/$2" bash -c "$3"
	groups+=($!)
}

finish() { # STATUS FOLDER CODE
	start command "$2" "$3"
	expect_status "$1" command
}

# Appends to ./arrived what the queue has received since the last call.
collect() { receive -q archive --until-empty -F '%r %s\n' >>arrived; }

# Prints the lines that have arrived with the key, each at its first arrival.
arrivals() { awk -v key="$1" '$1 == key && !seen[$0]++ { print substr($0, length(key) + 2) }' arrived; } # KEY

have_arrived() { collect && [ "$(arrivals "$2" | wc -l)" -ge "$1" ]; } # N KEY
await_arrivals() { await 120 have_arrived "$@"; }                      # N KEY

# Each way has a function for each of these phases, or for some of them:
#   down       The broker is down when the way starts.
#   up         The broker has started.  The way's lines flow when the function returns.
#   down_again The broker was stopped meanwhile.
#   up_again   The broker has started again.  The way ends, and its lines are checked.
play() { # PHASE
	local way
	touch "$1"
	for way in alert alert_without_cron cron_job service build audit; do
		if declare -F "${way}_$1" >/dev/null; then "${way}_$1"; fi
	done
}

# The page's alert always has the same text, so the test tells its messages apart by a number that it appends.
send_alert() { # N
	program backup 'exit 1'
	finish 0 alert "$(cron_entry 'backup ||') $1"
}

flush_alerts() { finish 0 alert "$(cron_entry 'rmq spool flush $HOME')"; }

alert_down() {
	finish 0 alert "$(grep -o 'mkdir ~/[a-z]*' "$tests/../docs/logging.md")"
	flush_alerts
	[ ! -s alert/logged ]
	send_alert 1
	send_alert 2
}

alert_up() {
	send_alert 3
	run ! have_arrived 1 backup.error
	flush_alerts
	have_arrived 3 backup.error
	send_alert 4
}

alert_down_again() {
	send_alert 5
	start failing_flush alert "$(cron_entry 'rmq spool flush $HOME')"
}

alert_up_again() {
	expect_status 0 failing_flush
	send_alert 6
	flush_alerts
	collect
	diff <(seq -f 'failed %.0f' 6) <(arrivals backup.error)
}

# Calls the page's function with each number.  The shell ends when the flushes in its background have ended.
call_alert() { # NUMBER...
	local function
	function=$(block 'alert() {' | grep -v '^alert ')
	start caller alert_without_cron "set -e; $function; for n in $*; do alert \$n; done; echo called; wait"
	await_log called caller.out
	rm caller.out
}

alert_without_cron_down() { call_alert 1 2; }

alert_without_cron_up() {
	expect_status 0 caller
	call_alert 3
	expect_status 0 caller
	have_arrived 3 app.alert
}

alert_without_cron_down_again() { call_alert 4; }

alert_without_cron_up_again() {
	expect_status 0 caller
	finish 0 alert_without_cron "$(block 'alert() {'); wait"
	collect
	diff <(seq 4; echo Disk full) <(arrivals app.alert)
}

run_backup() { # NIGHT
	program backup "echo output $1; echo error $1 >&2"
	finish 0 cron_job "$(cron_entry 'backup >>')"
}

start_shipping() { start "$1" cron_job "exec $(cron_entry backup.state)"; } # NAME

cron_job_down() {
	finish 0 cron_job "$(grep -o 'touch ~/[a-z.]*' "$tests/../docs/logging.md")"
	run_backup 1
	start_shipping waiting
	await_log 'cannot connect' waiting.err
	start_shipping next
	expect_status 78 next
}

cron_job_up() {
	expect_status 0 waiting
	have_arrived 2 backup.info
}

cron_job_down_again() {
	run_backup 2
	start_shipping killed
	await_log 'cannot connect' killed.err
	kill -KILL "$killed_pid"
	expect_status 137 killed
	run_backup 3
	start_shipping waiting_again
}

cron_job_up_again() {
	expect_status 0 waiting_again
	start_shipping next
	expect_status 0 next
	collect
	diff <(printf 'output %s\nerror %s\n' 1 1 2 2 3 3) <(sed -n 's/^backup.info //p' arrived)
}

service_down() {
	start follower service "$(block logs/current)"
	await_log 'cannot connect' follower.err
	start service service "set -o pipefail; $(block '| svlogd')"
	await 60 test -e service/at.down_again
}

service_up() { await_arrivals "$burst" app.info; }
service_down_again() { await 60 test -e service/at.up_again; }

service_up_again() {
	expect_status 0 service
	compgen -G 'service/logs/@*.s'
	await_arrivals "$(wc -l <service/written)" app.info
	arrivals app.info | cmp - service/written
}

# Starts a real make on the page's command, with the steps of log_writer, and with the exit status of its recipe.
start_build() { # NAME TEXT STEPS STATUS
	mkdir "$1"
	printf 'all:\n\t@log_writer %s\n\t@touch built; exit %s\n' "$3" "$4" >"$1/Makefile"
	start "$1" "$1" "unset MAKEFLAGS MAKELEVEL; $(block "$2")"
}

# The build has reached its end, and its file has every line.
check_build() { # NAME
	[ -e "$1/built" ]
	grep -v '^make: ' "$1/build.log" | cmp - "$1/written"
}

build_down() {
	start_build typed 'tee -p' "$burst" 0
	start_build script pipefail "$burst" 0
	start_build failing pipefail "$burst" 1
	expect_status 69 typed
	expect_status 0 script
	expect_status 2 failing
	for name in typed script failing; do check_build "$name"; done
}

build_up() {
	start_build typed_later 'tee -p' "down_again $burst" 0
	start_build script_later pipefail "down_again $burst" 0
	await_arrivals 1 build.info
	await_arrivals 1 ci.info
}

build_down_again() {
	await_end "$typed_later_pid"
	expect_status 0 script_later
	for name in typed_later script_later; do check_build "$name"; done
}

# What has arrived is the beginning of the build's output.
build_up_again() {
	collect
	arrivals build.info | cmp - <(head -n "$(arrivals build.info | wc -l)" typed_later/written)
	arrivals ci.info | cmp - <(head -n "$(arrivals ci.info | wc -l)" script_later/written)
}

audit_down() {
	start audit audit "set -o pipefail; $(block audit.info)"
	await_log 'cannot connect' audit.err
	[ ! -e audit/at.down_again ]
}

audit_up() { await_arrivals "$burst" audit.info; }

audit_up_again() {
	expect_status 0 audit 120
	collect
	arrivals audit.info | cmp - audit/written
}

@test "each way keeps its promises through an outage at its start and a restart in its middle" {
	need_control stop start
	command -v make >/dev/null || skip 'no make'
	command -v svlogd >/dev/null || skip 'no svlogd'
	program app "exec log_writer $burst down_again $burst up_again 10"
	"$broker" stop
	play down
	"$broker" start
	await 60 queue stat archive
	play up
	"$broker" stop
	play down_again
	"$broker" start
	await 60 queue stat archive
	play up_again
}

@test "a flush that fails is logged, and the timer's command sends what was saved" {
	AMQP_URL=amqp://127.0.0.1:1 send_alert 1
	AMQP_URL=${AMQP_URL%/*}/missing flush_alerts
	grep '^rmq spool flush: .*; 1 message left in the spool$' alert/logged
	finish 0 alert "$(block ExecStart= | sed -n 's|/var/spool/||; s/^ExecStart=//p')"
	have_arrived 1 backup.error
	command -v systemd-analyze >/dev/null || return 0
	systemd-analyze calendar "$(block OnCalendar= | sed -n 's/^OnCalendar=//p')"
}

@test "a build that fails beside a healthy broker keeps its status, and all its lines arrive" {
	command -v make >/dev/null || skip 'no make'
	start_build failing pipefail 10 1
	expect_status 2 failing
	collect
	arrivals ci.info | cmp - failing/build.log
}

@test "lines whose keys are not bound are dropped, and a second run repeats nothing" {
	queue unbind archive app_logs '#'
	queue bind archive app_logs error
	printf '{"level":"%s"}\n' info error debug >app.json
	finish 0 . "$(block --routing-key-from)"
	printf '%s\n' 'no level' '{"level":"error","run":2}' >>app.json
	finish 0 . "$(block --routing-key-from)"
	diff <(grep error app.json) <(receive -q archive --until-done)
}
