"""What is revoked, released or retired stays so: promise 10 of SECURITY.md, with real nodes. Stock tools judge.

    revocation_test.py BIN
"""

import fcntl
import itertools
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import unittest

from revoking_quorum import FOUNDERS, THREE, RevokingQuorum

NEWCOMERS = "--threshold 2 --members delta,echo"

# Texts can be indexed, which reads the file through, but not looked up.
UNREADABLE_TEXTS = r"""
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>
ssize_t pread(int file, void* to, size_t size, off_t at) {
  char link[64], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  if (readlink(link, path, sizeof path - 1) < 0 || !strstr(path, ".texts")) return syscall(SYS_pread64, file, to, size, at);
  static int failures;
  if (failures++ >= MOST_FAILURES) return syscall(SYS_pread64, file, to, size, at);
  errno = EIO;
  return -1;
}
ssize_t pread64(int, void*, size_t, off_t) __attribute__((alias("pread")));
"""


def with_unreadable_texts(times=10**9):
    """What stands before a command."""
    (q.folder / "unreadable.c").write_text(UNREADABLE_TEXTS)
    q.run(f"cc -shared -fPIC -DMOST_FAILURES={times} -o unreadable.so unreadable.c")
    return "LD_PRELOAD=./unreadable.so"


class Case(unittest.TestCase):
    def setUp(self):
        q.restore()
        q.start(*q.names())


