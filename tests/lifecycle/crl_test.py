"""Revoking X.509 certificates, with real nodes. OpenSSL judges. Takes the folder of the programs."""

import sys
import time
import unittest

from local_quorum import Quorum
from policy_text import SERVERS, group, profile

PROGRAMS = sys.argv.pop(1)
MEMBERS = "--threshold 2 --members alpha,bravo,charlie"
ADMIN = "--key q/client/admin"
DAY_S = 86400
PROFILES = (group("web-owners", "requester", "approver", "admin") + group("web-timers", "requester")
            + profile("web-servers", "web", "x509", SERVERS, groups=["web-owners"])
            + profile("web-crl", "web", "crl", groups=["web-timers"])
            + profile("second-list", "second", "revocation", groups=["keepers"]))


class Revoking(unittest.TestCase):
    q: Quorum

    @classmethod
    def setUpClass(cls) -> None:
        cls.q = cls.enterClassContext(Quorum(PROGRAMS))
        cls.q.make(3)
        cls.q.add_policy(PROFILES)
        cls.q.start(*cls.q.names())
        cls.q.run(f"quorate root create web --purpose x509-ca --algorithm ed25519 {MEMBERS} --subject CN=Web --scope corp.example")
        cls.q.run(f"quorate root create second --purpose revocation --algorithm ed25519 {MEMBERS}")
        cls.q.run("quorate trust draft >trust.toml && quorate trust propose trust.toml")
        cls.q.run("quorate root show web --format x509 >root.pem && cp -r q/client before-crls")

    def issue(self, name: str, options: str = "", exit: int = 0) -> str:
        return self.q.run(f"quorate x509-cert --root web --name {name}.corp.example -V +30d -o {name}.pem {options}", exit).stderr

    def serial(self, name: str) -> str:
        return self.q.run(f"openssl x509 -noout -serial -in {name}.pem").stdout.strip().removeprefix("serial=")

    def revoke(self, what: str) -> dict:
        return self.q.json(f"revoke --root revocations --to served {what}")

    def is_revoked(self, name: str, folder: str = "served") -> bool:
        trusted = f"-CAfile {folder}/web.pem -CRLfile {folder}/web.crl"
        judged = self.q.run(f"openssl verify -x509_strict -crl_check_all {trusted} {name}.pem", None)
        self.assertTrue(judged.returncode == 0 or "error 23 at 0 depth" in judged.stderr, judged.stderr)
        return judged.returncode != 0

    def test_by_file_in_any_form_and_by_serial(self) -> None:
        names = ["chain", "der", "windows", "serial", "good"]
        for name in names:
            self.issue(name)
        self.q.run("cat root.pem chain.pem chain.key >a@corp.example.pem; openssl x509 -in der.pem -outform der -out ./binary")
        self.q.run(r"openssl x509 -text -in windows.pem | sed 's/$/\r/' | iconv -t UTF-16 >windows.cer")
        added = self.revoke(f"a@corp.example.pem ./binary windows.cer web:{self.serial('serial')}")["added"]
        self.assertEqual([name for name in names if not self.is_revoked(name)], ["good"])
        self.assertAlmostEqual(added[0]["until"], time.time() + 38 * DAY_S, delta=DAY_S / 2)
        self.q.run("quorate krl make --root revocations")

    def test_what_would_revoke_everybody_or_nothing_is_refused(self) -> None:
        self.issue("one")
        self.issue("two")
        self.q.run("cat one.pem two.pem >both.pem; head -n 3 one.pem >cut.pem")
        self.q.run("openssl req -x509 -key one.key -subj /CN=Web -out foreign.pem")
        refused = {"root.pem": "root's own", f"web:{self.serial('root')}": "root's own", "both.pem": "several", "cut.pem": "lost",
                   "foreign.pem": "no root", "web:4096": "32 hex digits", "b@corp.example.pem": "no file", "admin --stolen": "--stolen"}
        for what, reason in refused.items():
            self.assertIn(reason, self.q.run(f"quorate revoke --root revocations {what}", 2).stderr)

    def test_a_stolen_key_loses_its_other_certificates_and_gets_no_more(self) -> None:
        self.issue("stolen")
        self.q.run("openssl req -new -key stolen.key -subj / -out stolen.csr")
        self.issue("twin", "--csr stolen.csr")
        self.assertEqual([entry["type"] for entry in self.revoke("stolen.pem --stolen")["added"]], ["person", "key", "person"])
        self.assertTrue(self.is_revoked("twin"))
        self.assertIn("subject key is on", self.issue("again", "--csr stolen.csr", 1))

    def test_what_stays_valid_beside_a_revocation_is_said(self) -> None:
        self.issue("renewed")
        self.q.run("cp renewed.pem former.pem; quorate x509-cert --renew-in renewed.pem --before 31d")
        revoke = "quorate revoke --root revocations"
        said = self.q.run(f"{revoke} former.pem --until 1d").stderr
        self.assertIn(f"web:{self.serial('renewed').lower()}", said)
        self.assertIn("valid again", said)
        self.assertIn("valid again", self.q.run(f"{revoke} renewed.pem --stolen --until 1d", 2).stderr)
        self.q.run("ssh-keygen -q -t ed25519 -N '' -f laptop")
        self.assertIn("requested with", self.q.run(f"{revoke} laptop.pub --no-ledgers").stderr)

    def test_an_earlier_certificate_of_the_root_is_refused_by_serial_too(self) -> None:
        self.q.run("quorate root certify web -V +11y")
        self.assertIn("root's own", self.q.run(f"quorate revoke --root revocations web:{self.serial('root')}", 2).stderr)

    def test_a_revoked_certificate_is_not_signed_again(self) -> None:
        self.q.run("quorate x509-cert --root web --name saved.corp.example -V +30d --save saved.request")
        self.q.run("quorate request sign saved.request -o saved.pem")
        self.assertIn("approved:", self.q.json("audit trace saved.request")["conclusion"])
        self.revoke("saved.pem")
        self.assertIn("serial is on", self.q.run("quorate request sign saved.request -o resent.pem", 1).stderr)

    def test_a_person_goes_with_the_certificates_that_the_audit_names(self) -> None:
        self.issue("theirs", "--key q/client/approver")
        self.issue("ours")
        traced = self.q.json("audit trace theirs.pem")
        self.assertEqual((traced["asked_by"], traced["names"]), (["approver"], "theirs.corp.example"))
        self.assertIn("for theirs.corp.example, asked by approver", self.q.run("quorate audit show").stdout)
        self.assertIn(self.serial("theirs").lower(), self.q.run(f"quorate audit statement {traced['requests'][0]}").stdout)
        of_root = self.q.json("audit trace root.pem")["requests"][0]
        self.revoke(f"approver {of_root}")
        self.assertEqual((self.is_revoked("theirs"), self.is_revoked("ours")), (True, False))
        self.q.run("quorate audit trace served/web.crl && quorate audit verify")

    def test_the_timer_signs_and_writes_only_what_is_missing(self) -> None:
        self.revoke("--renew")
        crl = self.q.folder / "served/web.crl"
        before = crl.stat().st_mtime_ns
        self.assertFalse(self.revoke("--renew")["crls"][0]["renewed"])
        self.assertEqual(crl.stat().st_mtime_ns, before)
        self.issue("late")
        self.q.run("cp served/web.crl old.crl; quorate revoke --root revocations late.pem; cp old.crl q/client/trust/web.crl")
        self.assertFalse(self.revoke("--renew")["crls"][0]["renewed"])  # the one in DER is current
        self.assertTrue(self.is_revoked("late"))
        self.q.run("for ending in crl crl.der; do cp old.crl q/client/trust/web.$ending; done; cp old.crl served/web.crl")
        self.assertTrue(self.revoke("--renew")["crls"][0]["renewed"])
        self.assertTrue(self.is_revoked("late"))
        self.q.run("mkdir mine; cp late.pem mine/web.pem; quorate revoke --root revocations --renew --to mine; cmp late.pem mine/web.pem")

    def test_without_a_profile_for_crls_only_who_needs_one_fails(self) -> None:
        self.issue("needed")
        command = f"quorate revoke --home before-crls --root revocations {ADMIN}"
        self.assertIn("NO CRL", self.q.run(f"{command} --renew").stderr)
        self.assertIn("NO CRL", self.q.run(f"{command} needed.pem", 1).stderr)

    def test_a_second_revocation_root_brings_nothing_back(self) -> None:
        self.issue("carried")
        self.revoke("carried.pem")
        self.q.run("quorate revoke --root second --renew --to other")
        self.assertTrue(self.is_revoked("carried", "other"))

    def test_crls_travel_with_trust_folders_and_bundles_leave_the_root_out(self) -> None:
        self.assertNotIn('"web"', self.q.run("cat trust.toml && quorate trust draft").stdout)
        self.issue("mirrored")
        self.revoke("--renew")
        self.q.run("cp -r served earlier; cp -r q/client host")
        self.revoke("mirrored.pem")
        for source in ("served", "earlier"):
            self.q.run(f"quorate trust update --home host --from {source} --to mirror")
            self.assertTrue(self.is_revoked("mirrored", "mirror"))


unittest.main()
