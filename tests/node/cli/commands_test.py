"""The operator's commands of quorate-node, on real nodes. Takes the folder of the programs."""

import base64
import json
import os
import pwd
import struct
import subprocess
import sys
import tomllib
import unittest
import unittest.mock

from local_quorum import Quorum
from ports import reserve_port

PROGRAMS = sys.argv.pop(1)
LOGIN = "--client-id quorate --claim groups=eng --email-domain corp.example"
USUAL = "--usual-profiles corp.example --admin alice.card"


def free_address():
    return f"127.0.0.1:{reserve_port()}"


class Nodes(unittest.TestCase):
    """alice is the admin, and has the usual home."""

    def setUp(self):
        self.q = self.enterContext(Quorum(PROGRAMS))
        (self.q.folder / "q/nodes").mkdir(parents=True)
        self.join("alice", "q/client", "--admin")

    def join(self, name, home=None, options=""):
        self.q.run(f"ssh-keygen -q -t ed25519 -N '' -f {name} && "
                   f"QUORATE_HOME=$PWD/{home or name + '-home'} quorate join {name} --key {name} {options} -o {name}.card")

    def init(self, name, options=USUAL, exit=0):
        self.q.run(f"test -f {name}-op || ssh-keygen -q -t ed25519 -N '' -f {name}-op")
        return self.q.run(f"quorate-node init q/nodes/{name} --name {name} --quorum acme --operator {name}-op --operator-key {name}-op.pub "
                          f"--listen {free_address()} --custody file --card {name}.card {options}", exit)

    def at(self, name, command, rest="", exit=0):
        return self.q.run(f"quorate-node {command} q/nodes/{name} {rest}", exit)

    def people(self, name):
        return {one["name"]: one for one in json.loads(self.at(name, "people", "--json").stdout)["people"]}

    def state(self, name):
        return json.loads(self.at(name, "check", "--json").stdout)["state"]


