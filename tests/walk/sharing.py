"""A deployment whose operators begin to share people and policy on the way, and may stop again. Its steps are those of steps.py
and some more. alice and adam go on revoking alone, as before the last step of docs/run/local-files.md.
"""

import json
import re

from deployment import ADMINS, Broken, Deployment, said
from model import State
from steps import KINDS, Life, need

# These edit each node's files, or make new nodes from them.
ONLY_WITH_LOCAL_FILES = ("replace_node", "root_on_new_nodes", "replace_revocation_root", "mistake_in_policy", "restore_old_copy")
SHARING_KINDS = {"share": 4, "stop_sharing": 1, "operators_revoke": 4, "killed_approval": 3, "enroll_server": 3, "change_policy": 2,
                 "kill_or_start_node": 4, "join": 4}


class NameIsRevoked(Exception):
    """Unlike `quorate-node admit`, `quorate admit` refuses such a name. The argument is what was typed."""


class SharingDeployment(Deployment):
    left_out_roots = "tls"
    is_shared = False

    def operators(self):
        return [f"op-{node}" for node in self.members if node in self.running]

    def attempt(self, place, line, killed_at=None):
        """An administrator can revoke somebody's access statements only with the operators."""
        done = super().attempt(place, line, killed_at)
        waiting = re.search(r"(?s)own operator for revoking [0-9a-f]{64}.*`quorate approve (\w+)`", done.stderr)
        if place not in ADMINS or not waiting:
            return done
        for operator in self.operators():  # all, since a running node's disk may be full or damaged
            super().attempt(operator, f"quorate approve {waiting[1]} --yes")
        super().attempt(place, f"quorate request sign {waiting[1]}")
        return super().attempt(place, line)

    def propose(self, words):
        """Returns the ids of what waits."""
        done = self.attempt(self.operators()[0], f"quorate {words}")
        waiting = re.findall(r"(?:change|request) ([0-9a-f]{16})\b[^\n]* (?:waits|is still pending)", done.stdout + done.stderr)
        if words.startswith("admit") and "is revoked until" in done.stderr:
            raise NameIsRevoked(words.split()[1])
        if done.returncode and not waiting:
            raise Broken(2, f"`{words.split()[0]}` proposes nothing", said(done))
        return waiting

    def agree(self, words):
        for waiting in self.propose(words):
            self.run(self.operators()[1], f"quorate approve {waiting} --yes")

    def change_stopped_nodes(self, option):
        for node in self.nodes:
            with self.stopped(node):
                self.run(node, f"quorate-node follow {node} {option} --yes")

    def share(self):
        for name in self.operators():
            self.run(name, f"mkdir ~ && quorate join {name} --roster acme-public/roster.toml -o {name}.card"
                           " && quorate defaults admin_key=$HOME/.ssh/id_ed25519")
        for node in self.nodes:
            cards = sorted(f"op-{other}.card" for other in self.nodes if other != node)
            self.run(node, f"quorate-node follow {node} op-{node}.card {' '.join(cards)} --yes")
        self.run("alpha", "quorate-node export alpha --shared -o shared")
        for waiting in self.propose("admit --export shared --yes"):
            self.attempt("op-bravo", f"quorate approve {waiting} --yes")
        self.change_stopped_nodes("--tidy")
        self.is_shared = True
        self.agree_on_policy("""cat; printf '%s\\n' '[[profile]]' 'name = "jointly"' 'root = "revocations"' 'statement = "revocation"' """
                             """'requester = { groups = ["operators"] }' 'approval = [{ count = 1, groups = ["operators"] }]'""")
        self.agree_on_policy("""sed 's/"admins", "timers"/&, "operators"/'""")

    def agree_on_policy(self, edit):
        self.run(self.operators()[0], f"quorate policy show | ({edit}) >next-policy")
        self.agree("policy edit --file next-policy --yes")

    def stop_sharing(self):
        self.change_stopped_nodes("--off")
        self.is_shared = False
        for admin in ADMINS:
            self.at_nodes(f"quorate-node admit DIR {admin} --role administrator --yes")

    # What takes a change in place of a command at each node.

    def at_nodes(self, line):
        if self.is_shared:
            return self.agree(line.removeprefix("quorate-node ").replace(" DIR", "").replace("replace-root", "policy replace-root"))
        super().at_nodes(line)

    def add_policy(self, text):
        if not self.is_shared:
            return super().add_policy(text)
        (self.folder / "more-policy").write_text(text.replace('"timers"', '"timers", "operators"'))
        self.agree_on_policy("cat - more-policy")

    def give_subject(self, name, subject):
        if self.is_shared:
            return self.agree(f"admit {name} --subject login:{subject} --yes")
        super().give_subject(name, subject)

    def give_account(self, name, thumb):
        if self.is_shared:
            return self.agree(f"admit {name} --acme-account={thumb} --yes")
        super().give_account(name, thumb)

    def mistype_subject(self, name, subject):
        if not self.is_shared:
            return super().mistype_subject(name, subject)
        self.give_subject(name, subject)
        self.agree(f"dismiss {name} --subject login:{subject} --yes")

    def lead(self, admin, line, killed_at=None):
        if not self.is_shared:
            return super().lead(admin, line, killed_at)
        return self.while_accepting(lambda: Deployment.lead(self, "op-alpha", line, killed_at))

    def retire(self, admin, root):
        super().retire("op-alpha" if self.is_shared else admin, root)


