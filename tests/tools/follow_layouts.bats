# SPDX-License-Identifier: MIT
# --follow beside loggers, links, globs, compressors and editors: every line arrives, or a warning says that it may not.
# shellcheck disable=SC2154,SC2034,SC2030,SC2031 # follow.bash sets q and reads log
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load ../follow

expired="send: warning: rotated files may have been deleted unread; lines older than"
moved_away="send: warning: 'app.log' was rotated to an unknown place, truncated or deleted; lines may be missing; give --file a glob that also matches the rotated files"

queue_has_seq() { receive -q "$q" --until-empty | sort -n | cmp - <(seq "$@"); }
has_started() { await 10 test -s state; }

# Each appends standard input to main/current, and keeps FILES rotated files of 4 KiB.
with_svlogd() { # FILES [PROCESSOR]
	mkdir -p main
	lines_of s4096 "n$1" ${2:+"!$2"} >main/config
	svlogd main
}
with_s6_log() { s6-log -b s4096 "n$1" ${2:+"?$2"} ./main; }

burst_between_runs() { # LOGGER [PROCESSOR]
	log=main/current
	seq -2000 0 | "$1" 100 "${2:-}"
	once
	queue purge "$q"
	seq 9000 | "$1" 100 "${2:-}"
	quietly_once
	quietly_once
	queue_has_seq 9000
}

@test "svlogd between runs" { burst_between_runs with_svlogd; }
@test "s6-log between runs" { burst_between_runs with_s6_log; }
@test "svlogd with gzip as its processor" { burst_between_runs with_svlogd gzip; }

@test "s6-log with gzip as its processor" {
	run timeout -s KILL 10 s6-log -b s4096 n100 '?gzip' ./probe < <(seq 9000)
	[ "$(zcat probe/@* | wc -l)" -le 9000 ] || skip 'this s6-log repeats its input when it has a processor'
	burst_between_runs with_s6_log gzip
}

@test "a running sender gets a whole burst from svlogd and s6-log" {
	log=main/current
	for logger in with_svlogd with_s6_log; do
		"$logger" 100 </dev/null
		start
		has_started
		seq 35000 | "$logger" 100
		receive -q "$q" -c 35000 -W 60 | sort -n | cmp - <(seq 35000)
		diff /dev/null sender.err
		stop
		rm -r main state
	done
}

@test "generations that a logger deleted unseen are reported, whatever was known before" {
	log=main/current
	for before in nothing empty line; do
		mkdir main
		[ "$before" = nothing ] || with_svlogd 2 </dev/null
		[ "$before" != line ] || echo line | with_svlogd 2
		once
		seq 9000 | with_svlogd 2
		once_with_loss
		[[ $output == "$expired 'main/@"*".s' may be missing" || $before = line && $output == *"after byte 5 cannot"* ]]
		quietly_once
		rm -r main state
	done
}

@test "a sender that fell behind a logger reports the gap" {
	log=main/current
	for kept in 2 0; do
		echo 0 | with_s6_log "$kept"
		start
		arrives 0
		kill -STOP "$sender_pid"
		seq 9000 | with_s6_log "$kept"
		kill -CONT "$sender_pid"
		await_log 'may be missing' sender.err
		stop
		queue purge "$q"
		rm -r main state
	done
}

