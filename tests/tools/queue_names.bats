# SPDX-License-Identifier: MIT
# Names as people bring them to queue and exchange.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { export AMQP_MANAGEMENT_URL=http://127.0.0.1:1 no_proxy='*' LC_ALL=C; }

warns() { # KEY=VALUE COMMAND...
	run --separate-stderr "${@:2}"
	[ "${stderr_lines[0]}" = "$2 $3: warning: all of '$1' is taken as the name; unlike rabbitmqadmin, this command needs no '${1%=*}='" ]
}

@test "rabbitmqadmin's KEY=VALUE is a name, with a warning" {
	warns name=new queue declare name=new
	[ "$status" -eq 0 ]
	[ "$(depth name=new)" -eq 0 ]
	warns name=new queue purge name=new
	[ "$output" = 0 ]
	warns name=new queue delete name=new
	run -67 queue stat name=new
	warns name=x exchange declare name=x topic
	warns name=x exchange delete name=x
	warns source=amq.topic queue bind source=amq.topic destination=q
	run -0 queue declare region=eu
	[ -z "$output" ]
	run -0 queue bind region=eu amq.topic name=key
	[ -z "$output" ]
}

@test "without a locale, printable UTF-8 is escaped only on a terminal" {
	queue declare 'büro€😀'
	run -0 queue check 'büro€😀'
	[[ $output == "QUEUE OK - büro€😀: ready 0, consumers 0 | 'büro€😀.ready'=0"* ]]
	run -0 queue info 'büro€😀'
	[[ ${lines[0]} == 'queue         büro€😀, '* ]]
	run -67 queue stat tür
	[[ $output == "queue stat: cannot find queue 'tür': "* ]]
	run on_terminal 'queue check tür'
	[[ $output == 'QUEUE CRITICAL - t\303\274r: '* ]]
}

@test "controls, separators and marks that reorder a line are escaped everywhere" {
	local name='a\033b\302\233c\342\200\250d\342\200\256e\357\277\277'
	run -2 --separate-stderr queue check "$(printf %b "${name//\\/\\0}")"
	[[ $output == "QUEUE CRITICAL - $name: no such queue"* ]]
}
