"""A quorum of three with a guide's policy, in a network namespace with loopback alone. So ports are fixed, and no judge reaches a
public service."""

import contextlib
import json
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import unittest

import namespace
from conda_forge import from_conda_forge
from local_quorum import Quorum
from policy_text import group

REPOSITORY = pathlib.Path(__file__).resolve().parents[2]
THREE = "--threshold 2 --members alpha,bravo,charlie"
APPROVAL = 'approval = [{ count = 1, groups = ["approvers"] }]'
HOSTS = "127.0.0.1 localhost images.corp.example bank.example ca.cluster.local web.cluster.local\n"
NEW_CERTIFICATE = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"


def conda(name, *packages):
    try:
        return from_conda_forge(name, *packages) / "bin"
    except unittest.SkipTest as reason:
        namespace.skip(reason)


def main(*judges):
    """`judges` are programs that have been fetched."""
    namespace.enter(HOSTS)
    with tempfile.TemporaryDirectory() as folder:
        for judge in judges:
            pathlib.Path(folder, judge.name).symlink_to(judge)
        os.environ["PATH"] = f"{folder}:{os.environ['PATH']}"
        unittest.main()


def blocks(page, heading, language="sh"):
    """With smaller primes, which are found sooner."""
    text = (REPOSITORY / "docs/use" / page).read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    text = text.replace("rsa-4096", "rsa-2048").replace("/usr/share/doc/quorate/examples", str(REPOSITORY / "deploy"))
    return re.findall(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE)


class GuideCase(unittest.TestCase):
    """Each test has its own quorum, whose nodes start with start()."""

    def setUp(self):
        self.q = self.enterContext(Quorum(os.environ["QUORATE_PROGRAMS"]))
        self.q.environment = {name: self.q.environment[name] for name in self.q.environment if re.match("PATH$|QUORATE_|.*SAN_", name)}
        self.q.environment["HOME"] = str(self.q.folder)
        self.q.make(3)

    def start(self, policy):
        self.q.add_policy(group("engineers", "requester") + policy.replace('"operators", "timers"', '"keepers"'))
        self.q.start(*self.q.names())

    def sh(self, script, exit=0):
        done = self.q.run(f"set -e\n{script}", exit)
        return done.stdout + done.stderr

    def fails(self, script, pattern):
        done = self.q.run(f"set -e\n{script}", None)
        self.assertNotEqual(done.returncode, 0, script)
        self.assertRegex(done.stdout + done.stderr, pattern)

    def write(self, name, content):
        path = self.q.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content if isinstance(content, str) else json.dumps(content))

    def read(self, name):
        return (self.q.folder / name).read_text()

    @contextlib.contextmanager
    def background(self, script):
        with subprocess.Popen(f"set -e\n{script}", shell=True, cwd=self.q.folder, env=self.q.environment, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, start_new_session=True) as process:
            try:
                yield process
            finally:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)

    @contextlib.contextmanager
    def server(self, line, port):
        with self.background(f"exec {line} >{port}.log 2>&1") as process:
            namespace.wait_for(line, lambda: process.poll() is not None or namespace.is_listening(("127.0.0.1", port)))
            self.assertIsNone(process.poll(), self.read(f"{port}.log"))
            yield process.pid

    def approved(self, script, approver="quorate approve $ID --yes", exit=0):
        """Runs `approver` while the script waits. Returns what both printed."""
        output = ""
        with self.background(script) as process:
            for line in process.stdout:
                output += line
                if found := re.search(r"can approve it with: quorate approve (\w+)", line):
                    output += self.sh(f"ID={found[1]}\n{approver}")
            self.assertEqual(process.wait(), exit, output)
        self.assertIn("can approve it with", output)
        return output

    def start_vault(self):
        self.q.environment |= {"VAULT_ADDR": "https://127.0.0.1:8200", "VAULT_CACERT": "vault-ca.pem"}
        self.enterContext(self.server("vault server -dev-tls -dev-tls-cert-dir=$PWD", 8200))
        namespace.wait_for("Vault", lambda: "Root Token" in self.read("8200.log"))

    def replace_root(self, root):
        self.sh(f"""quorate root create {root}-2 --like {root}
            for node in q/nodes/*; do quorate-node replace-root $node {root} {root}-2 --renewals-from now --yes; done""")
