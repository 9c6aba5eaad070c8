"""A quorum for tests of revocation, which can be set back to its beginning.

alpha, bravo and charlie have the roots of `quorate dev up` and the X.509 root `tls`, each 2 of 3. delta and echo
are in the roster, have never had a root, and so heed no list. alice and bob may ask for certificates.
"""

import json

from certificate_authority import MEMBERS, TERMS
from local_quorum import Quorum
from policy_text import PEOPLE, SERVERS, group, profile
from ports import reserve_port

THREE = "--threshold 2 --members alpha,bravo,charlie"
FOUNDERS = ("alpha", "bravo", "charlie")
PROFILES = (group("timers", "timer")
            + profile("renewing", "revocations", "revocation", 'revocation = { adds = "nothing" }', groups=["timers"])
            + profile("second-list", "second", "revocation", groups=["keepers"])
            + profile("tls-servers", "tls", "x509", SERVERS)
            + profile("tls-people", "tls", "x509", PEOPLE)
            + profile("tls-crl", "tls", "crl", groups=["keepers", "timers"]))


class RevokingQuorum(Quorum):
    def prepare(self):
        self.make(3)
        people = "".join(f'[[person]]\nname = "{name}"\nkeys = ["{self.new_key(name)}"]\n' for name in ("alice", "bob", "timer"))
        self.edit("policy.toml", lambda text: text.replace('members = ["requester"]', 'members = ["requester", "alice", "bob"]')
                  .replace("[profile.sums]", '[profile.sums]\nfinal_after = "0s"') + people + PROFILES)
        self.add_node("delta")
        self.add_node("echo")
        self.start(*self.names())
        self.run(f"quorate root create tls {MEMBERS} {TERMS} --algorithm ed25519 && quorate root show tls --format x509 >tls.pem")
        self.save()

    def new_key(self, name):
        return self.run(f"rm -f {name} {name}.pub; ssh-keygen -q -t ed25519 -N '' -C {name} -f {name} && cat {name}.pub").stdout.strip()

    def add_node(self, name):
        """With the clients, people and policy of alpha."""
        address = f"127.0.0.1:{reserve_port()}"
        new = json.loads(self.run(f"quorate-node init {self.node(name)} --name {name} --quorum dev --operator {name}-ops "
                                  f"--listen {address} --custody pkcs11 --json").stdout)
        self.run(f"cp q/nodes/alpha/policy.toml q/nodes/{name}")
        settings = (self.node("alpha") / "node.toml").read_text()
        self.edit("node.toml", lambda text: text + settings[settings.index("\n[[client]]"):], [name])
        with open(self.home / "roster.toml", "a") as roster:
            roster.write(f'\n[[node]]\nname = "{name}"\noperator = "{name}-ops"\naddress = "{address}"\n'
                         f'identity = "{new["identity"]}"\ncosigner = "{new["cosigner"]}"\n')

    def save(self):
        """Leaves the nodes stopped."""
        self.kill(*self.running)
        self.run("rm -rf before && cp -a q before")

    def restore(self):
        """The nodes and the home are as save() found them, and `other` is a second home. Leaves the nodes stopped."""
        self.kill(*self.running)
        self.run("rm -rf q other served && cp -a before q && cp -a q/client other")

    def restart(self, *names, **how):
        self.kill(*names)
        self.start(*names, **how)

    def switch_off(self, *names):
        """For good: they leave the roster, too."""
        self.kill(*names)
        roster = self.home / "roster.toml"
        sections = roster.read_text().split("[[node]]")
        roster.write_text("[[node]]".join(one for one in sections if not any(f'name = "{name}"' in one for name in names)))

    def fresh_home(self):
        """The option for a home with the keys and the roster, which has never met a node."""
        self.run("rm -rf fresh && cp -a q/client fresh && cd fresh && rm -rf audit ceremonies ledgers roots trust")
        return "--home fresh"

    def shim(self, name):
        return str(self.programs / f"../tests/lifecycle/libquorate_{name}.so")

    def move_clocks(self, days):
        """Of all nodes, until they are started anew. Returns what stands before a command that is to have that time too."""
        (self.folder / "clock").write_text(str(days * 86400))
        ahead = {"LD_PRELOAD": self.shim("moved_clock"), "QUORATE_TEST_CLOCK": str(self.folder / "clock")}
        self.restart(*self.names(), environment=ahead)
        return " ".join(f"{name}={value}" for name, value in ahead.items())

    def issue(self, name, person, options="", exit=0):
        """NAME.pem, for a server. Returns what the command complains of."""
        return self.run(f"rm -f {name}.pem {name}.key; quorate x509-cert --root tls --name {name}.corp.example -V +30d -o {name}.pem "
                        f"--key {person} {options}", exit).stderr

    def refuses(self, person, options=""):
        said = self.issue("refused", person, options, exit=1)
        assert "revoked" in said, said

    def is_revoked(self, name, folder="served"):
        """By OpenSSL, which must take the CRL itself."""
        judged = self.run(f"openssl verify -crl_check -CAfile tls.pem -CRLfile {folder}/tls.crl {name}.pem", None)
        assert judged.returncode == 0 or "certificate revoked" in judged.stderr, judged.stderr
        return judged.returncode != 0

    def crl_number(self):
        return int(self.run("openssl crl -in served/tls.crl -noout -crlnumber").stdout.split("=")[1], 16)
