# needs: python3
single_member
python3 -uc '
from http.server import BaseHTTPRequestHandler, HTTPServer
class Receiver(BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(204)
        self.end_headers()
server = HTTPServer(("127.0.0.1", 0), Receiver)
print(server.server_port)
server.timeout = 300
server.handle_request()' > port &
await test -s port
# replace: allow ci.example.com => allow 127.0.0.1
# replace: https://ci.example.com => http://127.0.0.1:$(cat port)
# run: webhook list
# expect: Signing secret (shown only once): whsec_
# expect: The receiver acknowledged the test event.
# expect: orders/builds: new, 0 pending
