#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# The Debian package under a live systemd, with the manual's settings and drop-ins.
# These cases change the system, so only packaging/check-units runs them, in one that it throws away.
# bats file_tags=first_boot

bats_require_minimum_version 1.5.0

export AMQP_URL=amqps://user:password@broker.example/vhost
deb=/srv/check/rmq-tools.deb
worker=rmq-worker@pictures follower=rmq-follow@nginx collector=rmq-collect@archive
state=/var/lib/rmq-worker/pictures
archive=/var/log/rmq-collect/archive/messages.log

setup_file() {
	[ -f "$deb" ] || { echo 'run packaging/check-units instead' >&2; return 1; }
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	since=$(date '+%F %T.%6N')
	if is_rebooting; then return; fi
	[ -x /usr/bin/rmq ] || dpkg -i "$deb"
	printf '#!/bin/sh\nexec sh -e\n' | install /dev/stdin /usr/local/bin/resize # the message is the job's script
	install -D -m 640 -g adm /dev/null /var/log/nginx/access.log
	from_manual /etc/rmq-worker/pictures
	from_manual /etc/rmq-collect/archive
	sed -n '/^AMQP_URL=/h; /^FOLLOW_/H; ${x; p}' /srv/check/follow.md >/etc/rmq-follow/nginx
}

teardown() {
	journalctl --no-hostname --since "$since" --lines 40 --unit 'rmq-*' --unit spool # shown if the case has failed
	if is_rebooting; then return; fi
	touch /run/go
	systemctl stop "$worker" "$follower" "$collector" || :
	[ ! -e /etc/systemd/system/spool.timer ] || systemctl disable --now spool.timer
	rm -rf /etc/rmq-{worker,follow,collect}/* /etc/systemd/system/{,*/}rmq-* /var/{lib,log}/{,private/}rmq-* \
		/etc/systemd/system/spool.* /etc/default/spool /var/spool/outgoing /usr/sbin/policy-rc.d /run/go
	systemctl daemon-reload
	for queue in pictures archive; do [ ! -x /usr/bin/rmq ] || rmq queue delete --force "$queue"; done
}

is_rebooting() { [ -e /srv/check/rebooting ]; }

# Writes the manual's block whose first line names the file.
from_manual() { # FILE [PAGE]
	sed -n "\\|^# $1\$|,/^\`\`\`/p" "/srv/check/${2:-deployment.md}" | sed '$d' |
		install -D -m 600 /dev/stdin "$1"
	[ -s "$1" ]
	systemctl daemon-reload
}

# Prints the rest of a block of logging.md, from the line that matches.
logging_commands() { sed -n "/$1/,/^\`\`\`/p" /srv/check/logging.md | sed '$d' | grep .; } # PATTERN

drop_in() { # UNIT SETTING
	printf '[Service]\n%s\n' "$2" | install -D -m 644 /dev/stdin "/etc/systemd/system/$1.service.d/check.conf"
	systemctl daemon-reload
}

await() { # COMMAND...
	local deadline=$((SECONDS + 120))
	until "$@"; do
		[ "$SECONDS" -lt "$deadline" ] || return
		sleep 0.2
	done
}

job() { rmq work-publish -q pictures "$1"; } # SCRIPT
property() { systemctl show --value --property "$2" "$1"; } # UNIT NAME
has_property() { [[ $(property "$1" "$2") == *"$3"* ]]; } # UNIT NAME TEXT
has_logged() { journalctl --since "$since" --identifier amqp-worker | grep -q "$1"; } # PATTERN
add_option() { sed -i "s|^WORKER_OPTIONS=|&$1 |" /etc/rmq-worker/pictures; } # OPTION
main_pids() { for unit; do property "$unit" MainPID; done; } # UNIT...
runs_installed_program() { [[ $(readlink "/proc/$(main_pids "$1")/exe") == /usr/bin/amqp-*[a-z] ]]; } # UNIT

start_job_until_go() {
	job 'touch started; until [ -e /run/go ]; do sleep 0.2; done; touch finished'
	await test -e "$state/started"
}

start_all() {
	systemctl enable --now "$worker" "$collector"
	rmq queue wait --consumers 1 archive
	systemctl enable --now "$follower"
}

