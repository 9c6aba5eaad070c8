"""foreground_test.py PROGRAMS: programs under a supervisor, as in a container. tests/deploy/containers_test.py has real containers."""

import contextlib
import http.client
import json
import os
import signal
import subprocess
import sys
import unittest

from local_quorum import Quorum
from ports import reserve_port

PROGRAMS = sys.argv.pop(1)
UP = "quorate dev up --dir q --custody file"
SIGN = "quorate sign --force q/client/roster.toml"


class Supervised(unittest.TestCase):
    def setUp(self):
        self.q = self.enterContext(Quorum(PROGRAMS))
        self.addCleanup(self.q.run, "quorate dev down --dir q", None)

    def start(self, line, until):
        process = self.enterContext(subprocess.Popen(f"exec {line}", shell=True, cwd=self.q.folder, env=self.q.environment, text=True,
                                                     stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        self.addCleanup(process.kill)
        self.read(process, until)
        return process

    def read(self, process, until):
        text = ""
        while until not in text:
            line = process.stdout.readline()
            self.assertTrue(line, text)
            text += line

    def kill_node(self, up, name):
        os.kill(int((self.q.node(name) / "pid").read_text()), signal.SIGKILL)
        self.read(up, f"node {name} has died")

    def test_dev_up_stops_its_nodes_at_a_signal_and_ends_with_the_last_of_them(self):
        up = self.start(f"{UP} --foreground", "Ctrl-C")
        self.assertIn("running already", self.q.run(f"{UP} --foreground", 2).stderr)
        self.kill_node(up, "alpha")
        self.q.run(SIGN)
        up.terminate()
        self.assertEqual(up.wait(), 0)
        self.assertEqual({node["state"] for node in self.q.json("dev down --dir q")["nodes"]}, {"was_not_running"})

        up = self.start(f"{UP} --foreground", "Ctrl-C")
        self.q.run(f"{SIGN} && quorate dev down --dir q")
        self.assertEqual(up.wait(), 0)

        up = self.start(f"{UP} --foreground", "Ctrl-C")
        for name in self.q.names():
            self.q.run(UP)  # replaces the node that was killed before
            self.kill_node(up, name)
        self.assertEqual(up.wait(), 2)
        self.q.run(SIGN)

    def test_dev_up_reports_each_acme_service_that_dies(self):
        up = self.start(f"{UP} --foreground --acme", "Ctrl-C")
        services = self.q.json("dev up --dir q")["services"]
        self.assertEqual(len(services), 3)
        for service in services:
            os.kill(service["pid"], signal.SIGKILL)
        self.q.run("quorate dev down --dir q")
        output = up.communicate()[0]
        for service in services:
            self.assertIn(f"{service['name']} has died", output)

        up = self.start(f"{UP} --foreground", "Ctrl-C")
        self.q.run("quorate dev down --dir q")
        self.assertNotIn("has died", up.communicate()[0])

    def test_the_advice_of_dev_up_without_softhsm_works(self):
        self.q.run('mkdir bin && ln -s "$(command -v ssh-keygen)" bin')
        self.assertIn("--custody file", self.q.run(f"PATH=$PWD/bin {self.q.programs}/quorate dev up --dir q", 2).stderr)
        self.q.run(UP)

    def test_a_killed_agent_takes_its_jobs_along(self):
        self.q.run(f"{UP} && mkfifo alive never")
        agent = self.start("quorate agent --socket agent --upstream none --hosts all --root ssh-users --sign files"
                           " --token-command 'cat never >alive'", "agent")
        self.q.run("quorate root show files --format ssh >files.pub")
        self.start("env SSH_AUTH_SOCK=agent ssh-keygen -Y sign -n file -f files.pub files.pub", "")
        with open(self.q.folder / "alive") as alive:  # opens when the job runs, and ends with it
            agent.kill()
            self.assertEqual(alive.read(), "")

    def init(self, options="", exit=0, name="alpha", quorum="acme", operator="ops", custody="file"):
        return self.q.run(f"quorate-node init node --name {name} --quorum {quorum} --operator {operator} --custody {custody}"
                          f" --listen 127.0.0.1:{reserve_port()} {options}", exit)

    def test_init_can_be_repeated_only_for_the_same_node(self):
        checksums = "find node -type f | sort | xargs sha256sum"
        self.init("--if-missing")
        before = self.q.run(checksums).stdout
        self.assertTrue(json.loads(self.init("--if-missing --admin gone.card --json").stdout)["existed"])
        self.assertIn("is not empty", self.init(exit=2).stderr)
        for other in ({"name": "bravo"}, {"quorum": "other"}, {"operator": "other"}, {"custody": "pkcs11"}):
            self.assertIn("holds another node", self.init("--if-missing", 2, **other).stderr)
        self.assertEqual(self.q.run(checksums).stdout, before)
        self.q.run("rm node/node.toml")
        self.assertIn("is not empty", self.init("--if-missing", 2).stderr)

    def test_probes_are_answered_while_the_pin_is_missing(self):
        port = reserve_port()

        def status(path):
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as connection:
                connection.request("GET", path)
                return connection.getresponse().status

        self.init(f"--web 127.0.0.1:{port} && mv node/passphrase .")
        node = self.start("quorate-node run node", "the PIN file")
        self.assertEqual([*map(status, ("/live", "/ready", "/metrics", "/"))], [200, 503, 503, 503])
        self.q.run("mv passphrase node")
        self.read(node, "status page on")
        self.assertEqual([*map(status, ("/live", "/metrics", "/"))], [200, 200, 200])
        node.terminate()
        self.assertEqual(node.wait(), 0)


unittest.main(verbosity=2)
