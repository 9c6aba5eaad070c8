"""Where features meet, one case at a time: each test is a way in which a promise of SECURITY.md could break.

    promises_test.py BIN [what unittest takes]
"""

import contextlib
import os
import pathlib
import re
import sqlite3
import sys
import unittest

sys.path += [str(pathlib.Path(__file__).parents[1] / folder) for folder in ("acme", "lifecycle", "replicas", "guides")]

from acme_client import Key, Problem  # noqa: E402
from case import BIN, DANA, Case  # noqa: E402
from deployment import DAY_S, Deployment, said  # noqa: E402
from earlier_release import unpack_programs  # noqa: E402
from ports import reserve_port  # noqa: E402
from sharing import SharingDeployment, SharingLife  # noqa: E402
from terminal import Terminal  # noqa: E402

JUMP = "quorate root create jump --purpose ssh-user-ca --algorithm ed25519 --threshold 2 --members charlie,delta,echo"


class OnePerson(Case):
    def test_dismissal_does_not_undo_a_revocation(self):
        account = Key()
        self.hire("frank")
        self.assertTrue(self.logs_in("00u7", "f.miller@corp.example"))
        self.d.order(account, "early.pem")
        self.d.give_subject("frank", "00u7")
        self.d.give("frank", f'acme = ["{account.thumb}"]')
        question = self.at_terminal("quorate revoke frank").partition("Type yes")[0]
        for name in ("login:00u7", "f.miller@corp.example", f"ACME:{account.thumb}", "SHA256:"):
            self.assertIn(name, question)
        self.d.at_nodes("quorate-node dismiss DIR frank --yes")
        self.assertFalse(self.logs_in("00u7", "renamed@corp.example"))
        self.assertRaisesRegex(Problem, "revo", self.d.order, account, "late.pem")
        self.assertEqual(len(self.listed("frank-cert.pub", "login-cert.pub", "early.pem")), 3)
        self.d.run("frank", "quorate defaults name=francis")
        self.d.join("francis", "frank")
        self.assertIn("revoked", self.ends(1, "frank", "quorate ssh-cert"))

    def test_a_card_and_a_login_for_its_account_are_one_person(self):
        self.hire("dana")
        self.hire("erin")
        self.assertTrue(self.logs_in(*DANA))
        for name in ("dana", "dana.card", "dana@corp.example", "login:00u1"):
            self.assertIn("2 certificates", self.alice(f"certs --who {name}"))
        self.assertIn("login:00u1", self.alice("audit show --who dana"))
        self.alice("revoke dana erin")
        self.assertTrue(self.listed("login-cert.pub"))
        self.assertFalse(self.logs_in(*DANA))
        self.assertFalse(self.logs_in("00u2", "Erin@corp.example"), "she has never logged in before")

    def test_who_only_logs_in_is_revoked_by_any_name(self):
        for number, form in enumerate(("{}", "{}@corp.example", "person:{}", "person:{}@corp.example", "{}@CORP.example")):
            subject, account = f"00u{number}", f"dana{number}"
            self.assertTrue(self.logs_in(subject, f"{account}@corp.example"))
            self.alice(f"revoke {form.format(account)}")
            self.assertTrue(self.listed("login-cert.pub"), form)
            self.assertFalse(self.logs_in(subject, "married@corp.example"), form)

    def test_a_subject_that_nobody_has_is_refused(self):
        self.assertTrue(self.logs_in(*DANA))
        self.assertIn("login:00u1", self.alice("revoke login:dana", 2))
        self.assertEqual(self.entries(), set())

    def test_a_name_of_two_people_is_refused_with_the_command_for_each(self):
        self.assertTrue(self.logs_in(*DANA) and self.logs_in("00u2", "dana@lab.example", "other-cert.pub"))
        for name in ("dana", "person:dana"):
            self.assertEqual(re.findall(r"`quorate revoke (\S+)`", self.alice(f"revoke {name}", 2)), ["login:00u1", "login:00u2"])
        self.alice("revoke login:00u1")
        self.assertEqual(self.listed("login-cert.pub", "other-cert.pub"), ["login-cert.pub"])
        self.assertTrue(self.logs_in("00u2", "dana@lab.example"))

    def test_a_shared_principal_goes_on_working(self):
        self.d.join("deploy", rights="--group engineers --system-account")
        self.alice("ssh-cert -n deploy -o shared-cert.pub")
        self.alice("revoke deploy")
        self.alice("ssh-cert -n deploy")
        self.assertFalse(self.listed("shared-cert.pub"))

    def test_a_key_that_she_only_claims_is_not_revoked_with_her(self):
        self.hire("mallory")
        self.alice("ssh-cert -o alice-cert.pub")
        self.d.at_nodes('sed -i "/^keys/a \\"$(cat acme-public/ssh_user_ca.pub)\\"," DIR/people.d/mallory.toml')
        self.d.reload()
        self.alice("revoke mallory")
        self.assertFalse(self.listed("alice-cert.pub"))

    def test_a_key_that_she_only_had_certified_is_not_revoked_with_her(self):
        self.hire("mallory")
        self.d.run("mallory", "for n in $(seq 17); do quorate ssh-cert -o $n-cert.pub acme-public/revocations.pub || exit; done")
        self.alice("revoke mallory")
        self.assertNotIn(self.d.run("web", "ssh-keygen -lf acme-public/revocations.pub").split()[1], self.entries())

    def test_a_card_that_may_be_hers_is_not_passed_over(self):
        self.hire("dana")
        self.assertTrue(self.logs_in(*DANA) and self.logs_in("00u1", "married@corp.example"))
        self.assertIn("quorate revoke person:dana", self.alice("revoke married", 1))
        self.alice("revoke person:dana && quorate revoke married")
        self.hire("frank")
        self.d.at_nodes("quorate-node dismiss DIR frank --yes")
        self.d.run("frank", "quorate defaults name=francis")
        self.d.join("francis", "frank")
        self.assertIn("quorate revoke person:francis", self.alice("revoke frank", 1))

    def test_one_node_can_not_hide_a_login(self):
        self.hire("dana")
        self.hire("erin")
        self.assertTrue(self.logs_in("00u2", "earlier@corp.example"))
        with self.d.stopped("charlie"):
            self.assertTrue(self.logs_in(*DANA) and self.logs_in("00u2", "erin@corp.example"))
        with self.d.stopped("alpha"), contextlib.closing(sqlite3.connect(self.d.folder / "alpha/node.db")) as database:
            database.executescript("DELETE FROM text WHERE rowid IN (SELECT rowid FROM text ORDER BY rowid DESC LIMIT 2)")
        self.assertIn("quorate revoke person:dana", self.alice("revoke login:00u1", 1))
        self.assertIn("quorate revoke login:00u2", self.alice("revoke erin", 1))

    def test_one_operator_can_not_put_a_card_in_her_place(self):
        self.assertTrue(self.logs_in("u77", "zoe@corp.example"))
        self.d.run("u77", "mkdir u77 && quorate join u77 -o u77.card && quorate-node admit alpha u77.card --group engineers --yes")
        self.alice("revoke u77")
        self.assertTrue(self.listed("login-cert.pub"))

    def test_she_can_not_hide_behind_an_administrators_address(self):
        self.assertTrue(self.logs_in("00u5", "alice@corp.example"))
        self.assertIn("--except alice", self.alice("revoke login:00u5", 2))
        self.alice("revoke login:00u5 --except alice && quorate ssh-cert")
        self.assertTrue(self.listed("login-cert.pub"))

    def test_an_administrator_is_also_spared_if_the_list_is_signed_before_the_search(self):
        self.assertTrue(self.logs_in("00u5", "alice@corp.example"))
        self.alice("audit pull && truncate -s 20M ~/.config/quorate/audit/padding")  # imitates long ledgers
        self.assertRegex(self.alice("revoke login:00u5", 2), "(?s)what you named was added to the list.*--except alice")
        self.assertEqual(self.entries() & {"alice", "login:00u5"}, {"login:00u5"})

    def test_an_administrator_is_also_spared_if_only_a_later_search_finds_her_name(self):
        self.assertTrue(self.logs_in("00u5", "zoe@corp.example"))
        revoke = Terminal(["quorate", "revoke", "login:00u5"], "revoke", answers=(), cwd=self.d.folder, env=self.d.environment("alice"))
        self.addCleanup(revoke.kill)
        revoke.wait_for("Type yes")
        self.assertTrue(self.logs_in("00u5", "alice@corp.example"))
        os.write(revoke.keyboard, b"yes\n")
        self.assertIn("--except alice", revoke.wait_for("(?s)Type yes.*(--except alice|Type yes)")[0])
        revoke.finish(2)
        self.assertEqual(self.entries() & {"alice", "login:00u5"}, {"login:00u5"})

    def test_one_operator_can_not_have_somebody_revoked_with_another(self):
        self.hire("bob")
        self.assertTrue(self.logs_in(*DANA))
        self.d.run("alpha", """sed -i '1i oidc = [{ issuer = "login", subject = "00u1" }]' alpha/people.d/bob.toml""")
        self.d.reload()
        self.assertIn("login:00u1", self.alice("revoke bob", 1))
        self.alice("revoke bob --except login:00u1")
        self.assertFalse(self.listed("login-cert.pub"))

    def test_a_subject_does_not_make_a_card_name_its_profile(self):
        self.d.join("dana")
        self.d.give_subject("dana", DANA[0])
        self.d.run("dana", "quorate ssh-cert")
        self.assertTrue(self.logs_in(*DANA))

    def test_with_long_ledgers_she_is_entered_before_they_are_read(self):
        self.hire("dana")
        self.assertTrue(self.logs_in(*DANA))
        self.d.run("alice", "quorate audit pull && truncate -s 1G ~/.config/quorate/audit/ballast")
        first, second, _ = self.at_terminal("quorate revoke dana").split("Type yes")
        self.assertNotIn("login:00u1", first)
        self.assertIn("login:00u1", second)
        self.assertEqual(len(self.listed("dana-cert.pub", "login-cert.pub")), 2)
        self.alice("revoke dnaa", 2)
        self.assertNotIn("dnaa", self.entries())