ships() { # LINE
	echo "$1" >>/var/log/nginx/access.log
	await grep -qs ":$1\$" "$archive"
}

# Like the package of 0.12.0, this one has no scripts and no settings directories, and its units ignore the broker.
install_old_package() {
	dpkg-deb --raw-extract "$deb" old
	rm -r old/DEBIAN/{postinst,prerm,postrm,md5sums} old/etc/rmq-* old/usr/share/rmq-tools
	sed -i 's/^Version:.*/Version: 0.12.0/' old/DEBIAN/control
	find old -name '*.service' -exec sed -i 's/ rabbitmq-server.service//' {} +
	dpkg-deb -Z none --build old old.deb
	dpkg --purge rmq-tools
	dpkg -i old.deb
	systemctl daemon-reload
}

@test "the timer of the guide to logging sends the alerts that root and its own user saved in an outage" {
	declare=$(logging_commands '^rmq exchange declare')
	install=$(logging_commands '^chown root:backup')
	alert=$(logging_commands '^\. .etc.default.spool')
	sh -ec "$declare"
	for file in /etc/default/spool /etc/systemd/system/spool.{service,timer}; do from_manual "$file" logging.md; done
	chmod 644 /etc/default/spool # as an editor leaves it
	sh -ec "$install"
	run ! setpriv --reuid daemon --regid daemon --clear-groups cat /etc/default/spool
	systemctl stop rabbitmq-server
	for user in backup root; do
		env -i -C / PATH=/usr/bin setpriv --reuid "$user" --regid "$user" --clear-groups sh -ec "$alert" || touch failed
	done
	systemctl start rabbitmq-server
	[ ! -e failed ]
	run -0 rmq receive -q archive -c 2 -W 180 -F '%r %s\n'
	[ "$output" = $'backup.error failed\nbackup.error failed' ]
	await has_property spool.service ActiveState inactive
	[ -z "$(ls /var/spool/outgoing/new)" ]
}

@test "a job's temporary files are in memory, and on the disk with the drop-in" {
	systemctl start "$worker"
	job 'stat -f -c %T /tmp /var/tmp >types; stat -c %d /tmp /var/tmp >devices; touch first'
	await test -e "$state/first"
	[ "$(xargs <"$state/types")" = 'tmpfs tmpfs' ]
	[ "$(uniq "$state/devices" | wc -l)" -eq 1 ]
	from_manual "/etc/systemd/system/$worker.service.d/tmp.conf"
	systemctl restart "$worker"
	job 'stat -c %d "$(mktemp)" >devices; touch second'
	await test -e "$state/second"
	[ "$(cat "$state/devices")" = "$(stat -c %d /var/tmp)" ]
}

@test "a job can run a program in its working directory, which is its home" {
	systemctl start "$worker"
	job 'cp /bin/echo "$HOME/program"; ./program "home: $HOME" >&2; [ ~ -ef . ]; ./program ran >result'
	await grep -qs ran "$state/result"
	await has_logged 'home: /var/lib/.*rmq-worker/pictures'
}

@test "a backup that is made in the worker's unit outlives it" {
	systemctl start "$worker"
	rmq send -q unwanted one
	job "rmq move -u $AMQP_URL --discard unwanted; touch discarded"
	await test -e "$state/discarded"
	systemctl stop "$worker"
	rmq send -J --restore -f "$state"/.local/state/rmq-tools/discarded-unwanted-*.jsonl
	[ "$(rmq receive -q unwanted --until-empty)" = one ]
}

@test "a drop-in can move the worker's state directory" {
	drop_in "$worker" $'StateDirectory=\nStateDirectory=rmq-moved\nWorkingDirectory=%S/rmq-moved'
	systemctl start "$worker"
	job 'echo ran >result'
	await grep -qs ran /var/lib/rmq-moved/result
}

@test "with a wrong password, the start shows the cause and times out, and the unit keeps trying" {
	[ "$(property "$worker" TimeoutStartUSec)" = '1min 30s' ]
	drop_in "$worker" TimeoutStartSec=10
	sed -i 's/:password@/:wrong@/' /etc/rmq-worker/pictures
	run ! systemctl start "$worker"
	await has_property "$worker" StatusText 'Login was refused'
	from_manual /etc/rmq-worker/pictures
	await systemctl --quiet is-active "$worker"
}