class OneNode(Nodes):
    def setUp(self):
        super().setUp()
        self.init("alpha")
        self.alpha = self.q.node("alpha")

    def test_admit_shows_the_rights_and_writes_nothing_without_a_yes(self):
        self.join("bob")
        self.q.start("alpha")
        for options, exit in (("", 2), ("--dry-run", 0)):
            self.assertRegex(self.at("alpha", "admit", f"bob.card --group engineers {options}", exit).stdout, "ssh-users.*principals bob")
            self.assertNotIn("bob", self.people("alpha"))
        self.assertIn("In force at alpha", self.at("alpha", "admit", "bob.card --group engineers --yes").stdout)
        self.assertEqual(self.people("alpha")["bob"]["groups"], ["engineers"])
        self.assertEqual(self.state("alpha"), "in-force")

    def test_a_card_with_the_key_of_another_changes_nothing(self):
        self.q.run("QUORATE_HOME=$PWD/eve-home quorate join eve --key alice -o eve.card")
        self.assertIn("nothing was changed", self.at("alpha", "admit", "eve.card --yes", 2).stderr)
        self.assertFalse((self.alpha / "people.d/eve.toml").exists())

    def test_a_card_with_the_nodes_own_key_changes_nothing(self):
        identity = json.loads(self.init("bravo", "--json").stdout)["identity"]
        begin, end = "-----BEGIN QUORATE CARD-----\n", "\n-----END QUORATE CARD-----\n"
        body = base64.b64decode((self.q.folder / "alice.card").read_text().split(begin)[1].split(end)[0])
        body = body.replace(bytes.fromhex(self.people("alpha")["alice"]["clients"][0]), bytes.fromhex(identity))
        (self.q.folder / "odd.card").write_text(begin + base64.encodebytes(body).decode().strip() + end)
        self.assertIn("this node's own key", self.at("bravo", "admit", "odd.card --yes", 2).stderr)
        self.assertNotIn("alice", self.people("bravo"))

    def test_init_prints_nothing_but_json_if_asked_for_it(self):
        made = self.q.run(f"quorate-node init q/nodes/bravo --name bravo --quorum acme --operator bob --listen {free_address()} "
                          "--custody file --card - --json")
        self.assertIn("-----BEGIN", json.loads(made.stdout)["card"])

    def test_a_passphrase_is_stretched_unless_init_drew_it(self):
        def memory_kib_and_passes(name):
            return struct.unpack_from(">II", (self.q.node(name) / "custody.header").read_bytes(), 4)

        self.q.run("umask 077 && echo 'correct horse' >own")
        self.init("bravo", f"{USUAL} --pin-file {self.q.folder}/own")
        self.assertEqual(memory_kib_and_passes("bravo"), (256 * 1024, 3))
        self.assertEqual(memory_kib_and_passes("alpha"), (8, 1))
        self.assertEqual(len(base64.urlsafe_b64decode((self.alpha / "passphrase").read_text())) * 8, 192)
        self.q.start("alpha", "bravo")

    def test_dismiss_tells_a_second_run_from_a_mistyped_name(self):
        self.join("bob")
        self.at("alpha", "admit", "bob.card --group engineers --yes")
        self.q.start("alpha")
        self.assertIn("knows nobody called bbo", self.at("alpha", "dismiss", "bbo bob", 1).stderr)
        self.assertNotIn("bob", self.people("alpha"))
        self.assertEqual(self.state("alpha"), "in-force")
        self.assertIn("dismissed before", self.at("alpha", "dismiss", "bob").stdout)

    def test_a_node_that_waits_for_its_keys_is_said_to_read_the_files_later(self):
        self.join("bob")
        (self.alpha / "passphrase").rename(self.alpha / "elsewhere")
        node = subprocess.Popen([self.q.programs / "quorate-node", "run", self.alpha], text=True, env=self.q.environment,
                                stderr=subprocess.PIPE)
        self.q.running["alpha"] = node
        self.assertTrue(any("custody: " in line for line in node.stderr))
        self.assertIn("serves nobody yet", self.at("alpha", "admit", "bob.card --group engineers --yes").stdout)
        self.assertEqual(json.loads(self.at("alpha", "check", "--json", exit=2).stdout)["state"], "starting")
        before = (self.alpha / "node.toml").read_text()
        (self.alpha / "node.toml").write_text(before.replace(tomllib.loads(before)["listen"], "127.0.0.1:1"))
        self.assertIn("node.toml: listen", self.at("alpha", "reload", exit=1).stdout)
        (self.alpha / "node.toml").write_text(before)
        (self.alpha / "elsewhere").rename(self.alpha / "passphrase")
        self.at("alpha", "reload")
        self.assertTrue(any("listening on" in line for line in node.stderr))
        self.assertEqual(self.state("alpha"), "in-force")

    def test_check_finds_a_mistake_in_node_toml_and_the_node_keeps_its_files(self):
        self.q.start("alpha")
        good = (self.alpha / "node.toml").read_text()
        (self.alpha / "node.toml").write_text("lisen = 1\n" + good)
        self.assertIn("node.toml:1", self.at("alpha", "check", exit=2).stderr)
        self.assertIn("keeps the earlier files", self.at("alpha", "reload", exit=1).stderr)
        (self.alpha / "node.toml").write_text(good)
        self.at("alpha", "reload")

    def test_a_node_on_sqlite_has_no_replicas(self):
        said = json.loads(self.at("alpha", "database status", "--json").stdout)
        self.assertEqual((said["database"], said["replicas"]), ("sqlite", []))
        self.assertIn("has no replicas", self.at("alpha", "database accept", "one --yes", 2).stderr)

    def test_a_move_of_the_database_that_is_refused_leaves_the_node_as_it_was(self):
        before = (self.alpha / "node.toml").read_text()
        nowhere = f"'postgresql:///alpha?host={self.q.folder}'"  # no server has its socket there
        said = self.at("alpha", "database move", f"--to {nowhere.replace('///', '//alpha:hunter2@/')}", 2).stderr
        self.assertIn("password", said)
        self.assertNotIn("hunter2", said)
        self.assertIn("--replica takes", self.at("alpha", "database move", f"--to {nowhere} --replica ../one", 2).stderr)
        self.assertIn("can still run on node.db", self.at("alpha", "database move", f"--to {nowhere} --replica one", 2).stderr)
        settings = self.alpha / "node.toml"
        on_file = settings.read_text()
        settings.write_text(f'database = "{nowhere.strip(chr(39))}"\nreplica = "two"\n{on_file}')
        self.assertIn("would rename it", self.at("alpha", "database move", f"--to {nowhere} --replica one", 2).stderr)
        settings.write_text(on_file)
        self.assertEqual((self.alpha / "node.toml").read_text(), before)
        self.q.start("alpha")
        self.assertIn("stop it first", self.at("alpha", "database move", f"--to {nowhere} --replica one", 2).stderr)
        self.assertEqual(self.state("alpha"), "in-force")

    def test_reload_names_what_takes_a_restart(self):
        self.q.start("alpha")
        self.q.edit("node.toml", lambda text: "threads = 3\n" + text)
        self.assertEqual(self.state("alpha"), "behind")
        self.assertRegex(self.at("alpha", "reload", exit=1).stdout, "restart.*threads")
        self.at("alpha", "reload", "--restart-later")

    def test_the_pid_file_of_a_crashed_node_gets_no_other_program_signalled(self):
        with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as bystander:
            (self.alpha / "pid").write_text(f"{bystander.pid}\n")
            self.assertIn("is stopped", self.at("alpha", "reload").stdout)
        self.assertEqual(bystander.returncode, 0)

    def test_the_card_follows_a_move_whether_the_node_runs_or_not(self):
        self.at("alpha", "move", "--address 127.0.0.1:7301")
        self.assertIn('"127.0.0.1:7301"', self.at("alpha", "card").stdout)
        self.q.start("alpha")
        self.at("alpha", "move", "--address 127.0.0.1:7302")
        self.assertIn('"127.0.0.1:7302"', self.at("alpha", "card").stdout)

    def test_a_new_address_gets_a_later_card_although_the_clock_is_no_later(self):
        def issued_at_start(ahead_s):
            (self.q.folder / "clock").write_text(str(ahead_s))
            self.q.start("alpha", options=["--accept-clock"], environment={
                "LD_PRELOAD": str(self.q.programs / "../tests/lifecycle/libquorate_moved_clock.so"),
                "QUORATE_TEST_CLOCK": str(self.q.folder / "clock")})
            self.q.kill("alpha")
            signed = base64.b64decode((self.alpha / "card").read_text().split("-----")[2])
            return int.from_bytes(signed[-72:-64], "big")

        before = issued_at_start(3600)
        self.at("alpha", "move", "--address 127.0.0.1:7301")
        self.assertGreater(issued_at_start(0), before)
        by_a_wrong_clock = issued_at_start(10 * 86400)
        self.assertLess(issued_at_start(0), by_a_wrong_clock - 9 * 86400, "nobody takes a card from so far ahead")

    def test_notify_keeps_the_words_as_they_were_typed(self):
        self.at("alpha", "notify", "/bin/echo --off '[a,b]' -- '\"$(id)\"'")
        self.assertEqual(tomllib.loads((self.alpha / "node.toml").read_text())["on_waiting"],
                         ["/bin/echo", "--off", "[a,b]", "--", '"$(id)"'])
        self.at("alpha", "notify", "./missing", 2)
        self.at("alpha", "notify", "--off")
        self.assertNotIn("on_waiting", tomllib.loads((self.alpha / "node.toml").read_text()))

    def test_allow_login_asks_and_can_be_taken_back(self):
        file = self.alpha / "policy.d/login.toml"
        options = f"--issuer https://{free_address()} {LOGIN}"
        self.assertIn("http://127.0.0.1:8357/callback", self.at("alpha", "allow-login", options, 2).stdout)
        self.assertFalse(file.exists())
        self.at("alpha", "allow-login", f"{options} --yes")
        self.assertTrue(file.exists())
        self.at("alpha", "allow-login", "--off")
        self.assertFalse(file.exists())

    def test_allow_login_off_keeps_an_issuer_that_a_handwritten_group_needs(self):
        self.at("alpha", "allow-login", f"--issuer https://{free_address()} {LOGIN} --yes")
        own, file = (self.alpha / "policy.d" / name for name in ("own.toml", "login.toml"))
        own.write_text("version = 1\n[[group]]\nname = 'own'\n[[group.oidc]]\nclaim = 'groups'\nvalue = 'ops'\nissuer='login'\n")
        self.at("alpha", "allow-login", "--off")
        [issuer] = tomllib.loads(file.read_text())["issuer"]
        self.assertNotIn("login", issuer)
        own.unlink()
        self.at("alpha", "allow-login", "--off")
        self.assertFalse(file.exists())

    def test_replace_root_keeps_the_date_of_renewals_when_it_is_run_again(self):
        self.at("alpha", "replace-root", "tsl tls-2", 2)
        self.at("alpha", "replace-root", "tls tls-2 --renewals-from 2040-01-31")
        self.assertIn("2040-01-31", self.at("alpha", "replace-root", "tls tls-2").stdout)

    def test_a_new_node_adopts_people_and_policy_but_has_its_own_operator(self):
        self.at("alpha", "export", "-o acme.export")
        self.assertIn("engineer-ssh", self.init("delta", "--adopt acme.export", 2).stdout)
        self.assertFalse(self.q.node("delta").exists())
        self.init("delta", "--adopt acme.export --yes")
        people = self.people("delta")
        self.assertEqual(set(people), {"alice", "delta-op"})
        self.assertEqual(people["alice"], self.people("alpha")["alice"])


