#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""An HTTP service that prints its URL, and answers each POST with the status that its JSON body asks for.

The member "status" defaults to 204, and 0 closes the connection without an answer. A body that is not JSON gets 400.
The member "reply" is the body of the answer.
"""

import http.server
import json


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        try:
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        except ValueError:
            request = {"status": 400}
        status = request.get("status", 204)
        if status != 0:
            self.send_response(status)
            self.end_headers()
            self.wfile.write(request.get("reply", "").encode())


server = http.server.HTTPServer(("127.0.0.1", 0), Webhook)
print(f"http://127.0.0.1:{server.server_port}/", flush=True)
server.serve_forever()
