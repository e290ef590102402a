# shellcheck shell=bash
# SPDX-License-Identifier: MIT
#
# For bats files: a virtual host of their own, the programs first in PATH, waiting without guessing,
# and another program at the other end. Begin a file with
#
#	load ../broker
#	setup_file() { new_vhost; }
#	teardown() { end_spawned; }
#
# Run by hand, a file uses the broker that scripts/broker has up, and the programs in RMQ_BIN, default build/dev/bin.

# tests/harness/run-bats changes the locale only for bats' own start.
if [ -n "${RMQ_LC_ALL+set}" ]; then
	LC_ALL=$RMQ_LC_ALL
	[ -n "$LC_ALL" ] || unset LC_ALL
	unset RMQ_LC_ALL
fi

tests=$(cd "${BASH_SOURCE[0]%/*}" && pwd)
broker=$tests/../scripts/broker
PATH=${RMQ_BIN:-$tests/../build/dev/bin}:$PATH:$tests/helpers
spawned=()
spawned_errors=()
least_wait=60

# shellcheck source=tests/harness/entry.bash
. "$tests/harness/entry.bash"
# shellcheck source=tests/harness/sanitizers.bash
. "$tests/harness/sanitizers.bash"
# shellcheck source=tests/harness/tracing.bash
. "$tests/harness/tracing.bash"

# Each case loads this file again, and inherits the environment of setup_file.
if [ -z "${RMQ_ENTRY:-}" ]; then
	enter_tests
	log_sanitizer_reports
fi

# Seeds every generator; scripts/test --soak chooses a new one.
export RMQ_SEED=${RMQ_SEED:-1}

# Enter a virtual host named after the test, t_NAME; see enter_vhost.
new_vhost() {
	local name=${RMQ_TEST_VHOST:-t_$(basename "$BATS_TEST_FILENAME" .bats)}
	enter_vhost "${name//-/_}"
}

# Run a command without the variables of this run of bats, so that it can start tests of its own.
outside_tests() { # COMMAND...
	local name hidden=()
	for name in "${!BATS_@}" "${!RMQ_@}" "${!CTEST_@}" BROKER_KEEP_LOGS; do
		[ "$name" = RMQ_BIN ] || hidden+=(-u "$name")
	done
	env "${hidden[@]}" PATH="${PATH//"$BATS_LIBEXEC:"/}" "$@" 3>&-
}

# For setup_file: build programs without sanitizers in $PLAIN, and make them the ones that the file tests.
# The build is the one that scripts/demo makes, so it is often there already.
build_plain() { # PROGRAM...
	export PLAIN=$tests/../build/release
	mkdir -p "$PLAIN"
	[ -e "$PLAIN/build.ninja" ] || flock "$PLAIN.lock" cmake -S "$tests/.." --preset release >/dev/null
	flock "$PLAIN.lock" cmake --build "$PLAIN" --target "$@" >/dev/null
	export RMQ_BIN=$PLAIN/bin
}

# Skip the test unless the broker can be controlled so: ctl, kill, stop, start, vhosts, tls.
need_control() { # CONTROL...
	local control
	for control in "$@"; do
		"$broker" can "$control" || skip "no $control of this broker"
	done
}

# For a case that tests a time limit shorter than the pauses of scripts/test --stress, which then wait for its end.
# The tag "timing" does that too, and also keeps the load of other tests away.
need_steady_broker() {
	[ -n "${RMQ_PAUSE_LOCK:-}" ] || return 0
	read -r _ < <(exec flock -s "$RMQ_PAUSE_LOCK" sh -c "echo; exec tail -s 0.1 --pid=$$ -f /dev/null >/dev/null" 3>&-)
}

# The programs are not dumpable, so reading their memory takes CAP_SYS_PTRACE (bit 19), which root in a container lacks.
need_ptrace() {
	local capabilities
	capabilities=$(sed -n 's/^CapEff:[[:space:]]*//p' /proc/self/status 2>/dev/null)
	[ $((0x${capabilities:-0} >> 19 & 1)) -eq 1 ] || skip "needs CAP_SYS_PTRACE"
}