class Lists(Case):
    def test_a_new_node_gets_the_bundles_that_are_older_than_the_home(self):
        self.alice("trust renew")
        self.d.run("adam", "quorate trust renew")
        done = self.d.replace_node("adam", "charlie", "delta")
        self.assertEqual(done.returncode, 0, said(done))
        self.assertNotIn("publish version 1", done.stderr)

    def test_a_refused_revocation_is_not_carried_out_later(self):
        self.d.join("kim", rights="--group admins --role auditor")
        self.assertIn("administrator_needed", self.ends(1, "kim", "quorate revoke adam"))
        self.d.run("kim", "quorate revoke approver --key alice/.ssh/id_ed25519")
        self.assertEqual(self.entries(), {"approver"})

    def test_a_new_revocation_root_lists_what_the_old_one_did(self):
        self.hire("bob")
        self.alice("revoke bob-cert.pub")
        self.assertTrue(self.listed("bob-cert.pub"))
        self.assertEqual(self.d.install_krl("timer").returncode, 0)
        self.d.replace_list_root("alice")
        self.assertTrue(self.listed("bob-cert.pub", home="alice"))
        self.assertEqual(self.d.install_krl("alice").returncode, 0)

    def test_other_homes_follow_to_a_new_revocation_root(self):
        self.hire("bob")
        self.entries()
        self.d.replace_list_root("alice")
        self.d.retire("alice", "revocations")
        self.d.run("adam", "quorate revoke bob")
        self.assertTrue(self.listed("bob-cert.pub"))
        self.d.replace_list_root("alice")
        for home in ("timer", "adam"):
            self.assertTrue(self.listed("bob-cert.pub", home=home))

    def test_no_root_is_made_on_nodes_that_do_not_know_who_is_revoked(self):
        self.hire("carol")
        self.alice("revoke carol")
        self.d.add_outsiders("delta", "echo")
        self.assertIn("list trust", self.ends(3, "alice", JUMP))
        self.d.heed_lists()
        self.d.run("alice", JUMP)
        self.assertIn("revoked", self.ends(1, "carol", "quorate ssh-cert --root jump -O clear"))

    def test_a_serial_of_a_root_outside_the_bundle_reaches_the_krl(self):
        self.d.add_outsiders("delta", "echo")
        self.d.heed_lists()
        self.d.run("alice", f"{JUMP} && quorate ssh-cert --root jump -O clear -o jump-cert.pub && quorate revoke jump-cert.pub")
        self.assertTrue(self.listed("jump-cert.pub"))

    def test_a_renewal_fails_while_too_few_vouch_for_the_new_revocation_root(self):
        self.d.add_outsiders("delta", "echo")
        self.d.run("timer", self.d.renewal("timer"))
        self.d.replace_list_root("alice")
        self.d.kill("alpha")
        self.assertIn("too few nodes vouch", self.ends(3, "timer", self.d.renewal("timer")))

    def test_a_revocation_fails_while_too_few_vouch_for_a_root_that_signs(self):
        self.hire("carol")
        self.d.add_outsiders("delta", "echo")
        self.d.heed_lists()
        self.d.run("alice", JUMP)
        self.d.run("carol", "quorate ssh-cert --root jump -O clear")
        self.d.kill("echo")
        for line, code in (("status", 1), ("revoke carol", 3)):
            with self.subTest(line):
                self.assertIn("vouch for the root jump", self.ends(code, "adam", f"quorate {line}"))

    def test_a_renewal_fails_while_a_front_end_is_down(self):
        self.d.kill("front")
        self.ends(3, "timer", f"quorate revoke --renew --acme {self.d.acme_url} --to served")
        self.assertTrue((self.d.folder / "served/tls.crl").exists())

    def test_a_reshare_fails_if_a_new_member_lacks_the_list(self):
        self.alice("revoke approver")
        self.d.add_node("delta")
        done = self.d.with_consent("alice", "quorate root reshare ssh-users --replace charlie=delta.card --without-handover")
        self.assertEqual(done.returncode, 3, said(done))
        self.assertIn("list trust", done.stderr)

    def test_a_node_with_batches_is_not_downgraded(self):
        self.d.order(Key(), "web.pem")
        self.alice("revoke web.pem --batch")
        self.d.kill("alpha")
        self.assertIn("batch", self.ends(2, "alpha", "quorate-node database downgrade alpha"))

    def test_a_file_may_have_the_parents_of_the_root(self):
        self.d.order(Key(), "web.pem")
        self.d.run("web", "openssl x509 -in timer/trust/tls.pem -CA provider.pem -CAkey provider.key -out signed.pem"
                          " && cat provider.pem web.pem signed.pem >chain.pem")
        self.alice("revoke chain.pem")
        self.assertTrue(self.listed("web.pem"))


