# SPDX-License-Identifier: MIT
# The resident handlers in examples/.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=example_$BATS_TEST_NUMBER
	examples=$tests/../examples
}

teardown() { end_spawned; }

# Text with a Unicode line separator, bytes, a failure, and a body larger than a pipe.
try_handler() { # FILE INTERPRETER
	command -v "$2" >/dev/null || skip "$2 is not installed"
	printf 'a\n\342\200\250\134' | send -q "$queue" -
	printf '\377\0' | send -q "$queue" -
	send -q "$queue" ''
	head -c 70000 /dev/zero | tr '\0' x | send -q "$queue" -
	worker --resident -q "$queue" --attempts 1 --prefetch 4 --until-empty "$examples/$1" >out 2>err
	[ "$(cat out)" = "$(printf 'attempt 1: %s bytes\n' 6 2 70000)" ]
	grep 'empty message' err
	grep "command failed with status.*'$queue.dead'" err
}

@test "sh" { try_handler handler.sh jq; }

@test "Python" { try_handler handler.py python3; }

@test "PHP" { try_handler handler.php php; }

@test "Node" { try_handler handler.js node; }

@test "HTTP statuses acknowledge, dead-letter, postpone and retry" {
	cat >service.py <<-'END'
		import http.server
		class Service(http.server.BaseHTTPRequestHandler):
		    protocol_version = "HTTP/1.1"
		    def do_POST(self):
		        self.send_response(int(self.rfile.read(int(self.headers["Content-Length"]))))
		        self.send_header("Retry-After", "3000")
		        self.send_header("Content-Length", "0")
		        self.end_headers()
		server = http.server.HTTPServer(("127.0.0.1", 0), Service)
		print(server.server_port, flush=True)
		server.serve_forever()
	END
	spawn service /usr/bin/python3 service.py
	await 10 test -s service.out
	local options=(-q "$queue" --attempts 3 --delays '10m,1h')
	printf '%s\n' 200 422 429 500 | send -q "$queue" -l
	worker --resident "${options[@]}" --until-empty "$examples/http_post.py" "http://127.0.0.1:$(cat service.out)/jobs?a=1"
	[ "$(grep -cF 'POST /jobs?a=1' service.err)" -eq 4 ]
	[ "$(receive -q "$queue.dead" -c 1 -W 60)" = 422 ]
	[ "$(receive -q "$queue.retry.1h" -c 1 -W 60)" = 429 ]
	[ "$(receive -q "$queue.retry.10m" -c 1 -W 60)" = 500 ]
}
