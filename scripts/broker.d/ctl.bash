# SPDX-License-Identifier: MIT
# shellcheck shell=bash disable=SC2154 # scripts/broker sets backend and patience
# rabbitmqctl needs most of a second of CPU time to start, and erl_call a hundredth of that. So the commands that
# the tests use often are translated to Erlang and evaluated in the node. All others go to rabbitmqctl.

# Erlang's installation links erl into the PATH, but not erl_call. Both are in the bin folder of its root.
# shellcheck disable=SC2016,SC2034 # the backends run it where the node is
ctl_erl_call=(sh -c 'erl=$(readlink -f "$(command -v erl)"); PATH=${erl%/*}:$PATH; exec erl_call "$@"' sh)

# Sets expression to Erlang that does what the command does. Fails if there is no translation.
ctl_translate() { # ARG...
	local vhost='<<"/">>' word text IFS=' '
	local -a words=() args=()
	while [ $# -gt 0 ]; do
		case $1 in -p | --vhost) word=${2:-} ;; *) word=$1 ;; esac
		text=${word//\\/\\\\}
		text="<<\"${text//\"/\\\"}\">>"
		case $1 in
		-q | -s | --silent) ;;
		-p | --vhost) vhost=$text; shift ;;
		-*) return 1 ;;
		*) words+=("$word") args+=("$text") ;;
		esac
		shift
	done
	case "${#words[@]} ${words[*]}" in
	'2 eval '*) expression="io:format(\"~p~n\", [begin ${words[1]%.} end])" ;;
	'2 set_vm_memory_high_watermark 0'*) expression="vm_memory_monitor:set_vm_memory_high_watermark(${words[1]})" ;;
	'2 set_disk_free_limit '*) expression="rabbit_disk_monitor:set_disk_free_limit(binary_to_list(${args[1]}))" ;;
	'4 set_policy '*)
		expression="rabbit_policy:parse_set($vhost, ${args[1]}, ${args[2]}, ${args[3]}, 0, <<\"all\">>, <<\"rmq-tools\">>)" ;;
	'2 close_all_connections '*)
		# A connection may end between the listing and the calls.
		expression="lists:foreach(fun(C) ->
			try rabbit_networking:connection_info(C, [vhost]) == [{vhost, $vhost}] andalso
				rabbit_reader:shutdown(C, binary_to_list(${args[1]}))
			catch exit:_ -> ok end end, rabbit_networking:connections())" ;;
	?' list_queues '*) ctl_table "rabbit_amqqueue:info_all($vhost, Columns)" "${words[@]:1}" ;;
	?' list_consumers '*) ctl_table "rabbit_amqqueue:consumers_all($vhost)" "${words[@]:1}" ;;
	*) return 1 ;;
	esac
}

# Only for columns of names and numbers; rabbitmqctl has its own notation for the others.
ctl_table() { # ROWS COLUMN...
	local IFS=,
	[[ "${*:2}," =~ ^((name|queue_name|consumers|prefetch_count|messages[a-z_]*),)+$ ]] || return
	expression="Columns = [${*:2}],
		Cell = fun({resource, _, _, Name}) -> Name; (Value) -> rabbit_data_coercion:to_binary(Value) end,
		io:format(\"~ts\", [[[lists:join(9, [Cell(proplists:get_value(C, Row)) || C <- Columns]), 10] || Row <- $1]])"
}

# If erl_call is missing, too old or cannot reach the node, rabbitmqctl does the work or explains the failure.
ctl_run() { # ARG...
	local expression answer end=$((SECONDS + patience))
	if ctl_translate "$@" &&
		answer=$("${backend}_erl_call" -R -timeout "$patience" -fetch_stdout -e 2>/dev/null <<<"$expression."); then
		[[ $answer == *'{ok, ok}' ]] || die 70 "ctl $1 failed: $answer"
		printf %s "${answer%'{ok, ok}'}"
	else
		[ "$SECONDS" -lt "$end" ] || die 69 "the broker did not answer within $patience s"
		"${backend}_rabbitmqctl" -s "$@" </dev/null
	fi
}