class Green(Case):
    def test_a_new_quorum_is_green_and_trying_signs_nothing(self):
        before = self.d.run("alice", "quorate audit pull >&2 && quorate audit export")
        for home in self.d.homes:
            self.ends(0, home, "quorate status && quorate doctor")
        self.assertEqual(self.d.run("alice", "quorate audit pull >&2 && quorate audit export"), before)

    def test_not_without_a_profile_for_the_krl(self):
        self.edit_policies('/^name = "krl"/,/^root/s/"revocations"/"elsewhere"/')
        self.is_red("approver", "KRL")

    def test_not_if_nobody_may_revoke(self):
        self.d.at_nodes("quorate-node dismiss DIR alice adam --group admins --yes")
        self.is_red("timer", "nobody can revoke")

    def test_not_if_the_administrators_are_revoked(self):
        self.d.join("kim", rights="--group admins --group engineers --role auditor")
        self.d.run("kim", "quorate revoke alice adam --admin-key alice/.ssh/id_ed25519")
        self.is_red("kim", "administrator")

    def test_not_for_somebody_who_may_revoke_and_can_read_no_ledger(self):
        self.d.join("kim", rights="--group admins")
        self.is_red("kim", "auditor")

    def test_not_if_the_only_approver_is_revoked(self):
        self.alice("revoke approver")
        self.is_red("alice", "approval")

    def test_not_in_a_home_whose_key_is_revoked(self):
        self.hire("bob")
        self.alice("revoke bob")
        self.is_red("bob", "revocation list")
        self.assertTrue(self.d.is_green("alice"))

    def test_not_if_new_nodes_take_no_orders(self):
        for old, new in (("charlie", "delta"), ("bravo", "echo")):
            self.assertEqual(self.d.replace_node("alice", old, new, validates=False).returncode, 0)
        self.is_red("alice", "[validation]")

    def test_a_restored_node_is_remembered_until_it_is_cleared(self):
        sign = "quorate ssh-cert --nodes alpha,bravo"
        with self.d.stopped("alpha"):
            self.d.run("alpha", "cp -a alpha copy")
        self.d.run("alice", f"{sign} && quorate status")
        with self.d.stopped("alpha"):
            self.d.run("alpha", "rm -r alpha && mv copy alpha")
        self.alice("status", 1)
        self.d.run("alice", f"{sign} && {sign}")
        self.is_red("alice", "quorate blame clear alpha")
        with self.d.stopped("bravo"):
            self.alice("revoke approver", 3)
        self.alice("blame clear alpha")
        self.assertNotIn("REWRITTEN", self.d.attempt("alice", "quorate status").stdout)

    def test_limits_refill_once_a_wrong_clock_is_corrected(self):
        self.edit_policies('s|"500/1d"|"1/1h"|')
        self.d.set_clocks(60 * DAY_S)
        self.alice("ssh-cert")
        self.assertIn("rate_limited", self.alice("ssh-cert", 1))
        self.d.set_clocks(0)
        self.alice("ssh-cert")