@test "a link to a dated file is repointed twice between runs" {
	mkdir logs
	for name in logs/app.log.DAY logs/web1-DAY.txt app.log-DAY; do
		write() { ln -sfn "${name/DAY/$1}" app.log && echo "$2" >>app.log; }
		write 20261222 history
		write 20261223 1
		quietly_once
		write 20261223 2
		write 20261224 3
		gzip "${name/DAY/20261223}"
		echo other >logs/web2-20261224.txt
		write 20261225 4
		quietly_once
		quietly_once
		queue_has 1 2 3 4
		rm state logs/*
	done
}

@test "the checkpoint remembers a link's target, and a target that cannot be found by name is reported" {
	mkdir -p 12/24 12/25
	ln -s 12/24/$'\xff' app.log
	echo 1 >app.log
	quietly_once
	echo 2 >>app.log
	ln -sfn "$PWD/12/25/b" app.log
	echo 3 >app.log
	once_with_loss
	[[ $output == "send: warning: 'app.log' now points to '$PWD/12/25/b'; if it pointed to another file after '12/24/"*"', those lines are missing; give --file a glob that matches its targets" ]]
	echo late >>12/24/$'\xff'
	quietly_once
	queue_has 1 2 3 late
	jq '.targets = ["x"]' state >edited
	cat edited >state
	run -78 once
	[[ $output == *": the checkpoint is damaged: the path of a link's target is invalid" ]]
}

@test "a running sender that saw a link being repointed does not warn" {
	mkdir a b
	echo 1 >a/out
	ln -s a/out app.log
	start
	arrives 1
	echo 2 >b/out
	ln -sfn b/out app.log
	arrives 2
	diff /dev/null sender.err
}

@test "olddir after a run that saw an empty log is reported" {
	mkdir old
	for mode in create nocreate copytruncate 'create compress'; do
		: >app.log
		quietly_once
		for n in 1 2; do
			echo "$n" >>app.log
			# shellcheck disable=SC2086 # several directives
			rotate 'olddir old' $mode
		done
		once_with_loss
		[ "${lines[-2]}" = "$moved_away" ]
		run -0 once
		[[ $output != *warning* ]]
		rm state
	done
}

@test "a running sender follows olddir without a warning" {
	mkdir old
	echo 1 >app.log
	start
	for n in 2 3; do
		arrives $((n - 1))
		rotate create compress 'olddir old'
		echo "$n" >>app.log
	done
	arrives 3
	diff /dev/null sender.err
}

@test "a glob reaches into olddir" {
	log='{,old/}app.log*'
	for mode in create copytruncate nocreate; do
		mkdir old
		catches_up "$mode" compress 'olddir old'
		rm -r old state app.log
	done
}

@test "a glob follows dated files, numbered files and dated directories" {
	for layout in 'app-*.log app-2026-12-N.log' '*.log N.log' '*/*/out 12/N/out'; do
		log=${layout% *}
		write() {
			file=${layout#* } file=${file/N/$1}
			mkdir -p "$(dirname "$file")"
			printf '%b' "$2" >>"$file"
		}
		run -0 once
		[ "$output" = "send: no file matches '$log' yet" ]
		rm state
		write 7 'history\n'
		write 8 '1\n2'
		quietly_once
		write 8 '2\n'
		write 9 '3\n'
		gzip "$file"
		write 10 '4\n'
		quietly_once
		quietly_once
		queue_has 1 22 3 4
		rm -r ./*
	done
}

@test "a running sender awaits a glob's files, and holds back the newest one's half line after a late write" {
	log='app-*.log'
	start
	await_log "no file matches 'app-\*.log' yet; waiting for one" sender.err
	echo 1 >app-a.log
	arrives 1
	printf '2\nha' >app-b.log
	arrives 2
	echo late >>app-a.log
	arrives late
	stop
	quietly_once
	[ "$(jq -c '[.files[] | [.live, .offset]]' state)" = '[[false,7],[true,2]]' ]
	echo lf >>app-b.log
	quietly_once
	queue_has half
}

@test "a glob's generations that expired unseen are reported" {
	log='*.log'
	echo 0 >0.log
	once
	echo 2 >2.log
	rm 0.log
	once_with_loss
	[[ $output == *"any lines after byte 2 cannot be recovered" ]]
	queue_has 0 2
}

@test "a name with a glob's characters is taken literally, also while it is rotated away" {
	log='app[1].log'
	echo other >app1.log
	echo 1 >"$log"
	quietly_once
	echo 2 >>"$log"
	mv "$log" "$log.1"
	quietly_once
	queue_has 1 2
}

@test "a glob that matches the sender's own files, or has too many alternatives, is refused" {
	log='*'
	run -64 once
	[[ $output == "send: --checkpoint 'state' would be read as a part of the log '*'; choose another name or directory"* ]]
	log='app*'
	run -64 once --on-error=skip --reject-file app.rejects
	[[ $output == "send: --reject-file 'app.rejects' would be read as a part of the log"* ]]
	log='{a,b}{a,b}{a,b}{a,b}{a,b}{a,b}{a,b}{a,b}'
	run -64 once
	[[ $output == *"has too many alternatives in braces; use wildcards"* ]]
}

@test "a directory that a glob cannot search is named" {
	mkdir -m 0 secret
	[ "$(id -u)" != 0 ] || blind=(setpriv --bounding-set '-dac_override,-dac_read_search')
	"${blind[@]}" true || skip "root reads every directory"
	run -66 "${blind[@]}" send -q "$q" -l -f '*/app.log' --follow=once
	[ "$output" = "send: cannot search directory 'secret/.' for '*/app.log': Permission denied" ]
	rmdir secret
}

@test "a checkpoint of 0.3.0, or for another --file, does not send older generations again" {
	log=main/current
	seq -2000 0 | with_svlogd 100
	touch -d '-1 second' main/@* # one of the same age as the live file could be newer, and is sent
	once
	queue purge "$q"
	jq '{version, horizon_ns, files: [.files[-1]]}' state >edited
	cat edited >state
	seq 2000 | with_svlogd 100
	quietly_once
	queue_has_seq 2000
	rm state
	log=app.log
	mkdir old
	echo history >old/app.log.1
	echo 1 >app.log
	quietly_once
	echo 2 >>app.log
	rotate create 'olddir old'
	log='{,old/}app.log*'
	quietly_once
	queue_has 1 2
}

@test "another compressor's output is reported, not published, whatever its name" {
	echo 1 >app.log
	once
	for n in 2 3; do
		echo "$n" >>app.log
		rotate create compress "compresscmd $(command -v lz4)" 'compressext .gz'
	done
	once_with_loss
	[[ $output == *"cannot read 'app.log.1.gz': not in gzip format, or damaged; its lines are not sent"* ]]
	[[ $output == *"any lines after byte 2 cannot be recovered"* ]]
	quietly_once
	queue_has 1
	rm state
	log=main/current
	with_svlogd 100 lz4 </dev/null
	once
	seq 2000 | with_svlogd 100 lz4
	once_with_loss
	[[ $output == *"cannot read 'main/@"*".s': not in gzip format"* ]]
	receive -q "$q" --until-empty | cmp - main/current
}

@test "an archive that fails its checksum is not published" {
	: >app.log
	once
	seq 20000 | gzip >app.log.1.gz
	printf xxxx | dd of=app.log.1.gz bs=1 seek=20000 conv=notrunc status=none
	once_with_loss
	[ "$output" = "send: warning: 'app.log.1.gz' is damaged; its lines after byte 0 cannot be recovered" ]
	quietly_once
	queue_has
}

# As vim does it.
save() { # FILTER...
	mv app.log app.log~
	"$@" <app.log~ >app.log
	rm app.log~
}

@test "a log that an editor saved is not sent again, and its writer is still followed" {
	for log in app.log 'app.log*'; do
		exec 7>>app.log
		seq 3 >&7
		start
		arrives 1 2 3
		save sed "\$a 4"
		arrives 4
		echo late >&7
		arrives late
		echo 5 >>app.log
		arrives 5
		diff /dev/null sender.err
		stop
		save cat
		echo 6 >>app.log
		quietly_once
		queue_has 6
		rm app.log state
	done
}

@test "an editor's backup may stay, and the writer may have gone on since the editor loaded the log" {
	seq 2000 >app.log
	once
	mv app.log app.log~
	seq 2001 >app.log
	quietly_once
	queue_has_seq 2001
	start
	echo 2002 >>app.log
	arrives 2002
	save head -n 2000
	await 10 sh -c "jq -e '.files[-1] | .live and .size == $(wc -c <app.log)' state"
	echo new >>app.log
	arrives new
	diff /dev/null sender.err
}

@test "a log that is replaced by an older copy is not sent again, and its new lines are" {
	seq 2000 >older
	seq 4000 >app.log
	start
	receive -q "$q" -c 4000 -W 60 | cmp - app.log
	await 10 grep -qs "\"offset\": $(wc -c <app.log)," state
	mv older app.log
	await 10 sh -c "jq -e '.files[-1] | .live and .size == $(wc -c <app.log)' state"
	echo new >>app.log
	arrives new
	diff /dev/null sender.err
}

@test "a log that an editor changed is sent again, with a warning" {
	seq 4 >app.log
	start
	arrives 1 2 3 4
	save sed 1d
	arrives 2 3 4
	[ "$(cat sender.err)" = "send: warning: 'app.log' was replaced by a file with some of the same lines, as by an editor; it is sent again from byte 0" ]
}

@test "a writer that goes on in a deleted or renamed log is followed" {
	for change in 'rm app.log' 'mv app.log app.log.old && echo new >app.log'; do
		echo first >app.log
		start
		arrives first
		spawn writer sh -c 'exec >>app.log; while echo more; do sleep 0.2; done'
		receive -q "$q" -c 1 -W 60
		eval "$change"
		receive -q "$q" -c 15 -W 60
		end_spawned
		queue purge "$q"
		rm -f app.log* state
	done
}

checks_without_reading() { [ "$(tac calls | sed /getdents/q | grep -cF '"logs/."')" -gt 2 ]; }

@test "an idle sender does not read its directory again, and other files do not wake it" {
	strace -qq -o /dev/null true 2>/dev/null || skip "strace cannot trace here"
	need_ptrace
	mkdir logs
	(cd logs && touch other-{1..5000})
	for log in logs/app.log 'logs/app*'; do
		echo 1 >logs/app.log
		rm -f calls
		spawn sender strace -I 1 -o calls -s 99 -e trace=read,getdents64,%stat,newfstatat send -q "$q" -l -f "$log" --follow -W 50
		arrives 1
		await 10 checks_without_reading
		for n in {1..20}; do echo busy >>"logs/other-$n"; done
		echo 2 >>logs/app.log
		arrives 2
		[ "$(grep -c other- calls)" -eq 0 ]
		kill "$(pgrep -P "$sender_pid")"
		await_end "$sender_pid"
	done
}

# Files with these numbers as their names, lines and minutes, of which every tenth is compressed.
make_daily_logs() { # FIRST LAST
	/usr/bin/python3 - "$@" <<-'END'
		import gzip, os, sys
		for n in range(int(sys.argv[1]), int(sys.argv[2]) + 1):
		    name = f"app-{20200000 + n}.log" + (".gz" if n % 10 == 5 else "")
		    with (gzip.open if n % 10 == 5 else open)(name, "wt") as file:
		        print(n, file=file)
		    os.utime(name, (1600000000 + 60 * n,) * 2)
	END
}

@test "more files than descriptors, as history and as a backlog" {
	log='app-*.log'
	make_daily_logs 1 1100
	(ulimit -n 64 && quietly_once)
	queue_has 1100
	make_daily_logs 1101 1400
	(ulimit -n 64 && quietly_once && quietly_once)
	# shellcheck disable=SC2046
	queue_has $(seq 1101 1400)
}

@test "files without a descriptor are found again after a rename, and reported after a deletion" {
	log='app-*.log'
	make_daily_logs 0 0
	quietly_once
	make_daily_logs 1 60
	spawn sender bash -c 'ulimit -n 64 && exec "$@"' - \
		send -u amqp://127.0.0.1:1 -q "$q" -l -f "$log" --follow --checkpoint state
	await_log 'cannot connect' sender.err
	mv app-20200040.log app-20200040.1.log
	rm app-20200002.log app-20200041.log
	await_log 'cannot be recovered' sender.err
	kill "$sender_pid"
	await_end "$sender_pid"
	[ "$(grep -c 'cannot be recovered' sender.err)" -eq 1 ]
	once_with_loss
	# shellcheck disable=SC2046
	queue_has 0 1 $(seq 3 40) $(seq 42 60)
}

shredded="holds random bytes, as after shred; they are not sent"

# A few in a thousand shredded files have a line of text by chance, and are sent.
shred_seeded() { random_bytes 100000 >noise && shred --random-source=noise "$1"; } # FILE

@test "a rotated file that was shredded between two runs is not sent" {
	seq 3 >app.log
	quietly_once
	mv app.log app.log.1
	shred_seeded app.log.1
	await 5 eval 'echo 4 >app.log && [ app.log -nt app.log.1 ]'
	once_with_loss
	[[ $output == *"send: warning: 'app.log.1' $shredded"* ]]
	echo 5 >>app.log
	quietly_once
	queue_has 1 2 3 4 5
}

@test "shredded files stay unsent beside an empty log, and beside shredded history" {
	echo history >app.log.9
	shred_seeded app.log.9
	echo 1 >app.log
	quietly_once
	mv app.log app.log.1
	touch app.log
	quietly_once
	shred_seeded app.log.1
	once
	once
	queue_has 1
}

@test "an old file that is shredded while it is followed is not sent" {
	# A pass over two bytes that ends with a newline by chance is a line like any other.
	random_bytes 100000 | tr -d '\n\0' >noise
	echo 1 >app.log
	start
	arrives 1
	mv app.log app.log.1
	echo 2 >app.log
	arrives 2
	shred --random-source=noise app.log.1
	await_log "'app.log.1' $shredded" sender.err
	echo 3 >>app.log
	arrives 3
	stop
	queue_has
}

# Random bytes may be sent too, and the first line after them is joined to their last record.
has_text() { # FIRST LAST
	receive -q "$q" --until-empty >got
	for n in $(seq "$1" "$2"); do grep -aq "line $n\$" got || return; done
}

@test "lines that follow a shred are sent, also if the sender sees both at once" {
	seq -f 'line %g' 200 >app.log
	quietly_once
	shred --exact app.log
	seq -f 'line %g' 201 400 >>app.log
	once_with_loss
	for n in 401 402; do
		shred app.log
		echo "line $n" >>app.log
		once_with_loss
	done
	has_text 1 402
}

@test "a log that the sender sees in the middle of a shred loses no line" {
	overwrite() { random_bytes "$1" "$2" | dd of=app.log conv=notrunc status=none; } # COUNT PASS
	seq -f 'line %g' 1500 >app.log
	quietly_once
	overwrite 8192 1
	once_with_loss
	# The end of the first pass fills the last block.
	overwrite 16384 1
	once_with_loss
	overwrite 16384 2
	once_with_loss
	echo 'line 1501' >>app.log
	quietly_once
	has_text 1499 1501
}

@test "a shredded live log is sent, whatever it ends with" {
	for end in 'line 1\nline 2\nli' ''; do
		rm -f state
		seq 1000 >app.log
		quietly_once
		{ random_bytes 4096 && printf %b "$end"; } >app.log
		once_with_loss
		echo 'ne 3' >>app.log
		quietly_once
		receive -q "$q" --until-empty | cmp - <(seq 1000 && cat app.log)
	done
}

@test "text after a shred is sent with any delimiter, also if the log is rotated first" {
	once_more() { send -q "$q" -D ';' -f app.log --follow=once --checkpoint state; }
	printf '1;' >app.log
	once_more
	shred app.log
	printf ';a;' >>app.log
	mv app.log app.log.1
	printf '2;' >app.log
	run -1 once_more
	receive -q "$q" --until-empty | tail -n 2 | diff - <(lines_of a 2)
}

@test "a line among whole blocks of random bytes is sent" {
	for text in '\nTEXT1\n' '\nошибка\n' 'written without O_APPEND;'; do
		rm -f app.log* state
		echo 1 >app.log
		quietly_once
		mv app.log app.log.2
		{ random_bytes 1020 && printf %b "$text" && random_bytes 4096 1; } | head -c 4096 >content
		await 5 eval 'cat content >app.log.1 && [ app.log.1 -nt app.log.2 ]'
		echo 2 >app.log
		once
		receive -q "$q" --until-empty >got
		grep -aqF "${text//\\n/}" got
	done
}

# shellcheck disable=SC2317,SC2329 # called through $content
@test "text is sent, however much of its rotated file looks random" {
	record() { random_bytes "$1" | tr -d '\n' && echo; }
	large_text() { record 1200 && seq 1000; }
	short_text() { record 3000 && echo a; }
	whole_blocks() { record 1200 | head -c 1099 && echo && seq 100000 100427; }
	for content in large_text short_text whole_blocks; do
		rm -f app.log* state
		echo 1 >app.log
		quietly_once
		mv app.log app.log.2
		await 5 eval "$content >app.log.1 && [ app.log.1 -nt app.log.2 ]"
		echo 2 >app.log
		quietly_once
		receive -q "$q" --until-empty | cmp - <(cat app.log.2 app.log.1 app.log)
	done
}

@test "short lines after shred --exact are sent" {
	seq 1040 >app.log
	quietly_once
	shred --exact app.log
	printf '%s\n' first second >>app.log
	once_with_loss
	receive -q "$q" --until-empty | tail -c 13 | diff - <(lines_of first second)
}

@test "a large old file that logrotate shreds beside a running sender is not sent" {
	random_bytes 1000000 >noise
	install -D /dev/stdin bin/shred <<-EOF
		#!/bin/sh
		touch "$PWD/seeded" && exec $(command -v shred) --random-source="$PWD/noise" "\$@"
	EOF
	seq 20000 >app.log
	start
	receive -q "$q" -c 20000 -W 60 | cmp - <(seq 20000)
	for n in 1 2 3; do
		PATH=$PWD/bin:$PATH rotate 'rotate 1' shred create
		echo "$n" >>app.log
		arrives "$n"
	done
	[ -e seeded ]
	stop
	queue_has
}

@test "a rotated file that the sender sees in the middle of a pass is not sent" {
	overwrite() { dd if=noise of=app.log.1 bs="$1" count=1 conv=notrunc status=none; }
	need_steady_broker
	random_bytes 16384 >noise
	seq 3000 >app.log
	quietly_once
	mv app.log app.log.1
	echo 3001 >app.log
	start
	receive -q "$q" -c 3001 -W 60 | cmp - <(seq 3001)
	overwrite 8192
	sleep 0.3
	overwrite 16384
	await_log "'app.log.1' $shredded" sender.err
	echo 3002 >>app.log
	arrives 3002
}

@test "a checkpoint of 0.9.0 with its key for shredded files opens whole" {
	echo 1 >app.log
	quietly_once
	echo 2 >>app.log
	once
	jq '.shredded = [.files[] | true]' state >old
	cat old >state
	echo 3 >>app.log
	quietly_once
	queue_has 1 2 3
}

# bats test_tags=timing
@test "an archive that is shredded before its turn is not sent" {
	echo 1 >app.log
	quietly_once
	seq 2 4 >>app.log
	mv app.log app.log.2
	await 5 eval 'seq 100 | gzip >app.log.1.gz && [ app.log.1.gz -nt app.log.2 ]'
	echo 5 >app.log
	start --rate 1
	arrives 1 2
	shred app.log.1.gz
	arrives 3 4 5
	grep -q "app.log.1.gz" sender.err
}

@test "a log of random records is sent whole, also if it ends with text" {
	record() { random_bytes 2000 "$1" | tr -d '\n' && echo; }
	{ record 1 && seq 500; } >app.log
	quietly_once
	mv app.log app.log.2
	await 5 eval 'record 2 >app.log.1 && [ app.log.1 -nt app.log.2 ]'
	echo text >app.log
	quietly_once
	receive -q "$q" --until-empty | cmp - <(cat app.log.2 app.log.1 app.log)
}

@test "log4j's numbered files: a generation that is skipped is named, another instance's log is not" {
	write_later() { await 5 eval "echo $1 >$2 && [ $2 -nt $3 ]"; }
	echo 1 >app.log
	quietly_once
	write_later other app-9.log app.log
	quietly_once
	rm app-9.log
	mv app.log app-1.log
	write_later 2 app.log app-1.log
	quietly_once
	mv app.log app-2.log
	write_later skipped app-3.log app-2.log
	gzip app-3.log
	write_later 3 app.log app-3.log.gz
	once_with_loss
	[ "$output" = "send: warning: 'app-3.log.gz' is not sent, because its name may be that of another log; give --file a glob that also matches the rotated files" ]
	quietly_once
	queue_has 1 2 3
}