class SharingLife(Life):
    def take(self, kind, draw):
        has_shared = (self.d.folder / "shared").exists()
        need(not (has_shared and kind in (*ONLY_WITH_LOCAL_FILES, "share")))
        need(self.d.is_shared or kind in (*KINDS, "share", "look_back"))
        try:
            super().take(kind, draw)
        except NameIsRevoked as refused:
            if not any(str(refused).startswith(one.name) and one.state != State.GOOD for one in self.model.people):
                raise Broken(2, "a good name is called revoked", refused) from None

    def start_all(self):
        super().start_all()
        if self.d.is_shared:
            self.d.attempt("timer", self.d.renewal("timer"))
            if differences := json.loads(self.d.attempt("alice", "quorate status --json").stdout)["differences"]:
                raise Broken(2, "nodes differ after a timer's run", differences)

    def keep_list(self, home, line, what, mistyped=()):
        """An address leads to a name only if t ledgers list it. A node that missed both the admission and the dismissal never does."""
        for one in self.model.people:
            if line == f"quorate revoke {one.address}" and one.joined_in_outage and not one.is_admitted and not self.are_all_up():
                done = self.d.attempt(home, line)
                if done.returncode == 2 and f"Did you mean {one}?" in done.stderr:
                    line = f"quorate revoke {one}"
        return super().keep_list(home, line, what, mistyped)

    def share(self):
        self.for_ceremony()
        need("delta" in self.new_nodes and len(self.d.list_roots) == 1)
        self.d.share()

    def stop_sharing(self):
        self.for_ceremony()
        self.d.stop_sharing()

    def operators_revoke(self):
        person = self.employee()
        need(not person.mistyped)
        self.d.agree(f"revoke {person}")
        self.model.revoke(person, State.REVOKED)
        person.is_admitted = False

    def killed_approval(self):
        person = self.employee()
        [waiting] = self.d.propose(f"dismiss {person} --yes")
        self.d.attempt(self.d.operators()[1], f"quorate approve {waiting} --yes", killed_at=self.pick(range(1, 80)))
        self.d.run(self.d.operators()[1], f"quorate approve {waiting} --yes")
        person.is_admitted = False
        if self.d.attempt(person.laptop.name, "quorate ssh-cert -o late-cert.pub").returncode == 0:
            raise Broken(1, "somebody who is dismissed gets in", person.name)

    def enroll_server(self):
        name = f"server{len(self.d.typed)}"
        self.deliver_lists()
        self.d.agree(f"invite {name} --domain corp.example -o {name}.token --yes")
        self.d.run(name, "mkdir -p ~/etc/ssh && ssh-keygen -q -t ed25519 -N '' -f ~/etc/ssh/ssh_host_ed25519_key")
        line = f"quorate enroll --token-file {name}.token --name {name} --prefix {name}"
        self.d.attempt(name, line, killed_at=self.pick(range(1, 200)))
        self.d.run(name, f"{line} --tls nginx")
        for one in self.model.valid_certificates(self.d.now()):
            if one.name.endswith(".pub") and one.state != State.UNSURE:
                is_listed = "REVOKED" in self.d.attempt(name, f"ssh-keygen -Q -f ~/etc/quorate/ssh/revoked_keys {one}").stdout
                if is_listed != (one.state == State.REVOKED):
                    raise Broken(1 + is_listed, "an enrolled server has a wrong KRL", one.name)

    def change_policy(self):
        hours = self.pick(range(12, 20))
        self.d.agree_on_policy(f"""sed 's/^max_validity = "1.h"/max_validity = "{hours}h"/'""")
        line = f"quorate ssh-cert --root {self.d.user_roots[-1]} -V "
        self.d.run("alice", f"{line}+{hours - 1}h")
        if self.d.attempt("alice", f"{line}+{hours + 1}h").returncode == 0:
            raise Broken(1, "a policy is said to be in force, and is not")
