"""The programs for `on_waiting`, against a chat and a mail server of the test's own: what a requester typed stays text."""

import email
import email.policy
import http.server
import json
import os
import socketserver
import subprocess
import tempfile
import threading
import unittest

PROGRAMS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "deploy", "notify")
TYPED = 'für $(touch ran) `touch ran` %s \\n \\x0a ", "channel": "x ``` <!channel> & .'
EVENT = {"EVENT": "approval", "QUORUM": "acme", "NODE": "alpha", "ID": "0123abcd", "REQUESTER": "bob", "WHAT": TYPED,
         "ROOT": "releases", "MAY_APPROVE": "carol, dave", "UNTIL": "2027-01-01T12:00:00Z", "COMMAND": "quorate approve 0123abcd"}


class Chat(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.received = self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200 if self.path == "/hook" else 404)
        self.end_headers()

    def log_message(self, *_):
        pass


class Mail(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(b"220 test\r\n")
        for line in self.rfile:
            if line.startswith(b"DATA"):
                self.wfile.write(b"354 go on\r\n")
                self.server.received = b"".join(iter(self.rfile.readline, b".\r\n"))
            self.wfile.write(b"250 ok\r\n")


class Notify(unittest.TestCase):
    def notify(self, program, handler, url, *arguments):
        """The program's exit status, and what the server received."""
        with socketserver.TCPServer(("127.0.0.1", 0), handler) as server, tempfile.TemporaryDirectory() as folder:
            threading.Thread(target=server.handle_request, daemon=True).start()
            with open(os.path.join(folder, "curl"), "w", encoding="utf-8") as file:
                file.write(f'url = "{url.format(port=server.server_address[1])}"\n')
            variables = {"PATH": "/usr/bin:/bin", "LANG": "C.UTF-8", **{f"QUORATE_{key}": text for key, text in EVENT.items()}}
            done = subprocess.run([os.path.join(PROGRAMS, program), "curl", *arguments], cwd=folder, env=variables, check=False)
            self.assertEqual(os.listdir(folder), ["curl"])
            return done.returncode, server.received

    def test_chat_gets_one_block_of_code_that_mentions_nobody(self):
        status, body = self.notify("notify-chat", Chat, "http://127.0.0.1:{port}/hook")
        self.assertEqual(status, 0)
        message = json.loads(body)
        self.assertNotIn("channel", message)
        self.assertEqual(message["text"].count("`"), 6)
        self.assertIn("""für $(touch ran) 'touch ran' %s \\n \\x0a ", "channel": "x ''' &lt;!channel&gt; &amp; .\n""", message["text"])
        self.assertIn("quorate approve 0123abcd", message["text"])

    def test_a_chat_that_refuses_fails_the_program(self):
        self.assertNotEqual(self.notify("notify-chat", Chat, "http://127.0.0.1:{port}/gone")[0], 0)

    def test_mail_has_the_text_as_typed_and_only_in_its_body(self):
        status, data = self.notify("notify-mail", Mail, "smtp://127.0.0.1:{port}/alpha", "node@example.com", "approvers@example.com")
        self.assertEqual(status, 0)
        message = email.message_from_bytes(data, policy=email.policy.default)
        self.assertEqual(message["To"], "approvers@example.com")
        self.assertEqual(message["Subject"], "Quorate: A request waits for approval (0123abcd)")
        self.assertIn(TYPED, message.get_content())


if __name__ == "__main__":
    unittest.main()
