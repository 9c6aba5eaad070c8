"""A command that has done only a part of its job does not end with 0. Takes the folder of the programs.

Four nodes, of which any two sign: so a root can sign while half of its members miss the result.
"""

import json
import re
import sys
import unittest

from certificate_authority import allow_servers, make_old_ca
from local_quorum import Quorum
from ports import reserve_port

PROGRAMS = sys.argv.pop(1)
MEMBERS = "--threshold 2 --members alpha,bravo,charlie,delta"
REVOKE = "quorate revoke --no-ledgers"


def setUpModule():
    global q
    q = unittest.enterModuleContext(Quorum(PROGRAMS))
    q.make(4)
    allow_servers(q, "web")
    q.start(*q.names())
    q.create_ca("web", "ed25519")
    q.run("quorate trust draft >trust.toml && quorate trust propose trust.toml && quorate revoke --renew --to served")
    q.run("ssh-keygen -q -t ed25519 -N '' -C stranger -f stranger")


def public_key(file):
    return " ".join((q.folder / file).read_text().split()[:2])


class Case(unittest.TestCase):
    def setUp(self):
        q.start(*set(q.names()) - set(q.running))

    def fails(self, line, exit, words):
        self.assertIn(words, q.run(line, exit).stderr)

    def restart_with(self, node, change):
        """With a changed node.toml, until the test ends."""
        before = (q.node(node) / "node.toml").read_text()
        q.kill(node)
        q.edit("node.toml", change, [node])
        q.start(node)
        self.addCleanup(q.edit, "node.toml", lambda _: before, [node])
        self.addCleanup(lambda: q.kill(*{node} & set(q.running)))

    def give_another_administrator(self, node):
        self.restart_with(node, lambda text: text.replace(public_key("q/client/admin.pub"), public_key("stranger.pub")))


class Certifying(Case):
    def test_a_member_that_is_away_fails_it_and_the_certificate_is_published(self):
        q.kill("delta")
        said = q.json("root certify web -V +11y", 3)
        self.assertEqual(said["error"]["code"], "shares_not_signed")
        self.assertEqual([node["name"] for node in said["shares_not_signed"]], ["delta"])
        q.run(f"quorate root show web --format x509 | openssl x509 -noout -checkend {3900 * 86400}")
        q.start("delta")
        self.assertIn("4 of 4 shares", q.run("quorate root certify web").stdout)

    def test_a_member_that_refuses_fails_it(self):
        self.give_another_administrator("delta")
        self.assertEqual([node["name"] for node in q.json("root certify web", 1)["error"]["nodes"]], ["delta"])

    def test_an_import_keeps_the_key_until_every_share_has_signed(self):
        make_old_ca(q, "ca", "ed25519")
        command = f"quorate root import old --purpose x509-ca {MEMBERS} --certificate ca/ca.pem --old-crl none --from ca/ca.key"
        q.run(f"{command} --keep-key")
        self.give_another_administrator("delta")
        self.fails(f"{command} --destroy-key", 1, "not every share")
        q.run("openssl pkey -in ca/ca.key -noout")

    def test_a_revocation_that_a_threshold_of_members_lacks_fails(self):
        q.run(f"quorate root create archive --purpose apt {MEMBERS} && quorate root certify archive Archive")
        q.kill("charlie", "delta")
        self.fails("quorate root certify archive --revoke compromised --yes", 3, "2 of the 3")
        q.start("charlie")
        q.run("quorate root certify archive --revoke compromised --yes")


class Krl(Case):
    def test_a_mistyped_age_is_no_verdict_on_the_file(self):
        q.run("quorate krl make --to krl && quorate krl show krl/revocation.krl --max-age 1d")
        done = q.run("quorate krl show krl/revocation.krl --max-age soon", 2)
        self.assertIn("--max-age", done.stderr)
        self.assertNotIn("OVERDUE", done.stdout)

    def test_the_timer_does_not_call_its_krl_the_newest_without_the_nodes(self):
        q.run("quorate krl make")
        q.kill("charlie", "delta")
        self.assertFalse(q.json("krl make --renew")["renewed"])
        q.kill("bravo")
        self.fails("quorate krl make --renew --to unsure", 3, "1 of the 2")
        q.run("ssh-keygen -Q -l -f unsure/revocation.krl")


