"""What the client does without a node. This also runs on macOS.

    client_alone_test.py BIN
"""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

BIN = os.path.abspath(sys.argv.pop(1))


class ClientAlone(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.ends(0, "mkdir .ssh && ssh-keygen -q -t ed25519 -N '' -f ca")
        self.key = (self.home / "ca.pub").read_text().strip()
        self.line = f"@cert-authority *.corp.example {self.key}"
        self.known_hosts = self.home / ".ssh/known_hosts"

    def ends(self, code, line):
        environment = os.environ | {"PATH": f"{BIN}:{os.environ['PATH']}", "HOME": str(self.home), "QUORATE_HOME": f"{self.home}/quorate"}
        done = subprocess.run(line, shell=True, cwd=self.home, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def join(self, code, source):
        (self.home / "source").write_bytes(source)
        return self.ends(code, "quorate join alice --known-hosts source")

    def test_ssh_finds_the_ca_however_either_file_was_saved(self):
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            for before in (b"", f"old.example {self.key}".encode(), f"{self.line}\r\n".encode("utf-16")):
                with self.subTest(encoding=encoding, before=before[:20]):
                    self.known_hosts.write_bytes(before)
                    for _ in range(2):
                        self.join(0, f"# ours\r\n\r\n{self.line}\r\n".replace(" *", "\t*").encode(encoding))
                    self.assertTrue(self.known_hosts.read_bytes().startswith(before))
                    found = self.ends(0, "ssh-keygen -F web.corp.example -f .ssh/known_hosts")
                    self.assertEqual(found.count(self.key.split()[1]), 1)

    def test_a_file_with_anything_else_adds_nothing(self):
        for text in ("", f"{self.line}\nother.example {self.key}", self.line[:70], self.line.replace("*", "\x1b[8m*")):
            self.assertIn("@cert-authority", self.join(2, text.encode()))
            self.assertFalse(self.known_hosts.exists())

    def test_a_known_hosts_that_cannot_be_written_is_a_failure(self):
        self.known_hosts.symlink_to("missing/folder")
        self.assertIn("can't write", self.join(2, self.line.encode()))

    def test_it_signs_and_shows_a_request_with_the_home_of_a_stopped_quorum(self):
        stored = pathlib.Path(__file__).resolve().parents[1] / "compatibility/611317e7-file.tar.xz"
        self.ends(0, f"tar -xf '{stored}' && mv q/client quorate")
        self.ends(0, "quorate ssh-cert ca.pub -n deploy --save request")
        self.assertIn("deploy", self.ends(0, "quorate request show request"))


unittest.main(verbosity=2)
