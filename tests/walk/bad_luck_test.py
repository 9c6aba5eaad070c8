"""Revocation with unusual evidence, many people, typos and bad disks. Full disks and NFS are imitated.

    bad_luck_test.py BIN [what unittest takes]
"""

import contextlib
import json
import os
import pathlib
import re
import sqlite3
import sys
import unittest

sys.path += [str(pathlib.Path(__file__).parents[1] / folder) for folder in ("acme", "lifecycle", "replicas", "guides")]

from case import DANA, Case  # noqa: E402
from earlier_release import unpack_programs  # noqa: E402
from ports import reserve_port  # noqa: E402

AUDIT = "alice/.config/quorate/audit"


class Names(Case):
    def test_a_thief_can_not_hide_a_key_behind_a_certificate(self):
        self.d.join("bob")
        self.assertEqual(self.d.ask_behind_certificate("bob", "", "hidden-cert.pub").returncode, 0)
        self.alice("revoke bob/.ssh/id_ed25519.pub --issued")
        self.assertTrue(self.listed("hidden-cert.pub"))

    def test_an_address_outside_the_trusted_domains_loses_its_certificates(self):
        self.d.at_nodes("sed -i 's/{oidc.email.local}/{oidc.email}/' DIR/policy.d/login.toml")
        self.d.reload()
        self.assertTrue(self.logs_in("00u9", "pat@partner.test"))
        self.assertEqual(len(json.loads(self.d.run("alice", "quorate certs --who pat@partner.test --json"))["certificates"]), 1)
        self.alice("revoke pat@partner.test")
        self.assertTrue(self.listed("login-cert.pub"))

    def test_a_name_with_a_dot_is_not_taken_for_a_file(self):
        self.hire("dana.lee")
        self.d.run("alice", "cp dana.lee/.ssh/id_ed25519.pub dana.lee.pub")
        self.alice("revoke dana.lee")
        self.assertIn("dana.lee", self.entries())
        self.assertIn("person:john.key", self.alice("revoke john.key", 2))

    def test_a_corrected_typo_bans_no_stranger(self):
        self.hire("frank")
        self.d.mistype_subject("frank", "8002")
        self.d.give_subject("frank", "8001")
        self.assertTrue(self.logs_in("8002", "gina@corp.example"))
        self.assertNotIn("gina", self.alice("certs --who frank"))
        self.assertIn("--except login:8002", self.alice("revoke frank", 1))
        self.alice("revoke frank --except login:8002")
        self.assertEqual(self.listed("frank-cert.pub", "login-cert.pub"), ["frank-cert.pub"])
        self.assertTrue(self.logs_in("8002", "gina@corp.example"))

    def test_a_past_login_under_a_name_that_the_search_finds_is_in_doubt(self):
        """Of the namesake's two logins, the first search reads only the last, which no longer gives the name."""
        self.assertTrue(self.logs_in("8002", "gina@lab.example"))
        self.d.at_nodes("sed -i 's/{oidc.email.local}/{oidc.email}/; s/lab.example/old.example/' DIR/policy.d/login.toml")
        self.d.reload()
        self.assertTrue(self.logs_in("8002", "gina@lab.example"))
        self.assertTrue(self.logs_in("8001", "gina@corp.example"))
        self.assertIn("--except login:8002", self.alice("revoke login:8001", 1))
        self.alice("revoke login:8001 --except login:8002")
        self.assertTrue(self.logs_in("8002", "gina@lab.example"))

    def test_one_run_names_all_that_is_in_doubt(self):
        self.hire("frank")
        for subject in ("8002", "8003", "8004"):
            self.d.mistype_subject("frank", subject)
        advised = re.findall(r"--except \S+\d", self.alice("revoke frank", 1))
        self.alice(f"revoke frank {' '.join(advised)}")
        self.assertFalse([name for name in self.entries() if name.startswith("login:")])

    def test_tokens_of_a_gateways_client_count_only_in_its_profile(self):
        self.assertTrue(self.logs_in(*DANA))
        for node in self.d.nodes:
            self.d.append(node, f"{node}/policy.toml", f"""
                [[profile]]
                name = "wiki"
                root = "releases"
                statement = "file"
                requester = {{ groups = ["login"], evidence = "oidc", client = {{ url = "{self.d.provider.url}", id = "wiki" }} }}
                file = {{ namespaces = ["file"] }}""")
        self.d.reload()
        for aud, azp, owner in (("quorate", "", "login"), ("quorate,wiki", "quorate", "login"), ("wiki", "", "wiki"),
                                ("quorate,wiki", "wiki", "wiki"), ("quorate", "wiki", None), ("wiki", "quorate", None),
                                ("wiki", "mail", None), ("quorate,wiki", "", None)):
            with self.subTest(aud=aud, azp=azp):
                done = self.d.log_in(*DANA, "login-cert.pub", f"&aud={aud}&azp={azp}")
                self.assertEqual((done.returncode, "token_audience" in done.stderr), (0, False) if owner == "login" else (1, True))
                self.alice("sign provider.pem --profile wiki --unsigned --force --save wiki.request")
                claims = {"iss": self.d.provider.url, "aud": aud.split(","), "sub": "00u1", "iat": self.d.now(), "groups": ["eng"],
                          "exp": self.d.now() + 600, "nonce": self.d.run("alice", "quorate request nonce wiki.request").strip()}
                token = self.d.provider.key.jws(claims | ({"azp": azp} if azp else {}), kid="one")
                (self.d.folder / "token").write_text(".".join(token.values()))
                self.alice("request sign wiki.request --token token --force -o wiki.sig", 0 if owner == "wiki" else 1)