class Ledgers(Case):
    def test_a_disputed_certificate_fails_the_audit_until_it_is_revoked_or_over(self):
        self.d.run("alpha", """sed -i 's/"deploy"/&, "root"/' alpha/policy.toml && quorate-node reload alpha""")

        def dispute():
            self.alice("ssh-cert -n root --save root.request")
            for pair in ("alpha,bravo", "alpha,charlie"):
                self.alice(f"request sign root.request --nodes {pair} -o root-cert.pub", 1)
            self.verify(1)
        dispute()
        self.alice("revoke root.request && rm root.request")
        self.verify(0)
        dispute()
        self.d.set_clocks(DAY_S)
        self.verify(0)

    def test_a_node_that_lost_its_record_is_not_said_to_have_refused(self):
        self.d.join("bob")
        with self.d.stopped("alpha"):
            self.d.run("alpha", "cp -a alpha copy")
        self.d.run("bob", "quorate ssh-cert --nodes alpha,bravo")
        with self.d.stopped("alpha"):
            self.d.run("alpha", "rm -r alpha && mv copy alpha")
        self.d.set_clocks(600)
        self.assertIn("no record of it at alpha", self.verify(1))

    def test_the_ledger_of_a_node_that_left_still_counts(self):
        self.alice("ssh-cert --nodes bravo,charlie -o old-cert.pub")
        self.d.replace_node("alice", "charlie", "delta")
        self.d.switch_off("charlie")
        self.alice("audit trace old-cert.pub")
        self.assertNotIn("so far", self.verify(0))

    def test_no_erased_text_stays_in_any_file(self):
        self.assertTrue(self.logs_in("00uSECRET", "dana@corp.example"))
        self.alice("sign --life 1h $(echo x | tee SECRET.txt >&2; echo SECRET.txt)", 1)
        self.d.kill(*self.d.nodes)
        self.d.set_clocks(2 * DAY_S)
        for node in self.d.nodes:
            # SQLite leaves such copies in unused room when it rebalances pages.
            with contextlib.closing(sqlite3.connect(self.d.folder / node / "node.db")) as database:
                database.executescript("PRAGMA secure_delete=OFF; CREATE TABLE copy AS SELECT * FROM text; DROP TABLE copy")
            self.d.run(node, f"grep -r SECRET {node} && quorate-node ledger erase {node} --before $(date -u +%F)")
            self.ends(1, node, f"grep -r SECRET {node}")
            self.d.run(node, f"quorate-node ledger verify {node}")
            self.d.start(node)
        self.alice("ssh-cert")


