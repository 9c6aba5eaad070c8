"""Web servers on loopback: a chat's webhook, and a site with a certificate."""

import http.server
import json
import queue
import ssl
import threading

from terminal import PATIENCE_S


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def do_POST(self):
        self.server.posts.put(self.rfile.read(int(self.headers["Content-Length"])))
        self.do_GET()

    def log_message(self, *_):
        pass


class Server(http.server.HTTPServer):
    def __init__(self, certificate=None, key=None):
        super().__init__(("127.0.0.1", 0), Handler)
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate, key)
            self.socket = context.wrap_socket(self.socket, server_side=True)
        self.posts = queue.Queue()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.close()

    def close(self):
        self.shutdown()
        self.server_close()

    def next_message(self):
        try:
            return json.loads(self.posts.get(timeout=PATIENCE_S / 5))["text"]
        except queue.Empty:
            raise AssertionError("nothing was posted to the chat") from None


def open_chat(company):
    """The webhook of docs/use/approve.md."""
    chat = Server()
    company.at_the_end.append(chat.close)
    company.answers["https://chat.example.com"] = f"http://127.0.0.1:{chat.server_port}"
    return chat
