#!/bin/sh
# SPDX-License-Identifier: MIT
# Prints an envelope for "rmq send -J" for each body file that rabtap (NAME.dat) or "rabbitmq-dump-queue -full" saved.
# The file with a message's metadata must lie beside its body.
set -eu

# jq before 1.7 rounds integers above 2^53, such as a header with nanoseconds.
exact='def exact: if (9007199254740993 | tostring) != "9007199254740993" and any(.. | numbers; fabs >= pow(2; 53))
	then error("a number in the metadata needs jq 1.7") else . end;'

for body; do
	payload=$(base64 <"$body")
	case $body in
	*.dat)
		echo "$payload" | jq -Rn --slurpfile m "${body%.dat}.json" "$exact"'($m[0] | exact) + {Body: ([inputs] | add)}'
		;;
	*)
		echo "$payload" | jq -Rn --slurpfile m "$body-headers+properties.json" "$exact"'
			def seconds: split(" ") as [$day, $time, $zone]
				| ($zone | ltrimstr("+") | tonumber) as $z
				| ("\($day)T\($time)Z" | fromdate)
					- ($z / 100 | trunc) * 3600 - $z % 100 * 60;
			{payload: ([inputs] | join("")), payload_encoding: "base64",
			 properties: ($m[0] | exact | .properties + {headers}
				| del(.exchange, .routing_key)
				| if .timestamp then .timestamp |= seconds else . end
				| with_entries(select(.value != null and .value != 0)))}'
		;;
	esac
done
