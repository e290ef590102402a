# SPDX-License-Identifier: MIT
# Carrying files: warnings where a name is lost or is sent in place of the content, and the manual's recipe.
# shellcheck disable=SC2154 # variables of broker.bash and of run

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=file_names_$BATS_TEST_NUMBER
	advice="file name, so such files are named by the time; see \"Carry a folder of files\" in 'rmq help recipes'"
}

send_with_ids() { # ID...
	local id
	for id; do send -q "$q" --message-id="$id" body; done
}

@test "the first message-id that is no safe file name gets a warning" {
	send_with_ids none a.txt $'a+b\e.txt' Köln.txt a.txt
	run -0 receive -q "$q" --output-dir files --name=message-id -c 5
	[ "$output" = "receive: warning: the message-id 'a+b\\033.txt' is not a safe $advice" ]
	[ "$(find files -name '20*' | wc -l)" -eq 4 ]
	[ -f files/a.txt ]
	grep -x '### Carry a folder of files' "$tests/../docs/recipes.md"
}

@test "a message-id whose file exists gets a warning" {
	send_with_ids a.txt a.txt a.txt
	run -0 receive -q "$q" --output-dir files --name=message-id -c 3
	[ "$output" = "receive: warning: the message-id 'a.txt' is not an unused $advice" ]
}

@test "a repeated peek warns of a used name only on a terminal, and of an unsafe one everywhere" {
	local peek=(receive -q "$q" --peek --output-dir files --name=message-id)
	send_with_ids a.txt
	"${peek[@]}"
	run -0 "${peek[@]}"
	[ -z "$output" ]
	run -0 on_terminal "${peek[*]}"
	[[ $output == *"the message-id 'a.txt' is not an unused $advice"* ]]
	send_with_ids a+b.txt
	run -0 "${peek[@]}"
	[ "$output" = "receive: warning: the message-id 'a+b.txt' is not a safe $advice" ]
}

@test "message-ids cause no warning if files are named by the time" {
	send_with_ids Köln.txt
	run -0 receive -q "$q" --output-dir files -c 1
	[ -z "$output" ]
}

@test "operands that are all files get a warning on a terminal only, and their names are sent" {
	local warning="warning: the message consists of the names of 2 files; -f FILE sends a file's content"
	touch a.bin b.bin
	queue declare "$q"
	queue bind "$q" amq.topic "$q"
	for sender in send work-publish; do
		run -0 on_terminal "$sender -q $q ./*.bin >/dev/null"
		[ "$output" = "$sender: $warning" ]
		run -0 "$sender" -q "$q" ./*.bin
		[ -z "$output" ]
	done
	run -0 on_terminal "emit_log_topic -e amq.topic $q ./*.bin >/dev/null"
	[ "$output" = "emit_log_topic: $warning" ]
	[ "$(receive -q "$q" -c 5 | uniq)" = './a.bin ./b.bin' ]
}

@test "one file, or files among other operands, get no warning" {
	touch a.bin b.bin
	queue declare "$q"
	for words in a.bin 'a.bin b.bin missing' 'a.bin .' 'a.bin /dev/null'; do
		run -0 on_terminal "send -q $q $words >/dev/null"
		[ -z "$output" ]
	done
}

write_recipe() {
	sed -n '/^### Carry a folder of files/,/^##/p' "$tests/../docs/recipes.md" |
		awk '/^```/ { inside = $0 == "```sh"; next } inside' >recipe
	mkdir scans
	drop scans scans.dead
}

@test "the recipe carries every name and content unchanged" {
	write_recipe
	for name in Köln.txt 'a+b .txt' -rf '*' "it's \$(id)" $'two\nlines\n' $'\xf6' a:int=5 "$(printf %0255d 0)"; do
		printf '%s\0' "$name" >"scans/$name"
	done
	touch scans/empty
	sh recipe
	diff -r scans inbox
}

@test "in the recipe, a hostile name cannot leave the folder" {
	write_recipe
	mkdir inbox elsewhere
	echo mine >elsewhere/precious
	ln -s ../elsewhere inbox/directory
	ln -s ../elsewhere/precious inbox/link
	for name in ../escaped "$PWD/escaped" directory/escaped directory .. . '' link; do
		send -q scans -H name="$name" hostile
	done
	echo good >scans/good
	run sh recipe
	await_depth 60 7 scans.dead
	[ ! -e escaped ]
	[ "$(cat elsewhere/{*,.[!.]*} 2>/dev/null)" = mine ]
	[ "$(find inbox -type f | sort | xargs)" = 'inbox/good inbox/link' ]
}