# Wait until a command succeeds, at most so many seconds, but a minute at least: a busy machine is slow.
await() { # SECS COMMAND...
	local -
	set +T # bats' tracing of each command would cost more than the polling
	poll "$@" || return
}

# For a case about a deadline: run await, await_log, await_end, await_depth, await_consumers or expect_status with its
# limit as given. Choose one well below what the program would take if it ignored the deadline.
strictly() { # HELPER ARG...
	local least_wait=0
	"$@"
}

# Reading a FIFO that nobody writes is a pause without a new process. The pause grows from 50 to 400 ms, because
# a long wait at the first pace would take a tenth of a processor.
poll() { # SECS COMMAND...
	local secs=$(($1 > least_wait ? $1 : least_wait)) poll_ms=50 poll_pause
	local end=$((SECONDS + secs))
	shift
	until "$@"; do
		if [ "$SECONDS" -gt "$end" ]; then
			echo "not within $secs s: $*" >&2
			return 1
		fi
		[ -p "$BATS_RUN_TMPDIR/pause" ] || mkfifo "$BATS_RUN_TMPDIR/pause" 2>/dev/null
		printf -v poll_pause 0.%03d "$poll_ms"
		read -r -t "$poll_pause" _ <>"$BATS_RUN_TMPDIR/pause" || :
		poll_ms=$((poll_ms < 380 ? poll_ms * 21 / 20 : 400))
	done
}

# Wait until a line of a file matches a basic regular expression.
await_log() { # PATTERN FILE [SECS]
	await "${3:-10}" file_matches "$1" "$2" && return
	cat "$2" >&2
	return 1
}