@test "the drop-in for a fixed user keeps that user's home" {
	from_manual "/etc/systemd/system/$worker.service.d/user.conf"
	systemctl start "$worker"
	job 'echo "$(id -un) $HOME" >result'
	await grep -qsx 'www-data /var/www' "$state/result"
}

@test "the drop-in for restarts replaces a worker that has reached its limit" {
	from_manual "/etc/systemd/system/$worker.service.d/restart.conf"
	add_option --max-jobs=1
	systemctl start "$worker"
	job 'true'
	await has_property "$worker" NRestarts 1
	job 'touch second'
	await test -e "$state/second"
}

@test "a job can write to another directory only with the drop-in" {
	install -d -m 2775 -g www-data /srv/pictures
	drop_in "$worker" SupplementaryGroups=www-data
	systemctl start "$worker"
	job 'touch /srv/pictures/first 2>error || :'
	await grep -qs 'Read-only file system' "$state/error"
	rm -r "/etc/systemd/system/$worker.service.d"
	from_manual "/etc/systemd/system/$worker.service.d/paths.conf"
	systemctl restart "$worker"
	job 'touch /srv/pictures/second'
	await test -e /srv/pictures/second
}

@test "the drop-in for credentials passes a password and a TLS key that only root can read" {
	install -m 644 /etc/rabbitmq/broker.pem /etc/rmq-worker/pictures.pem
	install -m 600 /etc/rabbitmq/broker.key /etc/rmq-worker/pictures.key
	echo password | install -m 600 /dev/stdin /etc/rmq-worker/pictures.password
	from_manual "/etc/systemd/system/$worker.service.d/credentials.conf"
	grep -E '^(AMQP_URL|WORKER_OPTIONS)=.*/run/credentials/' /srv/check/deployment.md >settings
	[ "$(wc -l <settings)" -eq 2 ]
	cat settings >>/etc/rmq-worker/pictures
	systemctl start "$worker"
	job 'touch ran'
	await test -e "$state/ran"
}

@test "the manual's signal pauses the worker, and spares its job" {
	systemctl start "$worker"
	start_job_until_go
	grep '^systemctl kill' /srv/check/deployment.md | sh -e
	await has_property "$worker" StatusText paused
	touch /run/go
	await test -e "$state/finished"
}

@test "a daemon-reload during a stop does not cut a long --grace short" {
	add_option --grace=5m
	systemctl start "$worker"
	start_job_until_go
	systemctl --no-block stop "$worker"
	await has_property "$worker" StatusText ending
	systemctl daemon-reload
	sleep 95 # longer than systemd's default timeout
	touch /run/go
	await has_property "$worker" ActiveState inactive
	[ -e "$state/finished" ]
	[ "$(property "$worker" Result)" = success ]
}

@test "a followed log reaches the collector's rotated files" {
	start_all
	for round in 0 1 2 3; do
		seq $((100 * round + 1)) $((100 * round + 100)) >>/var/log/nginx/access.log
		[ "$round" -eq 0 ] || logrotate --force --state rotations /etc/logrotate.d/rmq-collect
		ships "end $round"
	done
	diff <(zcat -f "$archive".{3.gz,2.gz,1} "$archive") <(sed 's/^/nginx.info:/' /var/log/nginx/access.log)
}

