"""A node and a gateway that start before their machine has its addresses, its names or the right time.

    early_start_test.py BIN

Runs in namespaces of its own, with loopback as its only interface and its own /etc/hosts.
"""

import os
import pathlib
import signal
import socket
import subprocess
import sys
import unittest

from local_quorum import Quorum

OWN_PLACES = ["unshare", "--map-root-user", "--mount", "--net"]
if sys.argv[-1] != "inside":
    if subprocess.run([*OWN_PLACES, "true"], check=False).returncode != 0:
        print("SKIPPED: this machine lends no namespaces")
        sys.exit(77)
    os.execvp("unshare", [*OWN_PLACES, sys.executable, "-B", *sys.argv, "inside"])
sys.argv.pop()
q = Quorum(sys.argv.pop(1))
q.environment["PATH"] += ":/usr/sbin"
HOSTS = q.folder / "hosts"
CLOCK = q.folder / "clock"
MOVED = {"LD_PRELOAD": str(q.programs / "../tests/lifecycle/libquorate_moved_clock.so"), "QUORATE_TEST_CLOCK": str(CLOCK)}
NODE = "quorate-node run q/nodes/alpha"
GATEWAY = "quorate-gateway run gateway.toml"


def setUpModule():
    unittest.enterModuleContext(q)
    HOSTS.write_text("127.0.0.1 localhost\n127.0.1.1 own.example\n")
    (q.folder / "nsswitch.conf").write_text("passwd: files\ngroup: files\nhosts: files\n")
    q.run("ip link set lo up && mount --bind hosts /etc/hosts && mount --bind nsswitch.conf /etc/nsswitch.conf")
    q.make(3)
    q.start("bravo", "charlie")  # the tests have alpha
    q.run("quorate trust draft >trust.toml && quorate trust propose trust.toml && quorate revoke --renew")


def add_name(address, name):
    with HOSTS.open("a") as file:
        file.write(f"{address} {name}\n")


def set_clock(ahead_s):
    pathlib.Path(f"{CLOCK}.new").write_text(str(ahead_s))
    os.replace(f"{CLOCK}.new", CLOCK)


class Case(unittest.TestCase):
    def start(self, line, environment=None):
        self.process = self.enterContext(subprocess.Popen(line.split(), cwd=q.folder, env=q.environment | (environment or {}),
                                                          stderr=subprocess.PIPE, text=True))
        self.addCleanup(self.process.kill)
        self.log = ""

    def logs(self, words):
        while words not in self.log:
            line = self.process.stderr.readline()
            self.assertTrue(line, f"it ended without `{words}`:\n{self.log}")
            self.log += line

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        self.log += self.process.stderr.read()
        self.assertEqual(self.process.wait(), 0, self.log)


