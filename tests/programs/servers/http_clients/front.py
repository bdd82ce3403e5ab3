"""front.py HOST passes|loses: calls HOST for each request with the default client, and passes the context on or not."""
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.request import Request, urlopen


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        context = self.headers["traceparent"]
        headers = {"traceparent": context} if context and sys.argv[2] == "passes" else {}
        with urlopen(Request(f"http://{sys.argv[1]}:8080{self.path}", headers=headers)) as answer:
            self.send_response(answer.status)
        self.end_headers()


HTTPServer(("", 8080), Handler).serve_forever()