@test "a collector's folder for backups is writable, and outlives it" {
	start_all
	pid=$(main_pids "$collector")
	folder=$(tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^XDG_STATE_HOME=//p')
	nsenter -t "$pid" -m -S "$(awk '/^Uid:/ { print $2 }' "/proc/$pid/status")" touch "$folder/probe"
	systemctl stop "$collector"
	[ -e "$folder/probe" ]
}

# PCRE2 then interprets a pattern, because its JIT compiler gets no memory.
@test "--multiline works although the unit forbids executable memory" {
	has_property "$follower" MemoryDenyWriteExecute yes
	sed -i 's/^FOLLOW_OPTIONS=/&--multiline ^[0-9] /' /etc/rmq-follow/nginx
	start_all
	printf '1 a\n b\n2 c\n' >>/var/log/nginx/access.log
	await grep -qs ':2 c$' "$archive"
	[ "$(cat "$archive")" = $'nginx.info:1 a\n b\nnginx.info:2 c' ]
}

@test "a collector keeps its log when it gets a fixed user, whose group can read it" {
	start_all
	ships before
	run ! setpriv --reuid daemon --regid adm --clear-groups cat "$archive"
	from_manual "/etc/systemd/system/$collector.service.d/user.conf"
	sed -n '/^useradd/,/^```/p' /srv/check/deployment.md | sed '$d' | sh -e
	ships after
	run -0 setpriv --reuid daemon --regid adm --clear-groups cat "$archive"
	[ "$output" = $'nginx.info:before\nnginx.info:after' ]
}

@test "an upgrade restarts followers and collectors without waiting, and only names the workers" {
	install_old_package
	drop_in "$collector" "ExecStop=sh -c 'until [ -e /run/go ]; do sleep 0.2; done'"
	start_all
	ships before
	start_job_until_go
	pid=$(main_pids "$worker")
	run -0 dpkg -i "$deb"
	[[ $output == *"the old version: $worker.service"*"run: systemctl try-restart 'rmq-worker@*'"* ]]
	has_property "$collector" ActiveState deactivating
	for unit in "$worker" "$follower" "$collector"; do has_property "$unit" After rabbitmq-server.service; done
	touch /run/go
	await runs_installed_program "$follower"
	await runs_installed_program "$collector"
	ships after
	[ "$(cat "$archive")" = $'nginx.info:before\nnginx.info:after' ]
	await test -e "$state/finished"
	[ "$(main_pids "$worker")" = "$pid" ]
	sed -n 's/^rmq-tools: .* run: //p' <<<"$output" | sh -e
	runs_installed_program "$worker"
}

@test "an upgrade does not start a stopped instance" {
	start_all
	systemctl stop "$worker" "$follower" "$collector"
	run -0 dpkg -i "$deb"
	[[ $output != *'rmq-tools: '* ]]
	run -3 systemctl is-active "$worker" "$follower" "$collector"
}

@test "policy-rc.d can forbid the restarts and the stops" {
	start_all
	pids=$(main_pids "$worker" "$follower" "$collector")
	printf '#!/bin/sh\nexit 101\n' | install /dev/stdin /usr/sbin/policy-rc.d
	run -0 dpkg -i "$deb"
	[[ $output == *"policy-rc.d forbids the restart of $follower.service"* ]]
	run -0 dpkg --remove rmq-tools
	[[ $output == *"policy-rc.d forbids the stop of $worker.service"* ]]
	[ "$(main_pids "$worker" "$follower" "$collector")" = "$pids" ]
}

@test "a removal stops all three after the running job, and a purge leaves the settings but no links" {
	start_all
	start_job_until_go
	drop_in "$worker" 'ExecStop=+touch /run/go'
	dpkg --remove rmq-tools
	[ -e "$state/finished" ]
	run ! pgrep '^amqp-'
	has_property "$worker" LoadState not-found
	[ -L "/etc/systemd/system/multi-user.target.wants/$worker.service" ]
	dpkg --purge rmq-tools
	[ -z "$(find /etc/systemd -type l -name 'rmq-*')" ]
	[ -s /etc/rmq-worker/pictures ]
}

# The job outlasts the time that a broker needs to stop. The next case sees the result.
@test "a job runs when the system shuts down" {
	drop_in "$worker" 'ExecStop=+touch /run/go'
	start_all
	ships before
	job 'echo started >>runs; until [ -e /run/go ]; do sleep 0.2; done; sleep 20; echo finished >>runs'
	await test -e "$state/runs"
	touch /srv/check/rebooting
}

# bats file_tags=second_boot

@test "after the reboot all three units work, and nothing is repeated" {
	job 'echo next >>runs'
	await grep -q next "$state/runs"
	[ "$(xargs <"$state/runs")" = 'started finished next' ]
	ships after
	[ "$(cat "$archive")" = $'nginx.info:before\nnginx.info:after' ]
}