@unittest.skipUnless(os.environ.get("QUORATE_SHARED"), "QUORATE_SHARED is not set")
class EarlierRelease(Case):
    def setUp(self):
        self.d = self.enterContext(Deployment(BIN))
        self.d.programs = dict.fromkeys(("alpha", "bravo", "charlie", "timer"), unpack_programs(self.d.folder, "76be2d4a"))
        self.d.deploy()

    def upgrade(self, *nodes):
        with self.d.stopped(*nodes):
            for node in nodes:
                del self.d.programs[node]

    def test_she_stays_out_or_the_nodes_to_upgrade_are_named(self):
        self.hire("dana")
        self.hire("erin")
        self.assertTrue(self.logs_in(*DANA))
        self.alice("revoke dana")
        self.d.at_nodes("quorate-node dismiss DIR dana --yes")
        self.assertFalse(self.logs_in(*DANA))
        self.assertEqual(len(self.listed("dana-cert.pub", "login-cert.pub")), 2)
        self.upgrade("alpha")
        self.assertEqual(re.findall(r"(\w+) .*must be upgraded", self.alice("revoke erin", 3)), ["bravo", "charlie"])
        self.upgrade("bravo")
        self.alice("revoke erin")
        self.assertFalse(self.logs_in("00u2", "erin@corp.example"))

    def test_its_timer_gets_no_krl_that_forgets(self):
        self.hire("bob")
        self.alice("revoke bob-cert.pub")
        self.upgrade("alpha", "bravo")
        self.d.replace_list_root("alice")
        self.d.run("timer", "quorate root list")
        self.assertIn("lacks", self.ends(1, "timer", self.d.renewal("timer")))
        self.is_red("alice", "quorate revoke --renew")
        self.alice("revoke --renew")
        self.assertTrue(self.listed("bob-cert.pub"))