# An empty file needs no process. Those in /proc only seem empty.
file_matches() { # PATTERN FILE
	[[ ! -f $2 || -s $2 || $2 == /proc/* ]] && grep -qs -e "$1" "$2"
}

# Has a process ended, also where the first process does not wait for orphans?
gone() { # PID
	local fields=''
	kill -0 "$1" 2>/dev/null || return 0
	read -r -d '' fields 2>/dev/null <"/proc/$1/status" || :
	[[ $fields == *$'\nState:\tZ'* ]]
}

await_end() { # PID [SECS]
	await "${2:-10}" gone "$1"
}

# ns for which a process had a processor.
worked() { # PID
	cut -d ' ' -f 1 "/proc/$1/schedstat"
}

# Does a process sleep for a second? To look again and again would need nearly all of it.
sleeps() { # PID
	local before
	[ -e /proc/self/schedstat ] || skip "nothing says here for how long a process had a processor"
	before=$(worked "$1")
	sleep 1
	[ $(($(worked "$1") - before)) -lt 100000000 ]
}

# Is a program ready for SIGTERM, with a handler or with a descriptor for what is blocked?
catches_signals() { # PID
	grep -qE 'Sig(Blk|Cgt):.*[4-7c-f]...$' "/proc/$1/status"
}

# Is a program blocked, with its handling of SIGTERM in place? Only root may see in which call, as it is not dumpable.
waits_for_signal() { # PID
	catches_signals "$1" && grep -q '^State:.S' "/proc/$1/status"
}

# Start a program in the background: its output is in NAME.out and NAME.err of $BATS_TEST_TMPDIR,
# its process number in $NAME_pid. A job of a shell has SIGINT ignored; a program in a terminal has
# not. Bats waits until its descriptor 3 is closed everywhere.
spawn() { # NAME COMMAND...
	local name=$1
	shift
	env --default-signal=INT,QUIT "$@" </dev/null \
		>"$BATS_TEST_TMPDIR/$name.out" 2>"$BATS_TEST_TMPDIR/$name.err" 3>&- &
	spawned+=($!)
	spawned_errors+=("$BATS_TEST_TMPDIR/$name.err")
	printf -v "${name}_pid" %s $!
	await 5 is_itself $!
}

# Has a child become the program that it is to run? Before that a signal would not reach the program.
is_itself() { # PID
	case $(tr '\0' ' ' 2>/dev/null <"/proc/$1/cmdline") in
	*bats-exec-*' '* | 'env --default-signal'*) return 1 ;;
	esac
}

# Wait for the end of a spawned program and check its exit status.
expect_status() { # STATUS NAME [SECS]
	local pid=${2}_pid status=0
	await_end "${!pid}" "${3:-10}" || return
	wait "${!pid}" || status=$?
	[ "$status" -eq "$1" ] && return
	echo "$2 ended with $status, not $1:" >&2
	cat "$BATS_TEST_TMPDIR/$2.err" >&2
	return 1
}

# Clients come to $url, and what each says before it listens is a line of turns.out in the test's directory.
spawn_turns() { # [PORT [ANSWER]]
	local rest=${AMQP_URL##*@}
	spawn turns /usr/bin/python3 -S "$tests/helpers/turns.py" "$@"
	await 5 test -s turns.out
	port=$(head -n 1 turns.out)
	url=${AMQP_URL%"$rest"}127.0.0.1:$port/${rest#*/}
}

# Something in the way to the broker: $through$vhost is the URL through it, $through$past$vhost then goes past it.
spawn_proxy() { # ARG...
	local rest=${AMQP_URL##*@}
	spawn proxy /usr/bin/python3 -S "$tests/faults/proxy.py" "$@"
	await 5 test -s proxy.out
	# shellcheck disable=SC2034
	through=${AMQP_URL%"$rest"}127.0.0.1:$(cat proxy.out)
	# shellcheck disable=SC2034
	past=,${rest%%/*} vhost=/${rest#*/}
}

# On a busy machine, a thread of the proxy can still relay for a moment after SIGSTOP was sent.
# shellcheck disable=SC2154 # set by spawn
pause_proxy() {
	kill -STOP "$proxy_pid"
	await 10 is_stopped "$proxy_pid"
}

is_stopped() { ! grep -qs '^State:.[RSD]' "/proc/$1"/task/*/status; } # PID

# A program that crashed shows only as a wait that ran out, unless its standard error is printed too.
show_errors() {
	local file
	printf '%s\n' "${spawned_errors[@]}" | sort -u | while read -r file; do
		[[ -f $file && -s $file ]] || continue
		echo "the end of ${file##*/}:"
		tail -n 40 "$file" | cut -b -500 | sed 's/^/    /'
	done
}

# For teardown: nothing that a test spawned may outlive it. Bats shows what this prints only if the case fails.
end_spawned() {
	[ ${#spawned[@]} -gt 0 ] || return 0
	{ kill -KILL "${spawned[@]}" && wait "${spawned[@]}"; } 2>/dev/null || true
	[ -n "${BATS_TEST_COMPLETED:-}" ] || show_errors >&2
	spawned=() spawned_errors=()
}

# Let what was declared grow old enough to survive a SIGKILL of the broker. In its first moments a
# quorum queue loses even confirmed messages then, and a classic one may be gone itself.
age_queues() {
	sleep 2
}

# pika at the other end; tests/helpers/peer.py says what it can. Another python3 may be first in PATH.
peer() { # COMMAND ARG...
	local -
	set +T
	ask_peer "$@" || return
}

# scripts/test starts tests/helpers/peer_server.py, which cannot read our standard input.
ask_peer() { # COMMAND ARG...
	local error answer
	if [[ -z ${RMQ_PEER_PORT:-} || ${4:-} == - ]]; then
		/usr/bin/python3 "$tests/helpers/peer.py" "$@"
		return
	fi
	{
		printf '%s\0' $# "$AMQP_URL" "$@" >&0
		IFS='' read -r -d '' error || error="peer: $1: no answer"
		case $1 in
		get* | subscribe) cat ;; # bodies can be large or binary
		*) IFS='' read -r -d '' answer || printf %s "$answer" ;;
		esac
	} <>"/dev/tcp/127.0.0.1/$RMQ_PEER_PORT" || return
	[ -z "$error" ] || { echo "$error" >&2; return 1; }
}

# Run words of /bin/sh on a terminal; what they write there, on either output, is printed.
on_terminal() { # WORDS
	/usr/bin/python3 -S "$tests/helpers/terminal.py" "$1" </dev/null
}

# The same beside the test: see spawn. What they wrote is in NAME.out; the terminal goes when the test ends.
spawn_terminal() { # NAME WORDS
	spawn "$1" /usr/bin/python3 -S "$tests/helpers/terminal.py" "$2"
	spawned_errors+=("$BATS_TEST_TMPDIR/$1.out")
}

# Types the line at the prompt of an interactive shell.
typed() { "$tests/helpers/prompt.py" "${2:-bash}" "$1"; } # LINE [SHELL]

# Print what a Python expression says of `it`, the JSON value in a file, as JSON.
json() { # EXPRESSION FILE
	/usr/bin/python3 -S -c 'import json, sys
it = json.load(open(sys.argv[2]))
print(json.dumps(eval(sys.argv[1])))' "$@"
}

# Members of the object that a sender wrote with --report "$BATS_TEST_TMPDIR/report".
reported() { # NAME...
	/usr/bin/python3 -S -c 'import json, sys
report = json.load(open(sys.argv[1]))
print(*(report[name] for name in sys.argv[2:]))' "$BATS_TEST_TMPDIR/report" "$@"
}

# Skip the test unless on_small_disk works here. Not for a function that `run` calls: what is skipped
# there looks like a success.
need_mounts() {
	on_small_disk size=64k true 2>/dev/null || skip "cannot mount a small disk"
}

# Run words of bash, for which ./disk is a file system of its own that goes with them.
on_small_disk() { # MOUNT-OPTIONS WORDS [ARG...]
	local -a own=(--mount)
	[ "$(id -u)" -eq 0 ] || own+=(--map-root-user)
	mkdir -p disk
	# shellcheck disable=SC2016 # for another shell
	unshare "${own[@]}" bash -c 'mount -t tmpfs -o "$1" tmpfs disk || exit 99
		words=$2
		shift 2
		eval "$words"' bash "$@"
}

# A depth counts ready messages. 0 does not say that they are done: a consumer or a retry queue may have them.
depth() { peer depth "$@"; }                      # QUEUE
await_depth() { await_count depth "$@"; }         # SECS N QUEUE
await_consumers() { await_count consumers "$@"; } # SECS N QUEUE
declare_queue() { peer declare "$@"; }            # QUEUE [ARGUMENTS [OPTIONS]]
drop() { peer drop "$@"; }                        # QUEUE...
publish_pika() { peer publish "$@"; }             # EXCHANGE KEY BODY [PROPERTIES]
get_pika() { peer get "$@"; }                     # QUEUE [N]

await_count() { peer "await-$1" $(($2 > least_wait ? $2 : least_wait)) "${@:3}"; } # WHAT SECS N QUEUE

# Publish a task for each body to the queue $queue.
# shellcheck disable=SC2154 # set by the file
put() { printf '%s\n' "$@" | work-publish -q "$queue" -l; } # BODY...

# Declare a queue, and publish the numbers from 1 to N, each with the header k=a.
fill() { # QUEUE N [DECLARE-OPTION...]
	queue declare "${@:3}" "$1" && seq "$2" | send -l -q "$1" -H k=a
}

# Are at least N messages ready in the queues together? A queue need not exist yet.
holds() { # N QUEUE...
	local name sum=0
	for name in "${@:2}"; do sum=$((sum + $(depth "$name" 2>/dev/null || echo 0))); done
	[ "$sum" -ge "$1" ]
}

# Has the broker got the acknowledgement for every message of a queue? For a quorum queue, list_queues would give a
# sample that can be five seconds old, so this asks the queue's state machine.
is_settled() { # QUEUE
	"$broker" ctl eval "{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<\"$VHOST\">>, queue, <<\"$1\">>)),
		case amqqueue:get_type(Q) of
		rabbit_quorum_queue ->
			{ok, {_, Count}, _} = ra:local_query(amqqueue:get_pid(Q), fun rabbit_fifo:query_messages_total/1),
			Count;
		_ -> proplists:get_value(messages, rabbit_amqqueue:info(Q, [messages]))
		end." | grep -qx 0
}

# Print arbitrary bytes, the same for the same seed and variant.
random_bytes() { # COUNT [VARIANT]
	head -c "$1" /dev/zero | openssl enc -aes-128-ctr -K "$(printf %032x "$RMQ_SEED")" -iv "$(printf %016x "${2:-0}" 0)"
}

# A quorum queue of RabbitMQ 4.3 sometimes loses the timer of its consumer timeouts, and sets it again only at its next
# event. This makes the queues of the virtual host check their timers four times a second, for as long as it exists.
keep_timers_set() {
	if limits_classic || ! "$broker" can ctl; then return 0; fi
	"$broker" ctl eval "spawn(fun Check() ->
		[ra:cast_aux_command(amqqueue:get_pid(Q), eval) ||
			Q <- rabbit_amqqueue:list(<<\"$VHOST\">>), amqqueue:get_type(Q) == rabbit_quorum_queue],
		timer:sleep(250),
		rabbit_vhost:exists(<<\"$VHOST\">>) andalso Check() end)." >/dev/null
}

# How long the broker waits for an acknowledgement, and how often it looks at the clock.
set_consumer_timeout() { # MS TICK [QUORUM_TICK]
	"$broker" ctl eval "application:set_env(rabbit, consumer_timeout, $1),
		application:set_env(rabbit, channel_tick_interval, $2),
		application:set_env(rabbit, quorum_tick_interval, ${3:-$2})." >/dev/null
}

be_impatient() { # MS TICK [QUORUM_TICK]
	impatient=1
	set_consumer_timeout "$@"
	keep_timers_set
}

be_patient() { # unless it is
	if [ -n "${impatient:-}" ]; then set_consumer_timeout 1800000 60000 5000; fi
	impatient=
}

# Since 4.3 only quorum queues have such a limit, and those can delay what is rejected.
can_delay() { ! limits_classic; }
limits_classic() { ! peer version | grep -qE '^(4\.[3-9]|4\.[1-9][0-9]|[5-9])'; }

# What a warning about a transient exchange adds on a broker that may use Khepri.
khepri_caveat() { peer version | grep -qE '^3\.([0-9]|1[0-2])\.' || echo ' (unless the broker uses Khepri)'; }

# A user of the broker, whose password is "secret" and who may not declare, and the URL for it.
add_guest() { # NAME [CONFIGURE WRITE READ]
	[ $# -gt 1 ] || set -- "$1" '' '.*' '.*'
	delete_guest "$1" 2>/dev/null || true
	manage_user add_user "$1" secret && permit "$@" && export guest_url=amqp://$1:secret@${AMQP_URL#*@}
}

permit() { manage_user set_permissions "$1" "${VHOST:-/}" "${@:2}"; } # NAME CONFIGURE WRITE READ
delete_guest() { manage_user delete_user "$1"; }                       # NAME

# The function behind the rabbitmqctl command of this name; see private_ctl for why eval is faster.
# The prefix keeps the tests from changing or deleting a real user.
manage_user() { # FUNCTION NAME ARG...
	local arguments
	[[ $2 == rmq-test-* ]] || { echo "the name of user '$2' must begin with rmq-test-" >&2; return 1; }
	printf -v arguments '<<"%s"/utf8>>, ' "${@:2}"
	"$broker" ctl eval "ok = rabbit_auth_backend_internal:$1(${arguments//\\/\\\\}<<\"test\">>)." >/dev/null
}

# Later than what counts as the same signal: timeout(1) sends each twice.
signal_again() { # SIGNAL PID
	sleep 0.3
	kill -"$1" "$2"
}
