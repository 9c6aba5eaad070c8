"""docs/run/roots.md as it is typed, with stock tools as judges. Each test has a root of its own."""

import json
import os
import re
import subprocess
import sys
import unittest

from local_quorum import Quorum

THREE = "--threshold 2 --members alpha,bravo,charlie"


def key_of(name, passphrase=""):
    return q.run(f"ssh-keygen -q -t ed25519 -N '{passphrase}' -C {name} -f {name} && cat {name}.pub").stdout.strip()


def person(name, role):
    return f'\n[[person]]\nname = "{name}"\nkeys = ["{key_of(name)}"]\nroles = ["{role}"]\n'


def prepare():
    """delta has an operator of its own, dora; echo wants a second administrator, ed."""
    q.make(5)
    for root in ("brought", "moved", "mended", "ending", "burnt"):
        q.allow_files(root)
    q.edit("policy.toml", lambda text: text.replace('root = "ssh-users"', 'root = "old-ca"'))
    q.edit("node.toml", lambda text: 'refresh_every = "1s"\n' + text, ["alpha", "bravo", "charlie"])
    q.edit("node.toml", lambda text: text.replace('"administrator", "operator"', '"administrator"') + person("dora", "operator"), ["delta"])
    q.edit("node.toml", lambda text: text.replace("needed = 1", "needed = 2") + person("ed", "administrator"), ["echo"])


def waiting(command):
    """The id of what the command leaves waiting for delta's operator. A slow machine may need a second go."""
    for _ in range(30):
        said = q.run(f"{command} --timeout 1", exit=None)
        if said.returncode != 3:
            break
    assert said.returncode == 1, said.stderr
    return re.search(r"quorate root accept (\w+) --nodes delta", said.stderr)[1]