class Node(Case):
    def setUp(self):
        self.file = q.node("alpha") / "node.toml"
        self.usual = self.file.read_text()
        self.addCleanup(self.file.write_text, self.usual)

    def configure(self, listen="127.0.0.1:7301", web=""):
        before = next(line for line in self.usual.splitlines() if line.startswith("listen"))
        self.file.write_text(self.usual.replace(before, f'listen = "{listen}"') + (f"\n[web]\n{web}\n" if web else ""))

    def test_it_waits_for_its_name_and_then_for_its_address(self):
        self.configure("late.example:7301")
        self.start(f"{NODE} --wait forever")
        self.logs("can't resolve the host in `listen`: late.example")
        add_name("192.0.2.1", "late.example")
        self.logs("no interface has that address; waiting")
        q.run("ip address add 192.0.2.1/32 dev lo")
        self.logs("listening on 192.0.2.1:7301 (late.example)")
        socket.create_connection(("192.0.2.1", 7301)).close()
        self.stop()
        self.assertNotIn("loopback", self.log)

    def test_it_serves_while_its_status_page_waits(self):
        self.configure(web='listen = "page.example:7302"\npublic = true')
        self.start(NODE)
        self.logs("status page: can't resolve")
        socket.create_connection(("127.0.0.1", 7301)).close()
        add_name("192.0.2.2", "page.example")
        q.run("ip address add 192.0.2.2/32 dev lo")
        self.logs("status page on http://192.0.2.2:7302/")
        self.assertIn("quorate_", q.run("curl -fsS --noproxy '*' http://192.0.2.2:7302/metrics").stdout)
        self.stop()

    def test_it_waits_for_its_clock(self):
        set_clock(-86400)
        self.start(NODE, MOVED)
        self.logs("--accept-clock; waiting")
        self.assertNotIn("listening on", self.log)
        set_clock(0)
        self.logs("listening on")
        self.stop()

    def test_it_can_be_stopped_while_it_waits(self):
        self.configure("192.0.2.9:7301")
        for ahead_s in (-86400, 0):
            set_clock(ahead_s)
            self.start(NODE, MOVED)
            self.logs("; waiting")
            self.stop()
        q.run("quorate-node ledger verify q/nodes/alpha")

    def test_a_name_that_gives_loopback_is_warned_of(self):
        for host, address, is_warned in (("own.example", "127.0.1.1", True), ("localhost", "127.0.0.1", False)):
            self.configure(f"{host}:7301")
            self.start(NODE)
            self.logs(f"listening on {address}:7301 ({host})")
            self.stop()
            self.assertEqual("no other machine can connect" in self.log, is_warned, self.log)

    def test_what_never_comes_ends_with_its_exit_code(self):
        for listen, web in (("typo.example:7301", ""), ("192.0.2.9:7301", ""),
                            ("127.0.0.1:7301", 'listen = "192.0.2.9:7302"\npublic = true')):
            self.configure(listen, web)
            q.run(f"{NODE} --wait 1", 2)
        self.configure()
        set_clock(-86400)
        self.start(f"{NODE} --wait 0", MOVED)
        self.logs("behind what it last recorded")
        self.assertEqual(self.process.wait(), 1)

    def test_a_mistake_that_no_wait_mends_ends_it_at_once(self):
        self.enterContext(socket.create_server(("127.0.0.1", 7303)))
        for listen, web, words in (("127.0.0.1:7303", "", "in use"), ("127.0.0.1:7301", 'listen = "127.0.0.1:7303"', "in use"),
                                   ("127.0.0.1:7301", 'listen = "192.0.2.9:7302"', "public = true")):
            self.configure(listen, web)
            self.assertIn(words, q.run(f"{NODE} --wait forever", 2).stderr)
        self.assertIn("forever", q.run(f"{NODE} --wait 5m", 2).stderr)


class Gateway(Case):
    def configure(self, listen, source='folder = "q/client/trust"', memory="gateway.db", policy="q/client/gateway-policy.toml"):
        (q.folder / "gateway.toml").write_text(f"""
            name = "https://gateway.dev"
            listen = "{listen}"
            policy = "{policy}"
            memory = "{memory}"
            trust = {{ first = "{q.json('trust show')['sha256']}", {source} }}
            route = [{{ path = "/*", resource = "wiki/home", action = "read" }}]
            """)

    def test_without_its_name_or_address_it_asks_to_be_started_again(self):
        for listen in ("typo.example:7304", "192.0.2.9:7304"):
            self.configure(listen)
            q.run(GATEWAY, 75)

    def test_so_it_does_without_the_server_of_its_first_bundle(self):
        (q.folder / "by-bundle.toml").write_text('[require]\nrule = "1 of (access)"\n')
        for source, exit in (('url = "https://localhost:7305/"', 75), ('folder = "missing"', 2)):
            self.configure("127.0.0.1:7304", source, "new.db", "by-bundle.toml")
            self.assertIn("no trust bundle", q.run(GATEWAY, exit).stderr)

    def test_a_name_that_gives_loopback_is_warned_of(self):
        self.configure("own.example:7304")
        self.start(GATEWAY)
        self.logs("listens on 127.0.1.1:7304 (own.example)")
        self.assertIn("no other machine can connect", self.log)


if __name__ == "__main__":
    unittest.main()