class Disks(Case):
    def test_a_full_home_still_delivers_the_list(self):
        self.hire("carol")
        with self.d.full_disk("alice"):
            self.assertIn("No space left", self.alice("revoke carol", 2))
        self.assertIn("revoked", self.ends(1, "carol", "quorate ssh-cert"))
        self.alice("revoke carol")
        self.assertTrue(self.listed("carol-cert.pub"))

    def test_one_damaged_copy_blocks_no_other(self):
        self.alice(f"audit pull && : >{AUDIT}/alpha.checkpoint")
        self.hire("carol")
        self.assertIn("alpha.* away", self.alice("revoke carol"))
        self.assertTrue(self.listed("carol-cert.pub"))
        self.assertIn("alpha.* away", self.alice("doctor", 1))
        self.alice("audit pull", 2)
        self.d.run("alice", f"rm {AUDIT}/alpha.* && quorate audit pull && quorate doctor")

    def test_a_search_asks_for_no_cosignature_and_a_pull_fails_without_its_index(self):
        self.alice("certs")
        searched = set(os.listdir(self.d.folder / AUDIT))
        self.alice("audit pull")
        self.assertGreater(set(os.listdir(self.d.folder / AUDIT)), searched)
        self.ends(2, "alice", f"rm -r {AUDIT}/index && touch {AUDIT}/index && quorate audit pull")

    def test_a_pull_heeds_a_lock_on_nfs(self):
        self.alice("audit pull")
        self.d.bad_disks.add("alice")
        self.ends(3, "alice", f"exec 9>>{AUDIT}/.alpha.lock && flock 9 && quorate audit pull --timeout 1 9>&-")

    def test_a_damaged_cache_stops_no_node(self):
        self.alice("ssh-cert --nodes alpha,bravo")
        with self.d.stopped("alpha"), contextlib.closing(sqlite3.connect(self.d.folder / "alpha/node.db")) as database, database:
            found = database.execute("SELECT * FROM live")
            row = dict(zip((column[0] for column in found.description), found.fetchone()))
            database.executemany(f"INSERT INTO live VALUES (:{', :'.join(row)})",
                                 (row | {"serial": 2**50 + number, "leaf": 10**9 + number} for number in range(70_000)))
        self.d.kill("alpha")
        self.d.zero_page("alpha", "live_pack")
        self.d.start("alpha")
        self.alice("ssh-cert --nodes alpha,bravo && quorate doctor")
        self.d.kill("alpha")
        self.d.run("alpha", "quorate-node ledger verify alpha")

    def test_a_damaged_page_shows_everywhere(self):
        web = f"127.0.0.1:{reserve_port()}"
        self.d.append("alpha", "alpha/node.toml", f'[web]\nlisten = "{web}"')
        self.alice("audit pull")
        self.d.run("alice", "for i in $(seq 30); do quorate ssh-cert --nodes alpha,bravo || exit; done")
        with self.d.stopped("alpha", "bravo"):
            for node in ("alpha", "bravo"):
                self.d.zero_page(node, "text")
            self.assertNotEqual(self.d.attempt("alpha", "quorate-node ledger verify alpha").returncode, 0)
        self.assertIn("ledger_unavailable", self.alice("ssh-cert", 1))
        self.assertIn("ledger_unavailable", self.alice("audit pull", 1))
        self.assertIn("ledger verify", self.alice("status", 3))
        self.assertIn("ledger verify", self.alice("doctor", 1))
        self.assertIn("quorate_disk_failed 1", self.d.run("web", f"curl -s {web}/metrics"))
        self.assertIn("ledger_unavailable", self.d.run("web", f"curl -s {web}/ready"))
        self.assertIn("ledger_unavailable", self.d.log("alpha"))


class ManyPeople(Case):
    def hire_jens_among(self, staff):
        self.d.add_staff(range(staff))
        self.hire("jens")
        self.d.give_subject("jens", "00u5")
        self.assertTrue(self.logs_in("00u5", "j.berg@corp.example"))

    def assert_jens_is_out(self):
        self.assertLessEqual({"jens", "login:00u5", "j.berg@corp.example"}, self.entries())
        self.assertEqual(len(self.listed("jens-cert.pub", "login-cert.pub")), 2)

    def test_all_names_are_found_among_20000(self):
        self.hire_jens_among(19_990)
        self.alice("revoke jens")
        self.assert_jens_is_out()

    @unittest.skipUnless(os.environ.get("QUORATE_SHARED"), "QUORATE_SHARED is not set")
    def test_an_earlier_release_finds_them_in_parts(self):
        self.hire_jens_among(300)
        self.d.add_staff(range(300, 400))
        self.d.reload()
        self.d.programs["alice"] = unpack_programs(self.d.folder, "611317e7")
        self.verify(0)
        self.assertEqual(len(json.loads(self.d.run("alice", "quorate certs --who jens --json"))["certificates"]), 2)
        self.alice("revoke jens")
        self.assert_jens_is_out()


if __name__ == "__main__":
    unittest.main()
