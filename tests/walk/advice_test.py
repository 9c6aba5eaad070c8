"""After a slip, each program must name its cause, and advise what mends it.

    advice_test.py BIN [what unittest takes]
"""

import concurrent.futures
import contextlib
import json
import pathlib
import re
import select
import shlex
import shutil
import signal
import socket
import sys
import tomllib
import unittest

sys.path += [str(pathlib.Path(__file__).parents[1] / folder) for folder in ("acme", "lifecycle", "replicas", "guides", "bench")]

from case import DANA, Case  # noqa: E402
from namespace import wait_for  # noqa: E402
from ports import reserve_port  # noqa: E402
from replicated_quorum import with_key  # noqa: E402

INIT = "quorate-node init new --name new --quorum acme --operator olga --listen 127.0.0.1:1 --custody pkcs11 --usual-profiles corp.exmaple"


class Operators(Case):
    def test_nobody_is_advised_to_admit_a_revoked_leaver(self):
        self.hire("bob")
        self.alice("revoke bob")
        for node in ("alpha", "bravo"):
            self.assertNotIn("stay valid", self.d.run(node, f"quorate-node dismiss {node} bob"))
        advice = self.alice("doctor", 1)
        self.assertIn("quorate-node dismiss /var/lib/quorate/charlie bob", advice)
        self.assertNotIn("admit", advice)
        self.assertRegex(self.ends(1, "bob", "quorate doctor"), "^PROBLEM +you or your key are revoked")
        again = self.d.run("alpha", "quorate-node admit alpha bob.card --group engineers --yes")
        self.assertIn("the name bob is revoked", again)
        self.assertNotIn("could ask", again)

    def test_slips_in_setting_up_are_named(self):
        self.assertIn("card of a timer", self.ends(2, "new", f"{INIT} --admin timer.card --timer alice.card"))
        self.assertIn("corp.exmaple", self.d.run("new", INIT))
        self.assertIn("holds a node", self.ends(2, "new", INIT))
        self.assertIn("/var/lib/quorate/delta", self.ends(2, "new", "quorate-node people delta"))
        self.d.run("alice", "sed -i s/ops-bravo/ops-alpha/ ~/.config/quorate/roster.toml")
        self.assertRegex(self.alice("doctor"), "alpha and bravo have the same operator.*\n.*SoftHSM")
        self.d.run("alpha", "sed -i s/corp.example/corp.exmaple/ alpha/policy.toml && quorate-node reload alpha")
        self.assertIn("policies differ", self.alice("setup roots --domain corp.example --without tls"))
        self.assertIn("no root ssh-user; did you mean `ssh-users`?",
                      self.d.run("alpha", """sed -i 's/"ssh-users"/"ssh-user"/' alpha/policy.toml && quorate-node check alpha"""))
        for file, section, other in (("alpha/policy.toml", "client", "node.toml"), ("bravo/node.toml", "profile", "policy.toml")):
            self.assertIn(f"belongs in {other}", self.ends(2, "alpha", f"echo [[{section}]] >>{file}; quorate-node check {file[:5]}"))

    def test_what_acme_init_prints_draws_no_warning_and_covers_revocation(self):
        line = "quorate-acme init {} --url https://acme.corp.example --roster acme-public/roster.toml --root tls"
        self.assertIn('adds = "x509"', self.d.run("front", line.format("one")))
        self.d.append("alpha", "alpha/policy.toml", json.loads(self.d.run("front", line.format("two --json")))["policy_front"])
        self.assertNotIn("acme-front", self.d.run("alpha", "quorate-node check alpha"))

    def test_replacing_a_node_is_one_change_however_roots_number_their_members(self):
        self.alice("root create jump --purpose ssh-user-ca --threshold 2 --members charlie,bravo,alpha")
        dealt = self.d.with_consent("alice", "quorate root deal rsa --purpose x509-ca --algorithm rsa-2048 --threshold 2"
                                             " --members alpha,bravo,charlie --subject CN=rsa --scope corp.example")
        self.assertEqual(dealt.returncode, 0, dealt.stderr)
        self.d.add_node("delta")
        self.alice("root reshare --all --replace bravo=delta.card", 1)
        self.assertIn("8 ceremonies make the same change", self.ends(2, "alpha", "quorate-node accept alpha --all --key alpha.operator"))