class Misleading(Case):
    def test_a_second_proposal_replaces_only_a_published_one(self):
        for _ in range(2):
            self.alice("trust draft >trust.toml && quorate trust propose trust.toml")
        self.ends(2, "alice", "echo mine >trust.json && quorate trust propose trust.toml")

    def test_a_request_that_was_approved_by_file_waits_nowhere(self):
        self.alice("sign provider.pem --save file.request")
        self.alice("request sign file.request", 1)
        self.d.run("approver", "quorate approve file.request --yes")
        self.alice("request sign file.request")
        for pair in ("alpha,bravo", "bravo,charlie"):
            self.assertNotRegex(self.alice(f"request list --nodes {pair} --json"), '"state": ?"waiting"')

    def test_an_operator_of_node_toml_is_known(self):
        key = self.d.run("alpha", "ssh-keygen -q -t ed25519 -N '' -f olga && cat olga.pub").strip()
        self.d.append("alpha", "alpha/node.toml", f'[[person]]\nname = "olga"\nkeys = ["{key}"]\nroles = ["operator"]')
        self.d.reload()
        self.alice("revoke olga ops-bravo")
        self.assertLessEqual({"olga", "ops-bravo"}, self.entries())

    def test_the_page_says_that_policies_differ(self):
        page = "quorate status --page page.html >/dev/null; cat page.html; rm page.html"
        self.assertIn("All is well", self.d.run("alice", page))
        self.d.run("alpha", "quorate-node admit alpha approver --group engineers --yes")
        self.assertIn("policies of the nodes", self.d.run("alice", page))

    def test_a_refusal_says_how_far_the_clocks_are_apart(self):
        for seconds, words in ((3 * DAY_S + 900, "3 days ahead"), (-3 * DAY_S - 900, "3 days old")):
            self.assertIn(words, self.ends(1, "alice", f"echo {seconds} >own; QUORATE_TEST_CLOCK=own quorate ssh-cert"))

    def test_a_card_serves_an_account_with_a_dot_or_an_underscore(self):
        for name in ("dana.lee", "d_lee"):
            self.hire(name)
            self.assertRegex(self.d.run(name, f"quorate doctor && ssh-keygen -L -f {name}-cert.pub"), rf"Principals: \s+{name}\n")
            self.d.add_node(f"adopts-{len(name)}")
            self.alice(f"revoke {name}")
            self.assertTrue(self.listed(f"{name}-cert.pub"))
            self.d.at_nodes(f"quorate-node dismiss DIR {name} --yes")
        self.ends(2, "web", "quorate join web.lab --server")

    def test_a_roster_and_an_export_survive_a_mail_and_a_chat(self):
        roster, export = self.d.run("alice", "quorate roster show"), self.d.run("alpha", "quorate-node export alpha")
        forms = (lambda text: f"```toml\n{text}```\n", lambda text: f"Hello,\n\nhere:\n{text}\nthanks\n-- \nAlice\n".replace("\n", "\r\n"),
                 lambda text: "Alice wrote:\n" + re.sub("(?m)^", "> ", text) + "\n\nThanks\n")
        for number, form in enumerate(forms):
            (self.d.folder / "roster").write_text(form(roster))
            (self.d.folder / "export").write_text(form(export))
            self.assertEqual(self.d.run(f"new{number}", "quorate roster add --whole roster >&2 && quorate roster show"), roster)
            self.d.create_node(f"node{number}", "--adopt export --yes")
            self.d.run("alpha", f"cmp alpha/policy.toml node{number}/policy.toml")
        (self.d.folder / "roster").write_text(forms[0](roster + "retired true\n"))
        self.assertIn("not TOML", self.ends(2, "new", "quorate roster add --whole roster"))