class Trust(Case):
    def reader_and_folder(self, name):
        """A home that is one list behind the folder."""
        q.run(f"quorate revoke --renew --to {name}-old && cp -r q/client {name}-home && {REVOKE} person:{name} --to {name}")
        return f"quorate trust update --home {name}-home --from {name}"

    def test_an_update_needs_a_threshold_of_answers(self):
        q.kill("charlie", "delta")
        q.run("quorate trust update")
        q.kill("bravo")
        self.assertEqual([node["name"] for node in q.json("trust update --to copy", 3)["error"]["nodes"]],
                         ["bravo", "charlie", "delta"])
        q.run("quorate trust verify copy/revocation.json")

    def test_an_update_from_a_folder_that_is_not_there_fails(self):
        self.fails("quorate trust update --from nowhere", 2, "neither a trust bundle")

    def test_an_update_fails_where_the_list_does_not_count(self):
        update = self.reader_and_folder("forged")
        file = q.folder / "forged/revocation.json"
        older = json.loads((q.folder / "forged-old/revocation.json").read_text())
        file.write_text(json.dumps(json.loads(file.read_text()) | {"signatures": older["signatures"]}))
        self.fails(update, 1, "the revocation list in forged is not valid")

    def test_an_update_fails_where_the_next_bundle_does_not_count_and_takes_the_list(self):
        update = self.reader_and_folder("bundled")
        older = json.loads((q.folder / "bundled/bundle.json").read_text())
        q.run("quorate trust draft >next.toml && quorate trust propose next.toml")
        forged = json.loads((q.folder / "next.json").read_text()) | {"signatures": older["signatures"]}
        (q.folder / "bundled/bundle.json").write_text(json.dumps(forged))
        self.fails(f"{update} --to bundled-copy", 1, "a trust bundle in bundled is not valid")
        q.run("cmp bundled/revocation.json bundled-copy/revocation.json")

    def test_an_update_fails_where_the_crl_is_behind_the_list(self):
        update = self.reader_and_folder("behind")
        q.run("mv behind/web.crl newest.crl && cp behind-old/web.crl behind-old/web.crl.der behind/")
        self.fails(update, 1, "web has no CRL of the newest list")
        q.run(f"mv newest.crl behind/web.crl && {update}")

    def test_a_bundle_that_no_node_has_taken_is_not_published(self):
        (q.folder / "own.toml").write_text(f"""update = "stranger"
            revocation = {{ root = "lists", list = "revoked" }}
            root = [{{ name = "lists", operator = "a", type = "ed25519", key = "{q.json('root show revocations')['root_id']}" }},
                    {{ name = "stranger", operator = "b", type = "ssh", key = "{public_key('stranger.pub')}" }}]
            """)
        q.run("mkdir own && cp q/client/roster.toml q/client/identity.key own")
        self.fails("quorate trust propose own.toml --key stranger --home own", 3, "too few nodes accepted it: 0")
        self.assertEqual(q.json("trust show --home own")["version"], 1)


