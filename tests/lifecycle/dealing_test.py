"""`quorate root deal`, `quorate dealer` and the import of a CA, with OpenSSL as the judge.

    dealing_test.py BIN
"""

import contextlib
import re
import subprocess
import sys
import unittest

from certificate_authority import MEMBERS, TERMS, allow_servers, issues, make_old_ca
from local_quorum import Quorum


@contextlib.contextmanager
def dealer(*options):
    """It waits for the stick, and has no home."""
    quorum.run("rm -rf stick; mkdir stick")
    with subprocess.Popen(["quorate", "dealer", "stick", *options], cwd=quorum.folder, text=True,
                          env=quorum.environment | {"QUORATE_HOME": "none"},
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        try:
            assert any("waiting for" in line for line in process.stderr), "the dealer does not start"
            yield process
        finally:
            process.kill()


def carry(process, asked, typed=None):
    """What the dealer wrote to its two outputs. The file is saved as Windows would."""
    quorum.run(f"sed 's/$/\\r/' {asked['file']} >carried && mv carried stick/{asked['file']}")
    return process.communicate(typed or " ".join(re.findall("....", asked["ceremony"][:40].upper())) + "\n", timeout=600)


def importing(root, options):
    return f"root import {root} {MEMBERS} --certificate {root}/ca.pem --old-crl {root}/ca.crl {options}"


class Dealing(unittest.TestCase):
    def setUp(self):
        """Anew for each test, so that none meets a limit that another has used up."""
        quorum.start(*quorum.names())
        self.addCleanup(quorum.kill, *quorum.names())

    def refused(self, command, exit, words):
        self.assertIn(words, quorum.run(f"quorate {command}", exit).stderr)

    def has_taken_over(self, root):
        quorum.run("quorate revoke --renew --to trust")
        issues(quorum, root, f"{root}/ca.pem")
        for anchor in (f"{root}/ca.pem", f"trust/{root}.pem"):
            verify = f"openssl verify -CAfile {anchor} -crl_check -CRLfile trust/{root}.crl"
            quorum.run(f"{verify} {root}/good.pem leaf.pem")
            self.assertIn("certificate revoked", quorum.run(f"{verify} {root}/revoked.pem", 2).stderr)

    def test_a_dealer_without_a_network_makes_a_root_once_the_operators_have_accepted(self):
        with dealer() as process:
            command = f"root deal offline {MEMBERS} {TERMS} --algorithm rsa-2048 --dealer stick/dealer.pub --operator-key q/client/approver"
            waiting = re.search(r"root accept (\w+)", quorum.run(f"quorate {command} --timeout 3", None).stderr)[1]
            screen = quorum.run(f"quorate root accept {waiting} --yes").stderr
            for compared in ((quorum.folder / "stick/dealer.pub").read_text(), "CN=Root 1", "corp.example", "2048"):
                self.assertIn(compared, screen)
            asked = quorum.json(command)
            self.assertEqual(asked["ceremony"][:8], waiting)
            said, screen = carry(process, asked)
        self.assertNotIn(waiting, screen)
        self.refused("root deal offline --dealt offline.to-dealer", 2, "NAME.dealt")
        self.refused("root deal other --dealt stick/offline.dealt", 2, "root deal offline")
        quorum.run("cp -a q/client elsewhere && rm -r elsewhere/ceremonies")
        self.refused("root deal offline --dealt stick/offline.dealt --home elsewhere", 2, "no proposal")
        for _ in range(2):
            root = quorum.json("root deal offline --dealt stick/offline.dealt")
            self.assertTrue(root["dealt"])
            self.assertIn(root["fingerprint"], said)
        issues(quorum, "offline")

    def test_the_dealer_deals_nothing_for_another_ceremony_than_people_name(self):
        with dealer() as process:
            asked = quorum.json(f"root deal swapped {MEMBERS} {TERMS} --dealer \"$(cat stick/dealer.pub)\"")
            digits = asked["ceremony"]
            carry(process, asked, f"yes\n{digits[:39]}\n{digits[:39]}{int(digits[39], 16) ^ 1:x}\n")
            self.assertEqual(process.returncode, 1)
        self.assertEqual(list(quorum.folder.glob("stick/*.dealt")), [])

    def test_a_ca_of_openssl_keeps_its_leaves_and_its_revocations(self):
        for root, key in (("old-rsa", "rsa:2048"), ("old-ed", "ed25519")):
            make_old_ca(quorum, root, key)
            self.assertTrue(quorum.json(importing(root, f"--from {root}/ca.key --destroy-key"))["imported"])
            self.assertFalse((quorum.folder / root / "ca.key").exists())
            self.has_taken_over(root)
        self.assertEqual(list(quorum.home.glob("ceremonies/old-*.dealer")), [])
        quorum.run("quorate root refresh --due && quorate audit pull && quorate audit verify")

    def test_a_key_that_never_leaves_the_safe_is_imported(self):
        for root, key in (("safe-rsa", "rsa:2048"), ("safe-ed", "ed25519")):
            make_old_ca(quorum, root, key)
            quorum.run(f"echo secret >phrase; openssl pkey -in {root}/ca.key -aes256 -passout file:phrase -out locked.key")
            with dealer("--from", "locked.key", "--passphrase-file", "phrase") as process:
                carry(process, quorum.json(importing(root, "--dealer stick/dealer.pub")))
            quorum.run(f"quorate root import {root} --dealt stick/{root}.dealt")
            self.has_taken_over(root)

    def test_a_ca_outlives_its_members(self):
        for root, key in (("moving-rsa", "rsa:2048"), ("moving-ed", "ed25519")):
            make_old_ca(quorum, root, key)
            quorum.json(importing(root, f"--from {root}/ca.key --destroy-key"))
            quorum.run(f"cp -a q/client {root}/home; quorate root reshare {root} --threshold 3 --members delta,charlie,bravo,alpha && "
                       f"quorate root refresh {root} && quorate root repair {root} --lost delta && "
                       f"quorate root reshare {root} --threshold 2 --members charlie,delta")
            issues(quorum, root, options=f"--home {root}/home")
            self.has_taken_over(root)

    def test_a_share_inside_a_token_is_not_refreshed_and_the_others_reshare(self):
        def restart_with(old, new):
            quorum.kill("alpha")
            quorum.edit("node.toml", lambda text: text.replace(old, new), ["alpha"])
            quorum.start("alpha")

        make_old_ca(quorum, "sealed")
        quorum.json(importing("sealed", "--from sealed/ca.key --keep-key"))
        settings = ("[custody]\n", '[custody]\nrsa_shares = "resident"\n')
        restart_with(*settings)
        self.addCleanup(restart_with, *reversed(settings))
        make_old_ca(quorum, "inside")
        self.refused(importing("inside", "--from inside/ca.key --destroy-key"), 1, "inside its token")
        quorum.json(importing("inside", "--from inside/ca.key --destroy-key --no-refresh"))
        self.assertEqual(quorum.json("root refresh inside --due")["roots"][0]["state"], "postponed")
        self.assertEqual(quorum.json("root refresh inside --due --except inside")["roots"][0]["state"], "no_timer")
        quorum.run("quorate root refresh sealed && quorate root refresh sealed")
        quorum.run("quorate root reshare inside --threshold 2 --members alpha,bravo,delta")
        issues(quorum, "inside", options="--nodes alpha,delta")

    def test_what_does_not_belong_together_is_refused_before_any_ceremony(self):
        make_old_ca(quorum, "one")
        make_old_ca(quorum, "two")
        make_old_ca(quorum, "three", "rsa:2048 -pkeyopt rsa_keygen_primes:3")
        command = f"root import one {MEMBERS} --destroy-key --from one/ca.key"
        self.refused(importing("one", "--from two/ca.key --destroy-key"), 2, "not the one that --certificate")
        self.refused(importing("three", "--from three/ca.key --destroy-key"), 1, "more than two primes")
        self.refused(f"{command} --certificate one/ca.pem", 2, "--old-crl")
        self.refused(f"{command} --certificate one/ca.pem --old-crl two/ca.crl", 2, "two/ca.crl")
        self.refused(f"{command} --certificate one/good.pem --old-crl none", 2, "one/good.pem")
        self.refused(f"root deal one {MEMBERS} {TERMS} --dealer 3f9a12c4", 2, "64 digits")
        quorum.run("test -s one/ca.key -a -s two/ca.key -a -s three/ca.key && ! quorate root show one")


with Quorum(sys.argv.pop(1)) as quorum:
    quorum.make(4)
    allow_servers(quorum, "offline", "old-rsa", "old-ed", "safe-rsa", "safe-ed", "moving-rsa", "moving-ed", "inside", "sealed")
    unittest.main()