@unittest.skipUnless(os.geteuid() == 0, "only root can become another user")
class AsRoot(Nodes):
    def setUp(self):
        # Another user must be able to reach the folder, and $TMPDIR may be root's alone.
        with unittest.mock.patch("tempfile.tempdir", "/tmp"):
            super().setUp()

    def test_the_nodes_files_are_its_users_and_the_callers_files_are_roots(self):
        nobody = pwd.getpwnam("nobody")
        # LeakSanitizer can't look into a process that is locked down and not root's.
        self.q.environment["ASAN_OPTIONS"] = self.q.environment.get("ASAN_OPTIONS", "") + ":detect_leaks=0"
        self.join("bob")
        self.q.run("chmod 755 . q; chmod 600 alice.card bob.card")
        os.chown(self.q.folder / "q/nodes", nobody.pw_uid, nobody.pw_gid)
        self.init("alpha")
        self.q.start("alpha")
        self.assertIn("In force", self.at("alpha", "admit", "bob.card --group engineers --yes").stdout)
        self.at("alpha", "export", "-o acme.export")
        self.assertEqual({path.stat().st_uid for path in self.q.node("alpha").rglob("*")}, {nobody.pw_uid})
        self.assertEqual([(self.q.folder / file).stat().st_uid for file in ("alpha.card", "acme.export")], [0, 0])

    def test_a_node_of_roots_in_another_users_folder_stays_roots(self):
        self.init("alpha")
        os.chown(self.q.node("alpha"), pwd.getpwnam("nobody").pw_uid, -1)
        self.q.start("alpha")
        self.assertIn("In force", self.at("alpha", "reload").stdout)

    def test_root_refuses_a_folder_that_another_user_could_have_put_there(self):
        nobody = pwd.getpwnam("nobody")
        self.init("alpha")
        self.q.run("ln -s q/nodes/alpha own && quorate-node card own")
        self.q.run(f"mkdir theirs && ln -s ../q/nodes/alpha theirs/alpha && chown -h {nobody.pw_uid} theirs theirs/alpha")
        self.assertIn("belongs to another user", self.q.run("quorate-node card theirs/alpha", 2).stderr)
        self.q.run(f"chmod 0777 q/nodes && chown {nobody.pw_uid} q && quorate-node card own")
        self.q.run("chmod 1777 q/nodes/alpha")
        self.assertIn("can be written by others", self.at("alpha", "card", exit=2).stderr)