class Others(Case):
    def test_a_node_that_was_named_and_is_away_has_not_accepted_or_rejected(self):
        q.create("moved", 2, "alpha,bravo")
        self.give_another_administrator("delta")
        self.restart_with("delta", lambda text: text.replace('["administrator", "operator"]', '["operator"]') + f"""
            [[person]]
            name = "second"
            keys = ["{public_key('q/client/admin.pub')}"]
            roles = ["administrator"]
            """)
        for _ in range(30):  # a slow machine may not have got as far as delta
            said = q.run("quorate root reshare moved --threshold 2 --members alpha,bravo,delta --timeout 1", None)
            if said.returncode != 3:
                break
        ceremony = re.search(r"root accept (\w+) --nodes delta", said.stderr)[1]
        q.kill("charlie")
        for command in ("accept --yes", "reject"):
            self.fails(f"quorate root {command} {ceremony} --nodes charlie,delta --key stranger", 3, "without charlie")
        q.run(f"quorate root accept {ceremony} --nodes delta --key stranger --yes")
        self.fails(f"quorate root accept {ceremony} --save word", 1, "nothing was saved")

    def test_silent_nodes_do_not_mean_that_there_is_no_root(self):
        q.run("mkdir fresh && cp q/client/roster.toml q/client/identity.key fresh")
        q.kill(*q.names())
        self.fails("quorate root list --home fresh", 3, "no node answers")
        known = q.run("quorate root list")
        self.assertIn("ssh-users", known.stdout)
        self.assertIn("no node answers", known.stderr)

    def test_a_key_that_was_named_to_vouch_has_to(self):
        attest = "quorate attest --policy q/client/gateway-policy.toml"
        q.run(f"{attest} --aud https://gateway.dev --res wiki/home --act read --save wish.json")
        self.fails(f"{attest} --from wish.json --save more.json --vouch stranger", 2, "has not vouched")
        for _ in range(2):
            q.run(f"{attest} --from wish.json --save wish.json --force --vouch q/client/approver")

    def test_policies_differ_where_their_pinned_keys_do(self):
        for name in ("one", "same", "other"):
            (q.folder / name).mkdir()
            (q.folder / name / "keys.json").write_text(json.dumps({"keys": [{"kid": name == "other"}]}))
            (q.folder / name / "policy.toml").write_text((q.node("alpha") / "policy.toml").read_text() + """
                [[issuer]]
                name = "pinned"
                issuer = "https://id.example.com"
                keys_file = "keys.json"
                audience = "quorate"
                algorithms = ["ES256"]
                """)
        q.run("quorate-node policy diff one/policy.toml same/policy.toml")
        self.assertIn("pinned keys", q.run("quorate-node policy diff one/policy.toml other/policy.toml", 1).stdout)

    def test_a_result_that_cannot_be_written_is_a_failure(self):
        (q.folder / "gateway.toml").write_text(f"""
            name = "https://gateway.dev"
            socket = "socket"
            policy = "q/client/gateway-policy.toml"
            memory = "gateway.db"
            trust = {{ first = "{q.json('trust show')['sha256']}", folder = "q/client/trust" }}
            route = [{{ path = "/*", resource = "wiki/home", action = "read" }}]
            """)
        for line in ("quorate --help", "quorate-node --version", "quorate-gateway --man-page 2026-01-31",
                     "quorate-gateway check gateway.toml", "quorate-node policy check q/nodes/alpha --json",
                     "quorate-node accept q/nodes/alpha",
                     "quorate-node init new --name new --quorum dev --operator ops --listen 127.0.0.1:7201 --custody file"):
            with self.subTest(line):
                self.fails(f"{line} >/dev/full", 2, "can't write the result")


class SettingUpAcme(unittest.TestCase):
    def test_a_root_that_too_few_nodes_confirm_is_not_reported_as_missing(self):
        shared = self.enterContext(Quorum(PROGRAMS))
        self.addCleanup(shared.run, "kill -9 $(cat nodes/?/pid)", None)
        hosts = ",".join(f"{name}=127.0.0.1:{reserve_port()}" for name in "abc")
        shared.run(f"""set -e
            HOME=$PWD quorate setup quorum corp --as olga --domain corp.example --dir nodes --custody file --yes \
                --node a,b,c --hosts {hosts}
            quorate root create web --purpose x509-ca --algorithm ed25519 --threshold 2 --members a,b --subject CN=web --scope corp.example
            quorate-acme init front --url https://acme.corp.example --root web --roster q/client/roster.toml --tls none
            rm q/client/roots/web.*
            kill -9 $(cat nodes/b/pid)""")
        command = "setup acme front/card --url https://acme.corp.example --yes --root"
        self.assertIn("too few nodes vouch for the root web", shared.json(f"{command} web", 3)["error"]["message"])
        self.assertIn("quorate setup tls", shared.json(f"{command} absent", 2)["error"]["next"])


unittest.main()
