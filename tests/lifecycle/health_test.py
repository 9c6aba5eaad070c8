"""A full disk, a wrong clock, a forgotten timer and a CRL that is not signed show in the status, on the page, in the metrics
and in the log, and promtool says which alerts those metrics fire. Takes the folder of the programs."""

import errno
import json
import pathlib
import re
import signal
import subprocess
import sys
import time
import unittest
import urllib.request

from local_quorum import Quorum
from policy_text import profile
from ports import reserve_port

PROGRAMS = sys.argv.pop(1)
RULES = pathlib.Path(__file__).resolve().parents[2] / "deploy/prometheus/quorate.rules.yml"
PATIENCE_S = 60
# Keeps a small disk under a node's folder until its input ends.
SMALL_DISK = ('cp -a "$0" "$0.copy" && mount -t tmpfs -o size=16m none "$0" && cp -a "$0.copy/." "$0" && rm -r "$0.copy" '
              '&& echo ready && exec cat')


class Health(unittest.TestCase):
    """charlie has a page and a log. Each program's clock is in a file."""

    def setUp(self):
        self.q = self.enterContext(Quorum(PROGRAMS))
        self.q.make(3)
        self.web = f"127.0.0.1:{reserve_port()}"
        self.q.edit("node.toml", lambda text: text + f'\n[web]\nlisten = "{self.web}"\n', ["charlie"])
        self.log = self.q.folder / "charlie.log"

    def clock_of(self, name):
        return {"LD_PRELOAD": str(self.q.programs / "../tests/lifecycle/libquorate_moved_clock.so"),
                "QUORATE_TEST_CLOCK": str(self.q.folder / f"{name}.clock")}

    def set_clock(self, name, ahead_s):
        (self.q.folder / "new.clock").write_text(str(ahead_s))
        (self.q.folder / "new.clock").replace(self.q.folder / f"{name}.clock")

    def start(self, within=(), charlies_clock="all"):
        self.q.start("alpha", "bravo", environment=self.clock_of("all"))
        setting = [f"{name}={value}" for name, value in self.clock_of(charlies_clock).items()]
        with self.log.open("w") as log:
            self.q.running["charlie"] = subprocess.Popen(
                [*within, "env", *setting, self.q.programs / "quorate-node", "run", self.q.node("charlie")],
                env=self.q.environment, stderr=log)
        self.wait_for("status page on", self.log.read_text)
        self.q.run("quorate trust draft >trust.toml && quorate trust propose trust.toml && quorate revoke --renew")
        self.assert_well()
        self.assertNotRegex(self.log.read_text(), r" (error|warning) [a-z]+_[a-z_]+: ")

    def status(self, options="", exit=0):
        setting = " ".join(f"{name}={value}" for name, value in self.clock_of("all").items())
        return self.q.run(f"{setting} quorate status {options}", exit).stdout

    def fetch(self, path=""):
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f"http://{self.web}/{path}", timeout=PATIENCE_S) as answer:
            return answer.read().decode()

    def wait_for(self, words, read):
        end = time.monotonic() + PATIENCE_S
        while words not in (text := read()):
            self.assertLess(time.monotonic(), end, f"no `{words}` in:\n{text}")
            time.sleep(0.05)

    def assert_alerts(self, expected, ahead_s=0):
        """Those that name charlie; where none is expected, there is none at all. Prometheus' time is 0."""
        series = []
        for name, labels, value in re.findall(r"^(quorate_\w+)(?:\{(.*)\})? (\S+)$", self.fetch("metrics"), re.M):
            shift = time.time() + ahead_s if name.endswith("_timestamp_seconds") else 0
            series.append({"series": f'{name}{{job="quorate-node",instance="c",{labels}}}', "values": f"{round(float(value) - shift)}x2"})
        self.assertTrue(series)
        question = {"expr": 'max by (alertname) (ALERTS{node="charlie",alertstate="firing"})' if expected else "ALERTS", "eval_time": "1m",
                    "exp_samples": [{"labels": f'{{alertname="{name}"}}', "value": 1} for name in expected]}
        test = {"rule_files": [str(RULES)], "tests": [{"interval": "1m", "input_series": series, "promql_expr_test": [question]}]}
        (self.q.folder / "alerts.yml").write_text(json.dumps(test))
        self.q.run("promtool test rules alerts.yml")

    def assert_well(self):
        self.assertNotIn("needs attention", self.status())
        self.wait_for("This node is well.", self.fetch)
        self.assertNotIn("quorate_node_fault", self.fetch("metrics"))
        self.assert_alerts([])

    def assert_shown(self, code, words, exit=0):
        """The status is not waited for: it has to say so the first time."""
        self.assertIn(f"charlie: {words}", self.status(exit=exit))
        self.wait_for(f"charlie: {words}", self.fetch)
        self.assertIn(f'quorate_node_fault{{node="charlie",code="{code}"', self.fetch("metrics"))
        self.wait_for(f"{code}: {words}", self.log.read_text)

    def assert_over(self, code):
        self.assert_well()
        self.wait_for(f"{code} is over", self.log.read_text)
        self.assertEqual(self.log.read_text().count(f" {code}: "), 1)

    def usable(self):
        return {root["usable"] for root in json.loads(self.status("--json"))["roots"]}

    def test_a_full_disk_shows_while_nobody_signs_and_until_there_is_room(self):
        folder = self.q.node("charlie")
        disk = self.enterContext(subprocess.Popen(["unshare", "--map-root-user", "--mount", "sh", "-c", SMALL_DISK, folder],
                                                  stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        if disk.stdout.readline() != "ready\n":
            self.skipTest("this user can't mount a tmpfs")
        self.start(["nsenter", f"--target={disk.pid}", "--user", "--mount", "--preserve-credentials"])
        filler = pathlib.Path(f"/proc/{disk.pid}/root{folder}/filler")
        with self.assertRaises(OSError) as full:
            filler.write_bytes(bytes(32 << 20))
        self.assertEqual(full.exception.errno, errno.ENOSPC)

        self.wait_for("its disk is full", self.log.read_text)  # before anybody has asked
        self.assert_shown("disk_unwritable", "its disk is full")
        self.assertEqual(self.usable(), {2})
        self.assert_alerts(["QuorateNodeRefuses"])

        filler.unlink()
        self.assert_over("disk_unwritable")
        self.q.run("date >file && quorate sign --root files --namespace file --nodes bravo,charlie file")

    def test_a_clock_two_hours_ahead_names_its_node(self):
        self.start(charlies_clock="charlie")
        self.set_clock("charlie", 7200)
        self.assert_shown("clock_off", "its clock is 2 h ahead")
        self.assertEqual(self.usable(), {2})
        self.assert_alerts(["QuorateClockOff"])
        self.set_clock("charlie", 0)
        self.assert_over("clock_off")

    def test_a_forgotten_timer_is_named_before_the_list_ends_and_after(self):
        self.start()
        [held] = json.loads(self.status("--json"))["lists"]
        left_s = held["next_update"] - int(time.time())
        called = f"revocation list {held['number']} of root revocations"

        self.set_clock("all", left_s - 1800)
        self.assert_shown("list_ends", f"{called} was not renewed")
        self.assert_alerts(["QuorateListNotRenewed"], left_s - 1800)

        self.set_clock("all", left_s + 60)
        self.assert_shown("list_overdue", f"{called} is overdue", exit=3)  # the root `access` needs a fresh list
        self.assert_alerts(["QuorateListNotRenewed", "QuorateNodeRefuses"], left_s + 60)

    def allow_crls(self, group, names):
        self.q.add_policy(profile("crl", "tls", "crl", groups=[group]), names)

    def test_a_ca_without_a_profile_for_its_crl_is_named(self):
        self.q.allow_servers("tls")
        self.allow_crls("keepers", ["alpha", "bravo"])
        self.start()
        self.q.create_ca("tls", "ed25519")
        self.assert_shown("no_crl_profile", "its policy.toml allows no CRL of root tls")
        self.assertEqual(self.usable(), {3})
        self.allow_crls("keepers", ["charlie"])
        self.q.running["charlie"].send_signal(signal.SIGHUP)
        self.wait_for("no_crl_profile of root tls is over", self.log.read_text)
        self.assert_well()

    def test_a_crl_that_is_refused_while_its_list_is_fresh_is_named_until_one_is_signed(self):
        self.q.allow_servers("tls")
        self.allow_crls("keepers", ["alpha", "bravo"])
        self.allow_crls("approvers", ["charlie"])
        self.start()
        self.q.create_ca("tls", "ed25519")
        self.assert_well()
        renew = "quorate revoke --renew --nodes bravo,charlie"
        self.assertIn("NO CRL", self.q.run(renew, None).stderr)
        self.assert_shown("crl_refused", "it refused the last CRL of root tls (requester_not_allowed)")
        self.q.run("cp q/nodes/alpha/policy.toml q/nodes/charlie")
        self.q.running["charlie"].send_signal(signal.SIGHUP)
        self.wait_for("is in force", self.log.read_text)
        self.q.run(renew)
        self.assert_well()


if __name__ == "__main__":
    unittest.main()