class Ceremonies(Nodes):
    def leave_waiting(self, command):
        """A slow machine may need a second go."""
        for _ in range(30):
            said = self.q.run(f"{command} --timeout 2", exit=None)
            if said.returncode != 3:
                break
        self.assertEqual(said.returncode, 1, said.stderr)

    def test_accept_all_shows_one_change_once_and_knows_the_partners(self):
        names = ("alpha", "bravo", "charlie")
        for name in names:
            self.init(name)
        self.q.start(*names)
        self.q.run("quorate roster add alpha.card bravo.card charlie.card")
        reshares = []
        for root in ("one", "two"):
            self.q.run(f"quorate root create {root} --purpose file --algorithm ed25519 --threshold 2 --members alpha,bravo "
                       "--admin-key alice")
            reshares.append(f"quorate root reshare {root} --threshold 2 --members alpha,bravo,charlie --admin-key alice")
            self.leave_waiting(reshares[-1])

        shown = self.at("alpha", "accept", "--all --key alpha-op", 2).stdout
        self.assertIn("2 ceremonies make the same change", shown)
        self.assertNotRegex(shown, "before .*UNKNOWN")
        self.assertRegex(shown, "comes +UNKNOWN")
        self.at("alpha", "accept", "--all --key bravo-op --yes", 1)
        for name in names:
            cards = "--card alpha.card --card bravo.card" if name == "charlie" else "--card charlie.card"
            accepted = self.at(name, "accept", f"--all --key {name}-op --yes {cards}").stdout
            self.assertNotIn("UNKNOWN", accepted)
            self.assertEqual(accepted.count("\naccepted "), 2)
        self.at("alpha", "accept", "--all --key alpha-op --yes", 1)
        for reshare in reshares:
            self.q.run(reshare)


unittest.main()
