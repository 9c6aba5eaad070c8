"""What the tests of single cases share. Importing it takes the folder of the programs from the command line."""

import json
import sys
import unittest

from deployment import Deployment, said
from terminal import Terminal

BIN = sys.argv.pop(1)
DANA = "00u1", "dana@corp.example"


class Case(unittest.TestCase):
    def setUp(self):
        self.d = self.enterContext(Deployment(BIN)).deploy()

    def ends(self, code, place, line):
        done = self.d.attempt(place, line)
        self.assertEqual(done.returncode, code, said(done))
        return done.stdout + done.stderr

    def alice(self, words, code=0):
        return self.ends(code, "alice", f"quorate {words}")

    def hire(self, name):
        self.d.join(name)
        self.d.run(name, f"quorate ssh-cert -o {name}-cert.pub")

    def logs_in(self, subject, address, file="login-cert.pub"):
        done = self.d.log_in(subject, address, file)
        self.assertTrue(done.returncode == 0 or "revoked" in done.stderr, said(done))
        return done.returncode == 0

    def listed(self, *files, home="timer"):
        self.d.run(home, self.d.renewal(home))
        return [file for file in files if self.d.is_listed(file, home)]

    def entries(self):
        return {entry["value"] for entry in json.loads(self.d.run("adam", "quorate revoke --list --json"))["entries"]}

    def edit_policies(self, script):
        self.d.at_nodes(f"sed -i '{script}' DIR/policy.toml")
        self.d.reload()

    def is_red(self, home, words):
        for command in ("status", "doctor"):
            self.assertIn(words, self.ends(1, home, f"quorate {command}"))

    def at_terminal(self, line):
        return Terminal(line.split(), line, cwd=self.d.folder, env=self.d.environment("alice")).finish()

    def verify(self, code):
        return self.alice("audit pull && quorate audit verify", code)
