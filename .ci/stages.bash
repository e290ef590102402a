# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The stages and background jobs of .ci/run, and the summary of their results and times.

declare -A job

# Each job has a process group of its own, which end_jobs can kill. Linux shares the CPU among sessions first, so `nice`
# alone would not yield to another job.
background() { # NICENESS NAME COMMAND...
	# shellcheck disable=SC2016 # for the inner shell
	setsid sh -c '[ ! -e /proc/self/autogroup ] || echo "$0" >/proc/self/autogroup; exec nice -n "$0" "$@"' \
		"$1" "${@:3}" >"build/$2.log" 2>&1 &
	job[$2]=$!
}

# Prints the job's output, and returns its status.
await_job() { # NAME
	local status=0
	wait "${job[$1]}" || status=$?
	cat "build/$1.log"
	return "$status"
}

end_jobs() {
	local pid
	for pid in $(jobs -p); do kill -KILL -- "-$pid" 2>/dev/null || :; done
	wait
}

# Prints the processor's name and the CPU time of a fixed task, so that runs on different machines can be compared.
describe_machine() {
	local TIMEFORMAT=%U count=0 model seconds
	model=$(grep -sm 1 '^model name' /proc/cpuinfo | cut -d : -f 2)
	seconds=$({ time while ((count++ < 200000)); do :; done; } 2>&1)
	echo "$(getconf _NPROCESSORS_ONLN) x$model, $seconds s of CPU time for a fixed loop"
}

# Compares two first lines of /proc/stat, whose columns are user, nice, system, idle, iowait, irq, softirq and steal.
describe_cpu() { # BEFORE AFTER
	echo "$1 $2" | awk -v hertz="$(getconf CLK_TCK)" '{
		for (i = 1; i <= 8; i++) s[i] = ($(NF / 2 + 1 + i) - $(1 + i)) / hertz
		printf "CPU seconds: %.0f user, %.0f nice, %.0f system, %.0f idle, %.0f iowait, %.0f steal\n",
			s[1], s[2], s[3] + s[6] + s[7], s[4], s[5], s[8]
	}'
}

remark() { # TEXT
	summary+=("$1")
	echo "ci: $1"
}

# A failure does not end the run, but decides its status. The time is counted from the end of the previous stage.
stage() { # NAME COMMAND...
	local result=passed ticks
	echo "ci: $1"
	"${@:2}" || { run_status=$? result=FAILED; }
	ticks=$(head -n 1 /proc/stat)
	remark "$1: $result in $((SECONDS - noted_at)) s, $SECONDS s after the start; $(describe_cpu "$noted_ticks" "$ticks")"
	noted_at=$SECONDS noted_ticks=$ticks
}

# Returns the status of the whole run.
print_summary() {
	printf 'ci: %s\n' "${summary[@]}"
	return "$run_status"
}

mkdir -p build
summary=("machine: $(describe_machine)") run_status=0 noted_at=0 noted_ticks=$(head -n 1 /proc/stat)