class Commands(unittest.TestCase):
    def setUp(self):
        q.start(*set(q.names()) - set(q.running))

    def test_an_imported_key_verifies_as_pinned_and_its_file_goes_last(self):
        pinned = key_of("release", "open sesame")
        q.run("echo open sesame >phrase; cp release copy; cp -a q/client stranger")
        command = f"quorate root import brought --purpose file {THREE} --from release --passphrase-file phrase"
        self.assertIn("--destroy-key or --keep-key", q.run(command, exit=2).stderr)
        q.kill("charlie")
        q.run(f"{command} --destroy-key", exit=3)
        q.start("charlie")
        self.assertTrue(json.loads(q.run(f"cmp release copy && {command} --destroy-key --json").stdout)["key_destroyed"])
        self.assertFalse((q.folder / "release").exists())
        q.signs("brought", pinned)
        for showing in ("status", "root show brought", "root list", "audit trace brought.txt.sig"):
            self.assertIn("imported", q.run(f"quorate {showing} --home stranger", exit=None).stdout, showing)
        again = q.json(f"root import twice --purpose file {THREE} --from copy --passphrase-file phrase --destroy-key", exit=1)
        self.assertEqual(again["error"]["code"], "root_exists")
        key_of("release")
        q.run(f"{command} --destroy-key", exit=2)
        self.assertTrue((q.folder / "release").exists())

    def test_an_importer_that_is_killed_at_each_write_goes_on_and_sshd_notices_nothing(self):
        key_of("ca")
        key_of("alice")
        shim = q.programs / "../tests/lifecycle/libquorate_crash_points.so"
        kills = 0
        while (q.folder / "ca").exists():  # what is durable is not written again, so a few numbers reach far
            ended = q.run(f"LD_PRELOAD={shim} QUORATE_TEST_CRASH_AT={kills // 2 + 1} "
                          f"exec quorate root import old-ca --purpose ssh-user-ca {THREE} --from ca --destroy-key", exit=None)
            self.assertIn(ended.returncode, (0, -9), ended.stderr)
            kills += 1
        self.assertGreater(kills, 4)
        if os.geteuid() == 0:
            os.makedirs("/run/sshd", 0o755, exist_ok=True)
        q.run("quorate ssh-cert --root old-ca -I alice -n alice -V +1h alice.pub && echo alice >principals")
        sshd = ("/usr/sbin/sshd -i -f /dev/null -h $PWD/ed -oTrustedUserCAKeys=$PWD/ca.pub -oAuthorizedPrincipalsFile=$PWD/principals "
                "-oAuthorizedKeysFile=none -oStrictModes=no -oUsePAM=no")
        login = q.run(f'ssh -F none -i alice -oProxyCommand="{sshd}" -oStrictHostKeyChecking=no -oUserKnownHostsFile=hosts '
                      "-oBatchMode=yes localhost echo inside")
        self.assertEqual(login.stdout, "inside\n")

    def test_an_operator_accepts_or_rejects_from_wherever_he_is(self):
        key = q.create("moved", 2, "alpha,bravo,charlie")["ssh"]
        command = "quorate root reshare moved --threshold 2 --members alpha,bravo,delta"
        rejected = waiting(command)
        self.assertIn("leaves", q.run("quorate-node accept q/nodes/delta").stdout)
        q.run(f"quorate root accept {rejected} --key dora", exit=2)  # nobody has read it
        q.run(f"quorate root accept {rejected} --key ed --yes", exit=1)
        q.run(f"quorate-node accept q/nodes/delta {rejected} --key ed --yes", exit=1)
        q.run(f"quorate-node reject q/nodes/delta {rejected} --key dora")
        for way in ("quorate root accept ID --nodes delta --key dora --yes 2>shown && grep 'leaves *charlie' shown",
                    "quorate-node accept q/nodes/delta ID --key dora --yes",
                    "quorate root accept ID --save word && sed -i 's/^/> /; s/$/\\r/' word && "
                    "quorate root accept --from word --key dora --yes --save word && quorate root accept --from word"):
            ceremony = waiting(command)
            self.assertNotEqual(ceremony, rejected)
            q.run(way.replace("ID", ceremony))
            self.assertIn(ceremony, q.run(command).stderr)
            q.signs("moved", key, "--nodes alpha,delta")
        q.run(f"quorate root reject {waiting(command)}")
        self.assertIn("nothing waits", q.run("quorate-node accept q/nodes/delta").stdout)

    def test_with_wait_each_ceremony_goes_on_when_the_operator_accepts(self):
        key_of("patient")
        members = "--threshold 2 --members alpha,bravo,delta"
        for command in (f"deal patient-rsa --purpose apt --algorithm rsa-2048 {members}",
                        f"import patient --purpose file {members} --from patient --keep-key",
                        f"reshare patient {members},charlie", "repair patient --lost bravo"):
            with subprocess.Popen(["quorate", "root", *command.split(), "--wait", "--json"], cwd=q.folder, env=q.environment,
                                  stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as leader:
                try:
                    self.assertTrue(any("waiting for the operator of delta" in line for line in leader.stderr), command)
                    q.run("quorate-node accept q/nodes/delta --all --key dora --yes")
                    root, complaints = leader.communicate(timeout=600)
                finally:
                    leader.kill()
            self.assertEqual(leader.returncode, 0, complaints)
            self.assertIn("delta", str(json.loads(root)["members"]))

    def test_a_second_administrator_signs_at_another_machine(self):
        command = "root create shared --purpose file --algorithm ed25519 --threshold 2 --members alpha,bravo,echo"
        file = re.search(r"-f KEY (\S+)`", q.run(f"quorate {command}", exit=1).stderr)[1]
        q.run(f"ssh-keygen -Y sign -n quorate-proposal -f ed <{file} >ed.sig && quorate {command} --admin-signature ed.sig")
        q.run("quorate root refresh shared --admin-signature ed.sig", exit=2)
        q.run("quorate root refresh shared --admin-key ed --admin-key q/client/admin")

    def test_a_timer_needs_no_administrator_and_waits_for_who_is_away(self):
        q.create("timed", 2, "alpha,bravo,charlie")
        q.run("cp -a q/client timer && rm timer/admin")
        q.kill("charlie")
        states = [q.json("root refresh timed --due --home timer")["roots"][0]]
        q.start("charlie")
        states += [q.json("root refresh timed --due --home timer")["roots"][0] for _ in range(2)]
        self.assertEqual([one["state"] for one in states], ["postponed", "refreshed", "not_due"])
        self.assertIn("charlie", states[0]["reason"])

    def test_a_drill_shows_who_relies_on_a_root_and_a_retirement_destroys_it(self):
        keys = q.keys_in_token("alpha")
        key = q.create("ending", 2, "alpha,bravo,charlie")["ssh"]
        q.run("quorate root retire ending --drill --until 2d", exit=2)
        q.run("quorate root retire ending --drill")
        self.assertIn("drill", q.run("date >x; ! quorate sign --root ending --namespace file x").stderr)
        self.assertEqual(q.json("root retire ending --drill")["turned_away"], ["dev"])
        self.assertIn("under way", q.run("quorate root retire ending --drill --until 2h", exit=2).stderr)
        q.run("quorate root retire ending --take-back")
        q.signs("ending", key)
        q.run("until quorate root retire ending --until 2s; do :; done")
        while q.keys_in_token("alpha") > keys:
            q.run("quorate root list")
        q.run("quorate root retire ending --take-back --nodes alpha", exit=1)

    # These two come last by their names: they spoil a node for the other roots.
    def test_when_a_backup_is_restored_the_node_refuses_until_it_is_repaired(self):
        key = q.create("mended", 2, "alpha,bravo,charlie")["ssh"]
        keys = q.keys_in_token("bravo")
        q.run("mkdir backup && cp q/nodes/bravo/node.db* backup && quorate root refresh mended && quorate root refresh mended")
        q.kill("bravo")
        q.run("rm q/nodes/bravo/node.db* && cp backup/* q/nodes/bravo")
        q.start("bravo")
        q.signs("mended", key)
        self.assertIn("quorate root repair mended --lost bravo", q.run("quorate root refresh mended", exit=1).stderr)
        q.run("quorate root repair mended --lost bravo")
        q.signs("mended", key, "--nodes alpha,bravo")
        self.assertEqual(q.keys_in_token("bravo"), keys)

    def test_when_a_machine_burns_another_takes_its_name(self):
        key = q.create("burnt", 2, "alpha,bravo,charlie")["ssh"]
        q.signs("burnt", key, "--nodes alpha,charlie")
        q.run("quorate audit pull --nodes charlie")
        q.kill("charlie")
        settings = (q.node("charlie") / "node.toml").read_text()
        listen = re.search(r'^listen = "(.*)"', settings, re.M)[1]
        new = json.loads(q.run("mv q/nodes/charlie ashes && quorate-node init $PWD/q/nodes/charlie --name charlie --quorum dev --json "
                               f"--operator ops --listen {listen} --custody pkcs11 && cp ashes/policy.toml q/nodes/charlie").stdout)
        q.edit("node.toml", lambda text: text + settings[settings.index("\n[[client]]"):], ["charlie"])
        roster = q.home / "roster.toml"
        for field in ("identity", "cosigner"):
            roster.write_text(re.sub(rf'(?s)(name = "charlie".*?{field} = ")\w+', rf"\g<1>{new[field]}", roster.read_text()))
        q.start("charlie")
        q.run("quorate root repair burnt --lost charlie")
        q.signs("burnt", key, "--nodes alpha,charlie")
        self.assertIn("a new machine has taken that name", q.run("quorate audit verify", exit=2).stderr)
        q.run("rm -f q/client/ledgers/charlie && quorate audit pull --nodes charlie")
        self.assertEqual(len(list(q.home.glob("audit/former/*/charlie.checkpoint"))), 1)


with Quorum(sys.argv.pop(1)) as q:
    prepare()
    unittest.main()
