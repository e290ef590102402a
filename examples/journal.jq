# SPDX-License-Identifier: MIT
# Turns the output of "journalctl --all -o json" into records for "emit_log_topic -0 --prio-prefix". Run it with jq -j.

# A field is a string, null, an array of bytes, or an array of these.
def digit: "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"[.:. + 1];
def decode: [range(0; length * 8; 6) as $bit | ($bit / 8 | floor) as $i
	| (.[$i] * 256 + .[$i + 1]) / pow(2; 10 - $bit % 8) % 64 | digit] | add | @base64d;
def text: if type != "array" then . // ""
	elif .[0] | type == "number" then map(if . == 0 then 32 else . end) | decode
	else map(text) | join("\n") end;
def number($default): tonumber? // $default;
select(.MESSAGE != null)
| "<\((.SYSLOG_FACILITY | number(3)) * 8 + (.PRIORITY | number(6)))>"
	+ "\(.SYSLOG_IDENTIFIER // ._COMM // "unknown" | text): "
	+ (.MESSAGE | text | gsub("\u001b\\[[0-9;]*[mK]"; "")) + "\u0000"