class APersonsCertificates(Case):
    def test_one_that_she_gets_while_the_keeper_reads_the_question_is_revoked_too(self):
        q.issue("early", "alice")
        with subprocess.Popen(["script", "-qec", "quorate revoke alice --to served", "/dev/null"], cwd=q.folder, env=q.environment,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as keeper:
            try:
                self.assertTrue(any("To be revoked" in line for line in keeper.stdout))
                q.issue("late", "alice")
                said = keeper.communicate("yes\n", timeout=300)[0]
            finally:
                keeper.kill()
        self.assertEqual(keeper.returncode, 0, said)
        self.assertTrue(q.is_revoked("early") and q.is_revoked("late"))

    def test_one_whose_signers_are_gone_is_found_in_their_ledgers_or_missed_aloud(self):
        q.run(f"quorate root reshare tls {NEWCOMERS}")
        q.issue("hers", "alice")
        q.run(f"quorate root reshare tls {THREE}")
        q.switch_off("delta", "echo")
        missed = q.json(f"revoke alice {q.fresh_home()}", exit=3)
        self.assertEqual((missed["error"]["code"], missed["complete"]), ("too_few_ledgers", False))
        self.assertEqual({gap["root"] for gap in missed["gaps"]}, {"tls"})
        self.assertTrue(q.json("revoke alice --to served")["complete"])
        self.assertTrue(q.is_revoked("hers"))

    def test_a_keeper_who_may_read_no_ledger_revokes_her_and_fails(self):
        q.issue("hers", "alice")
        q.edit("node.toml", lambda text: text.replace('"operator", "auditor"', '"operator"'))
        q.restart(*q.names())
        self.assertEqual(q.json("revoke person:alice", exit=3)["error"]["code"], "too_few_ledgers")
        q.refuses("alice")
        self.assertFalse(q.json("revoke person:alice --allow-gaps")["complete"])

    def test_a_stuck_pull_holds_up_only_the_copies_that_it_has_locked(self):
        q.run("quorate audit pull")
        q.issue("hers", "alice")
        audit = q.folder / "q/client/audit"
        with open(audit / ".alpha.lock") as alpha, open(audit / ".bravo.lock") as bravo:
            fcntl.flock(alpha, fcntl.LOCK_EX)
            fcntl.flock(bravo, fcntl.LOCK_EX)
            self.assertEqual(q.json("revoke alice --timeout 3", exit=3)["error"]["code"], "too_few_ledgers")
            q.refuses("alice")
            fcntl.flock(bravo, fcntl.LOCK_UN)
            self.assertEqual(q.json("audit pull --nodes alpha --timeout 0.2", exit=3)["nodes"][0]["trouble"]["code"], "busy")
            self.assertIn("another command is pulling", q.run("quorate revoke alice --timeout 3 --to served").stderr)
        self.assertTrue(q.is_revoked("hers"))

    def test_a_retired_node_need_not_answer_a_pull_but_its_locked_copy_fails_it(self):
        [delta] = re.findall(r'(?s)name = "delta".*?identity = ("[^"]*")', (q.home / "roster.toml").read_text())
        learned = f'version = 1\nquorum = "dev"\nmembers = [{delta}]\nvoters = []\nretired = [{delta}]\n'
        q.kill("delta")
        (q.home / "roster.learned").write_text(learned)
        q.run("quorate audit pull --nodes delta")
        (q.home / "roster.learned").write_text(learned)
        with open(q.home / "audit/.delta.lock") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assertEqual(q.json("audit pull --nodes delta --timeout 0.2", exit=3)["nodes"][0]["trouble"]["code"], "busy")

    def test_a_disk_that_fails_the_search_does_not_keep_her_off_the_list(self):
        q.issue("hers", "alice")
        q.run("quorate audit pull")
        said = q.run(f"{with_unreadable_texts()} quorate revoke alice", 2)
        self.assertIn("the list is in force, but the ledgers could not be searched", said.stderr)
        q.refuses("alice")

    def test_a_mistyped_name_that_a_failing_disk_let_through_fails_the_command(self):
        q.run("quorate audit pull")
        # The first search gets over a few failures, and then refuses the name before anything is entered.
        tries = (q.run(f"{with_unreadable_texts(times)} quorate revoke alcie", 2).stderr for times in range(1, 30))
        said = next(said for said in tries if "is entered first" in said)
        self.assertIn("was added to the list, without its certificates, but no node knows anybody called", said)

    def test_a_key_does_not_wait_for_long_ledgers_and_its_certificates_follow(self):
        q.issue("hers", "alice")
        before = q.json("revoke bob.pub")["number"]
        os.truncate(q.home / "audit/alpha.leaves", 2**27)  # a hole, which takes no room
        revoked = q.json("revoke alice.pub --issued --to served")
        self.assertEqual((revoked["number"], revoked["complete"]), (before + 2, True))
        self.assertTrue(q.is_revoked("hers"))

    def test_a_checkpoint_that_the_home_sees_during_a_pull_accuses_nobody(self):
        for name in ("one", "two", "three"):
            q.issue(name, "alice", "--nodes alpha,bravo")
        q.run("quorate audit pull")
        seen = q.home / "ledgers/alpha"
        larger = seen.read_text()
        q.restore()
        q.start("alpha")
        [port] = re.findall(r'(?s)name = "echo".*?address = "[^"]*:(\d+)"', (q.home / "roster.toml").read_text())

        def overtaken(*command):
            seen.unlink(missing_ok=True)
            q.running["alpha"].send_signal(signal.SIGSTOP)
            with socket.create_server(("127.0.0.1", int(port))) as echo, subprocess.Popen(
                    ["quorate", *command, "--timeout", "120"], cwd=q.folder, env=q.environment, stdout=subprocess.PIPE, text=True) as slow:
                echo.settimeout(60)
                with echo.accept()[0]:  # so the command has begun
                    echo.close()
                    seen.parent.mkdir(exist_ok=True)
                    seen.write_text(larger)
                    q.running["alpha"].send_signal(signal.SIGCONT)
                return slow.communicate(timeout=300)[0]

        self.assertEqual(json.loads(overtaken("audit", "pull", "--nodes", "alpha,echo", "--json"))["findings"], [])
        self.assertTrue((q.home / "audit/alpha.checkpoint").exists())
        [alpha] = [node for node in json.loads(overtaken("status", "--json"))["nodes"] if node["name"] == "alpha"]
        self.assertEqual((alpha["reachable"], alpha["ledger_rewritten"]), (True, False))
        self.assertIn("shrunk", q.run("quorate audit pull --nodes alpha", 1).stdout, "now it was seen before the pull")

    def test_an_audit_does_not_take_a_text_that_it_cannot_read_for_erased(self):
        q.edit("policy.toml", lambda text: text.replace('"alice", "bob"]', '"bob"]'), ["bravo", "charlie"])
        q.restart("bravo", "charlie")
        q.run("rm -f hers.request; quorate ssh-cert --root ssh-users -n alice --key alice --save hers.request alice.pub")
        for other in ("bravo", "charlie"):
            q.run(f"quorate request sign hers.request --nodes alpha,{other} -o hers-cert.pub", 1)
        self.assertIn("refused by bravo, charlie", q.run("quorate audit pull && quorate audit verify", 1).stdout)
        self.assertIn(".texts", q.run(f"{with_unreadable_texts()} quorate audit verify", 2).stderr)

    def test_a_long_unproven_rest_is_left_alone_by_a_quick_look_and_dropped_if_it_crowds_the_disk(self):
        q.issue("hers", "alice")
        q.run("quorate audit pull")
        leaves = q.folder / "q/client/audit/alpha.leaves"
        proven, long = leaves.stat().st_size, 2 * shutil.disk_usage(q.folder).free + 2**27
        os.truncate(leaves, long)  # a hole, which takes no room
        q.run("quorate revoke hers.pem")
        self.assertEqual(leaves.stat().st_size, long)
        q.kill("alpha")
        q.run("quorate audit pull", None)
        self.assertEqual(leaves.stat().st_size, proven)

    def test_one_node_that_calls_bob_alice_does_not_get_his_revoked(self):
        hers, his = ((q.folder / f"{name}.pub").read_text().strip() for name in ("alice", "bob"))
        q.edit("policy.toml", lambda text: hers.join(part.replace(hers, his) for part in text.split(his)), ["alpha"])
        q.restart("alpha")
        q.issue("his", "bob", "--nodes alpha,bravo")
        q.issue("hers", "alice", "--nodes bravo,charlie")
        self.assertIn("alpha", q.run("quorate revoke alice --to served").stderr)
        self.assertEqual((q.is_revoked("hers"), q.is_revoked("his")), (True, False))

    def test_a_mistyped_serial_enters_nothing_and_a_stolen_key_takes_what_it_fetched(self):
        q.issue("hers", "alice")
        serial = q.run("openssl x509 -noout -serial -in hers.pem").stdout.strip().removeprefix("serial=")
        for mistyped in (f"tls:{int(serial, 16) ^ 1:032x}", f"tls:{int(serial, 16) ^ 1}", f"serial:tls:{int(serial, 16) ^ 1}"):
            self.assertEqual(q.json(f"revoke {mistyped}", exit=2)["error"]["code"], "unknown_certificate")
        self.assertEqual(q.json("revoke --list")["entries"], [])
        self.assertIn("--issued", q.run("quorate revoke alice.pub --to served").stderr)
        self.assertFalse(q.is_revoked("hers"))
        q.run("quorate revoke alice.pub --issued --to served")
        self.assertTrue(q.is_revoked("hers"))


class NewMembers(Case):
    def test_when_all_are_replaced_the_crl_has_every_serial_and_a_release_is_final(self):
        q.run(f"quorate root create downloads --purpose sums {THREE} && echo first >v1.0 && quorate sign --root downloads --force v1.0")
        q.issue("good", "bob")
        q.issue("hers", "alice")
        q.run("quorate revoke alice --to served")
        steps = ("bravo,charlie,delta", "charlie,delta,echo", "delta,echo")
        for turn, members in enumerate(steps):
            q.issue(f"lost-{turn}", "bob")
            q.run(f"quorate revoke lost-{turn}.pem")
            for root in ("tls", "revocations", "downloads"):
                self.assertTrue(q.json(f"root reshare {root} --threshold 2 --members {members}")["handover"])
        before = q.crl_number()
        q.switch_off(*FOUNDERS)

        fresh = q.fresh_home()
        q.refuses("alice", fresh)
        q.run(f"rm -r served; quorate revoke --renew --to served {fresh}")
        self.assertGreater(q.crl_number(), before)
        names = ["hers", "good", *(f"lost-{turn}" for turn in range(len(steps)))]
        self.assertEqual([name for name in names if not q.is_revoked(name)], ["good"])
        signing = f"quorate sign --root downloads --force v1.0 {fresh}"
        q.run(signing)
        self.assertIn("takes no other content", q.run(f"echo second >v1.0; {signing}", exit=1).stderr)

    def test_they_heed_the_lists_of_a_root_that_they_never_had(self):
        q.issue("hers", "alice")
        q.run(f"quorate revoke alice && quorate root reshare tls {NEWCOMERS}")
        q.switch_off(*FOUNDERS)
        q.refuses("alice")
        q.issue("his", "bob")
        q.run(f"quorate root create second --purpose revocation {NEWCOMERS}")
        q.run(f"quorate revoke --renew --root second --to served {q.fresh_home()}", exit=1)
        self.assertFalse((q.folder / "served/tls.crl").exists(), "a CRL without her certificate")
        q.run("quorate revoke --renew --root second --to served")
        self.assertEqual((q.is_revoked("hers"), q.is_revoked("his")), (True, False))

    def test_a_second_run_of_the_reshare_pulls_the_ledgers_of_those_who_left(self):
        q.issue("hers", "alice")
        q.run(f"quorate root reshare tls {NEWCOMERS}")
        q.run(f"quorate root reshare tls {NEWCOMERS} --home other")
        q.run("cd other/audit && ls alpha.checkpoint bravo.checkpoint charlie.checkpoint")

    def test_they_keep_a_retiring_root_turned_off(self):
        q.run(f"quorate root retire files --until 30d && quorate root reshare files {NEWCOMERS}")
        self.assertIn("retired", q.run("date >note; quorate sign --root files --namespace file --force note", exit=1).stderr)


class Keepers(Case):
    def test_one_who_is_killed_at_any_write_holds_up_no_other(self):
        for point in itertools.count(1, 2):
            ended = q.run(f"exec env LD_PRELOAD={q.shim('crash_points')} QUORATE_TEST_CRASH_AT={point} "
                          f"quorate revoke --no-ledgers person:his-{point}", exit=None)
            self.assertIn(ended.returncode, (0, -signal.SIGKILL), ended.stderr)
            q.run(f"quorate revoke --no-ledgers person:hers-{point} --home other")
            if ended.returncode == 0:
                break
        self.assertGreater(point, 3)
        listed = {entry["value"] for entry in q.json("revoke --list")["entries"]}
        self.assertLessEqual({f"hers-{one}" for one in range(1, point + 1, 2)} | {f"his-{point}"}, listed)

    def test_the_timer_adds_nothing_and_only_an_administrator_ends_a_root(self):
        q.new_key("laptop")
        q.run("quorate ssh-cert --force --root ssh-users -I laptop -n alice -V +1h laptop.pub")
        q.run("quorate root show ssh-users --format ssh >ssh-users.pub")
        query = "quorate krl make >/dev/null && ssh-keygen -Q -f q/client/trust/revocation.krl laptop-cert.pub"
        self.assertTrue(q.json("revoke --renew --key timer")["renewed"])
        self.assertIn("may add nothing", q.run("quorate revoke bob --key timer", exit=1).stderr)
        for protected in ("ssh-users.pub", "admin", "q/client/admin.pub"):
            self.assertIn("only an administrator", q.run(f"quorate revoke {protected}", exit=1).stderr)
        self.assertEqual(q.json("revoke --list")["entries"], [])
        q.run(query)
        q.run("quorate revoke ssh-users.pub --admin-key q/client/admin")
        self.assertIn("REVOKED", q.run(query, exit=1).stdout)

    def test_the_last_of_many_revocations_in_a_row_is_held_like_the_first(self):
        for _ in range(31):
            q.new_key("laptop")
            self.assertEqual(q.json("revoke --no-ledgers laptop.pub")["holders"], len(FOUNDERS))
        said = q.run("quorate ssh-cert --force --root ssh-users -I laptop -n alice -V +1h laptop.pub", exit=1).stderr
        self.assertIn("subject key is on", said)

    def test_a_root_whose_members_take_no_list_fails_the_revocation_until_one_does(self):
        q.run(f"quorate root create downloads --purpose sums {NEWCOMERS}")
        failed = q.json("revoke alice", exit=3)
        self.assertEqual(failed["error"]["code"], "too_few_holders")
        self.assertEqual([one["root"] for one in failed["roots"] if one["holders"] < one["needed"]], ["downloads"])
        self.assertIn("quorate-node list trust", failed["error"]["next"])
        q.kill("delta")
        q.run("quorate root show revocations --format ssh >lists.pub && quorate-node list trust q/nodes/delta lists.pub")
        q.start("delta")
        q.run("quorate revoke alice")
        self.assertIn("revoked", q.run("date >v2.0; quorate sign --root downloads --force --key alice v2.0", exit=1).stderr)

    def test_a_root_that_a_new_home_cannot_pin_is_not_passed_over_in_silence(self):
        q.run(f"quorate root create downloads --purpose sums {NEWCOMERS}")
        q.kill("echo")
        said = q.run(f"quorate revoke alice {q.fresh_home()}").stderr
        self.assertIn("root downloads, so it may STILL SIGN", said)
        self.assertFalse(q.json("revoke alice --home fresh")["complete"])

    def test_a_list_that_waited_for_approval_is_finished_with_its_options(self):
        q.issue("server", "alice")
        keepers = 'statement = "revocation"\nrequester = { groups = ["keepers"] }\n'
        q.edit("policy.toml", lambda text: text.replace(keepers, keepers + 'approval = [{ count = 1, groups = ["requesters"] }]\n', 1))
        q.restart(*q.names())

        def approved(what):
            file = re.search(r"it is kept in (\S+)", q.run(f"quorate revoke {what}", exit=1).stderr)[1]
            q.run(f"quorate approve {file} --key bob --yes")
            return file

        self.assertTrue(q.json(f"request sign {approved('alice --keep-servers --to served')}")["complete"])
        q.refuses("alice")
        self.assertFalse(q.is_revoked("server"))
        self.assertFalse(q.json(f"request sign {approved('person:carol')} --home other")["complete"])

    def test_a_new_root_signs_no_list_until_it_can_take_over_what_is_revoked(self):
        q.run(f"quorate root create second --purpose revocation {NEWCOMERS}")
        q.run("quorate revoke person:mallory --root revocations", exit=3)
        self.assertIn("can't take over", q.run("quorate revoke --renew --root second", exit=3).stderr)
        q.run("quorate root show revocations --format ssh >lists.pub")
        for name in ("delta", "echo"):
            q.kill(name)
            q.run(f"quorate-node list trust {q.node(name)} lists.pub")
            q.start(name)
        q.run("quorate revoke --renew --root second", exit=None)  # the members of the X.509 root don't trust it
        self.assertIn("mallory", q.run("quorate revoke --list --root second").stdout)

    def test_a_home_without_its_old_lists_copies_nothing_of_a_forgotten_root(self):
        q.issue("framed", "alice")
        q.run(f"quorate revoke framed.pem && quorate root create second --purpose revocation {THREE}")
        q.kill(*FOUNDERS)
        for name in FOUNDERS:
            q.run(f"quorate-node list forget {q.node(name)} revocations")
        q.start(*FOUNDERS)
        q.run("cd q/client/trust && rm -f revocation.json revocation-*.json")
        q.run("quorate revoke --renew --root second --to served")
        self.assertFalse(q.is_revoked("framed"))


class Crls(Case):
    def test_a_retiring_root_signs_them_and_nothing_else(self):
        q.issue("lost", "alice")
        q.issue("good", "alice")
        q.run("quorate root retire tls --until 30d && quorate revoke lost.pem --to served")
        self.assertEqual((q.is_revoked("lost"), q.is_revoked("good")), (True, False))
        self.assertIn("retired", q.issue("more", "alice", exit=1))

    def test_a_renewal_under_wrong_clocks_is_undone_by_the_next(self):
        q.issue("early", "alice")
        q.issue("late", "alice")
        q.run("quorate revoke early.pem")
        q.run(f"{q.move_clocks(60)} quorate revoke --renew --key timer --to served")
        self.assertIn("No Revoked Certificates", q.run("openssl crl -in served/tls.crl -noout -text").stdout)
        wrong = q.crl_number()

        q.restart(*q.names(), options=["--accept-clock"])
        self.assertTrue(q.json("revoke --renew --key timer --to served")["renewed"])
        self.assertEqual((q.is_revoked("early"), q.is_revoked("late")), (True, False))
        renewed = q.crl_number()
        q.run("quorate revoke late.pem --to served")
        self.assertTrue(q.is_revoked("early") and q.is_revoked("late"))
        self.assertTrue(wrong < renewed < q.crl_number())


with RevokingQuorum(sys.argv.pop(1)) as q:
    q.prepare()
    unittest.main()