def relay(client, port, max_flights=None):
    """Until one side closes, or the client has more to send after the node's response to `max_flights` flights."""
    with socket.create_connection(("127.0.0.1", port)) as node:
        flights = 0
        while readable := select.select([client, node], [], [], 60)[0]:
            source = readable[0]
            flights += source is client
            if (max_flights and flights > max_flights) or not (data := source.recv(65536)):
                return
            (node if source is client else client).sendall(data)


class People(Case):
    def test_a_node_that_rejects_the_client_does_not_count_while_it_reconnects(self):
        self.admit_bob_unevenly()
        self.d.attempt("bob", "quorate status")
        roster = self.d.folder / "bob/.config/quorate/roster.toml"
        [address] = [node["address"] for node in tomllib.loads(roster.read_text())["node"] if node["name"] == "charlie"]
        proxy = socket.create_server(("127.0.0.1", 0))
        proxy.settimeout(60)
        roster.write_text(roster.read_text().replace(address, f"127.0.0.1:{proxy.getsockname()[1]}"))
        # bravo answers only when bob has finished his part of a second handshake with charlie.
        self.d.running["bravo"].send_signal(signal.SIGSTOP)
        with concurrent.futures.ThreadPoolExecutor() as beside, proxy, contextlib.ExitStack() as connections:
            command = beside.submit(self.ends, 3, "bob", "quorate ssh-cert --timeout 120")
            for max_flights in (None, 1):
                with contextlib.suppress(ConnectionError):
                    relay(connections.enter_context(proxy.accept()[0]), int(address.split(":")[1]), max_flights)
            self.d.running["bravo"].send_signal(signal.SIGCONT)
            concurrent.futures.wait([command], 2)  # it passes however early the connection closes
        self.assertNotIn("approved", command.result())

    def admit_bob_unevenly(self):
        """alpha would approve, bravo would refuse, and charlie rejects his client."""
        self.d.run("bob", "mkdir bob; quorate join bob --roster acme-public/roster.toml -o bob.card")
        self.d.run("alpha", "quorate-node admit alpha bob.card --group engineers --yes && quorate-node admit bravo bob.card --yes")
        self.d.run("charlie", "rm charlie/policy.d/login.toml && quorate-node reload charlie")

    def test_a_request_that_too_few_would_approve_leaves_no_approval(self):
        self.admit_bob_unevenly()
        refusal = self.ends(3, "bob", "quorate ssh-cert --timeout 120")
        self.assertIn("charlie  is up, but lacks your card", refusal)
        self.assertNotIn("do not match", refusal)
        self.hire("carol")
        with self.d.stopped("alpha"):
            self.alice("revoke carol")
        self.assertIn("revoked", self.ends(1, "carol", "quorate ssh-cert --nodes alpha,bravo --timeout 120"))
        self.d.set_clocks(600)
        self.verify(0)

    def test_one_command_settles_what_too_few_approved(self):
        self.hire("bob")
        self.d.run("alpha", """sed -i 's/"deploy"/&, "root"/' alpha/policy.toml && quorate-node reload alpha""")

        def approvals_at_alpha():
            report = self.d.attempt("alice", "quorate audit pull && quorate audit verify").stdout
            return int(re.search(r"^alpha: \d+ records \((\d+) approved", report, re.MULTILINE)[1])

        before = approvals_at_alpha()
        for pair in ("alpha,bravo", "alpha,charlie"):
            self.ends(1, "bob", f"quorate ssh-cert -n root --nodes {pair}")
        # The command ends at the other node's refusal, and set_clocks() kills alpha, which may not have stored its approval yet.
        wait_for("alpha to store both approvals", lambda: approvals_at_alpha() == before + 2)
        self.d.set_clocks(600)
        report = self.verify(1)
        self.assertIn("2 requests are unsettled", report)
        self.assertNotRegex(report, "FOUND|without recording|wrong")
        self.assertIn("2 revoked", self.alice("audit settle"))
        self.d.run("adam", "quorate revoke --list && quorate audit pull && quorate audit verify")
        self.assertFalse(self.listed("bob-cert.pub"))

    def test_settling_is_not_done_while_a_ledger_is_unread(self):
        self.alice("audit pull --nodes alpha,bravo")
        self.assertIn("charlie", self.alice("audit settle", 3))
        self.alice("audit pull && quorate audit settle")
        self.d.run("alice", "printf damage | dd of=$HOME/.config/quorate/audit/bravo.leaves bs=1 seek=300 conv=notrunc")
        self.assertIn("bravo", self.alice("audit settle", 3))

    def test_settling_counts_the_requests_that_wait_for_a_pull(self):
        self.alice("audit pull && quorate ssh-cert --nodes alpha,bravo && quorate audit pull --nodes alpha")
        self.assertEqual(json.loads(self.d.run("alice", "quorate audit settle --json"))["undecided"], 1)

    def test_an_old_roster_is_followed_or_called_old(self):
        for name in ("bob", "carol"):
            self.d.join(name)
            self.d.run(name, "rm -rf ~/.config/quorate/roots")
        self.d.add_node("delta")
        self.d.with_consent("alice", "quorate roster add delta.card; quorate root reshare ssh-users --members bravo,delta --threshold 2")
        self.assertIn("bravo, delta", self.d.run("bob", "quorate ssh-cert"))
        self.assertTrue(self.logs_in(*DANA))
        self.d.kill("alpha", "charlie")
        for said in (self.ends(3, "carol", "quorate ssh-cert"), self.ends(3, "carol", "quorate ssh-cert --root ssh-users"),
                     self.ends(1, "carol", "quorate doctor"), self.d.log_in(*DANA, "login-cert.pub").stderr):
            self.assertRegex(said, "(?s)roster seems out of date.*quorate roster show")

    def test_a_file_name_stays_text_and_missing_approvers_are_explained(self):
        name = "rel\x1b]0;x\a\nFORGED\u202e\u009b.tar"
        (self.d.folder / name).write_text("x")
        shown = self.alice(f"sign {shlex.quote(name)}", 1)
        request = re.search(r"quorate approve (\w+)", shown)[1]
        shown += self.d.run("approver", f"quorate approve {request} --yes") + self.alice(f"request sign {request}")
        shown += self.alice(f"sign {shlex.quote(name)}", 2) + self.alice(f"sign {shlex.quote(name + 'x')} --json", 2)
        self.assertIn(r"rel\x1b]0;x\x07\x0aFORGED", shown)
        self.assertNotRegex(shown, "\x1b|\nFORGED|\u202e|\u009b")
        self.d.at_nodes("quorate-node dismiss DIR approver")
        self.assertIn("quorate-node admit DIR NAME.card --group approvers", self.alice("sign provider.pem", 1))

    def test_the_ssh_command_of_a_login_gets_in_with_a_key_that_is_only_in_an_agent(self):
        self.d.run("web", "ssh-keygen -q -t ed25519 -N '' -f host && ssh-keygen -q -t ed25519 -N '' -f key && mv key hidden")
        printed = self.d.run("dana", "mkdir dana; WHO='sub=00u1&email=dana@corp.example' BROWSER=./browser quorate login --key key.pub"
                                     f" --roster acme-public/roster.toml --ca-file provider.pem --port {self.d.login_port} --user dana")
        (self.d.folder / "principals").write_text("dana\n")
        (self.d.folder / "sshd_config").write_text("".join(f"{key} {self.d.folder / file}\n" for key, file in (
            ("HostKey", "host"), ("TrustedUserCAKeys", "acme-public/ssh_user_ca.pub"), ("AuthorizedPrincipalsFile", "principals"))))
        ssh = re.search("ssh (.*) dana@SERVER", printed)[1]
        self.d.run("dana", f"""mkdir -p /run/sshd; ssh-agent sh -c 'ssh-add hidden && ssh {ssh} -F none -o BatchMode=yes"""
                           """ -o UserKnownHostsFile=known -o StrictHostKeyChecking=no"""
                           """ -o ProxyCommand="env -u LD_PRELOAD /usr/sbin/sshd -i -f sshd_config -o StrictModes=no" server true'""")


class Replicas(Case):
    def test_a_replica_warns_of_a_name_that_was_revoked_through_another(self):
        self.d.join("bob")
        self.d.move_to_postgres("alpha")
        file = self.d.folder / "alpha/node.toml"
        address = tomllib.loads(file.read_text())["listen"]
        with self.d.stopped("alpha"):
            settings = with_key(file.read_text(), "address", address)
            file.write_text(settings)
            shutil.copytree(file.parent, self.d.folder / "twin", ignore=shutil.ignore_patterns("node.db*", "replica*", "pid", "known.json"))
        settings = with_key(with_key(settings, "replica", "two"), "listen", f"127.0.0.1:{reserve_port()}")
        (self.d.folder / "twin/node.toml").write_text(settings)
        self.d.start("twin")
        wait_for("the replica to serve", (self.d.folder / "twin/known.json").exists)
        self.alice("revoke bob")
        wait_for("the warning", lambda: "bob is revoked" in self.d.run("twin", "quorate-node people twin bob"))


if __name__ == "__main__":
    unittest.main()