class Integrations(unittest.TestCase):
    def test_a_shared_policy_allows_them_and_servers_still_enroll(self):
        life = SharingLife(self.enterContext(SharingDeployment(BIN)).deploy(), self.fail)
        for kind in ("share", "certify_issuing_ca", "sign_image", "enroll_server"):
            life.take(kind, kind)
        life.d.create_successor("alice", life.d.tls_roots)
        for kind in ("enroll_server", "operators_revoke", "look_back"):
            life.take(kind, kind)
        life.deliver_lists("timer")
        self.assertEqual([life.d.is_listed(one.name, "timer") for one in life.model.certificates], [True])


class Dev(unittest.TestCase):
    def test_dev_up_finds_a_node_that_was_moved(self):
        d = self.enterContext(Deployment(BIN))
        self.addCleanup(d.attempt, "dev", "quorate dev down --dir q")
        address = f"127.0.0.1:{reserve_port()}"
        d.run("dev", "quorate dev up --dir q && quorate dev down --dir q")
        d.run("dev", f"quorate-node move q/nodes/bravo --address {address} --listen {address}")
        d.run("dev", "quorate dev up --dir q && quorate sign --home q/client --root files --nodes alpha,bravo q/client/roster.toml")

    def test_dev_up_brings_a_gateway_of_two_quorums_back(self):
        d = self.enterContext(Deployment(BIN))
        self.addCleanup(d.attempt, "dev", "quorate dev down --dir q")
        for _ in range(2):
            site = re.search(r"A gateway at (\S+)", d.run("dev", "quorate dev up --gateway --dir q"))[1]
            visit = f'curl -sS -H "Authorization: Bearer $(quorate access {site} --home q/ann)" {site}/quorate/whoami'
            self.assertIn("by dev and partner", d.run("dev", visit))
            self.assertIn("rule_unmet", d.attempt("dev", f"quorate access {site} --home q/client").stderr)
            d.run("dev", "quorate dev down --dir q")
            self.assertEqual(d.attempt("dev", visit).returncode, 7)  # nothing listens


unittest.main(verbosity=2)
