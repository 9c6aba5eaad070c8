"""The steps of a company's life. Each types what a guide says, tells the model, and holds the outcome against it."""

import base64
import difflib
import hashlib
import json
import re

from cryptography import x509

from acme_client import Key, Problem
from deployment import ADMINS, DAY_S, Broken, said
from model import Certificate, Model, Revocable, State

KINDS = {}  # the name of each step, and how often it is drawn
KEEPERS = (*ADMINS, "timer")


class NotNow(Exception):
    """The step makes no sense in this state, and has changed nothing."""


def need(condition):
    if not condition:
        raise NotNow


def step(weight):
    def register(method):
        KINDS[method.__name__] = weight
        return method
    return register


class Life:
    def __init__(self, deployment, found):
        """`found` gets each Broken after which the walk could go on."""
        self.d, self.found, self.model = deployment, found, Model()
        self.draw = ""
        self.new_nodes = ["delta", "echo", "foxtrot", "golf", "hotel", "india"]
        self.has_jump, self.staff = False, 0
        self.ordered = {}  # what the ACME client got, by file
        self.retired, self.on_postgres = set(), set()
        self.restored = None  # the node that has run on an old copy. It counts as corrupt, so no other may be absent

    def take(self, kind, draw):
        self.draw = draw
        try:
            getattr(self, kind)()
        except Broken as broken:
            self.found(broken)
        self.d.check_servers()

    def pick(self, choices):
        """The choice mostly stays the same when other steps are left out, which lets a failing walk be shortened."""
        choices = list(choices)
        need(choices)
        self.draw += "."
        return min(choices, key=lambda one: hashlib.sha256(f"{self.draw}{str(one).partition('ACME:')[0]}".encode()).digest())

    def somebody(self, condition=lambda person: True):
        return self.pick(filter(condition, self.model.people))

    def are_all_up(self):
        return all(node in self.d.running for node in self.d.nodes)

    def are_enough_up(self):
        """A home pins a root only on the word of most nodes in its roster."""
        return self.are_all_up() or "delta" in self.new_nodes

    def for_ceremony(self):
        need(self.are_all_up() and not self.restored)
        return self.pick(ADMINS)

    def keep_list(self, home, line, what, mistyped=()):
        """A revocation or renewal. If it fails with good reason, the operators follow its advice."""
        def attempt():
            done = self.d.attempt(home, line)
            exceptions = "".join(f" --except {name}" for name in sorted(mistyped) if name in done.stderr)
            return self.d.attempt(home, line + exceptions) if done.returncode and exceptions else done
        done = attempt()
        if done.returncode and self.d.is_green(home):
            self.found(Broken(3, f"all is green, and {what} fails", said(done)))
        if done.returncode and "too few members hold" in done.stderr:
            self.d.heed_lists()
            done = attempt()
        if done.returncode and self.are_enough_up() and not self.restored:
            self.found(Broken(2, f"{what} fails", said(done)))
        return done.returncode == 0

    # People ask.

    def new_file(self, person, ending):
        return f"{person}{sum(one.person is person for one in self.model.certificates)}{ending}"

    def judge_request(self, person, by, road, refusal, file=None):
        """`refusal` is empty if the request succeeded."""
        standing = self.model.standing(person, by)
        if not refusal and standing == State.REVOKED:
            return self.found(Broken(1, f"somebody who is revoked gets in by {road}", person.name))
        if refusal and standing == State.GOOD and self.are_enough_up():
            raise Broken(2, f"an allowed request by {road} is refused", refusal)
        if refusal or not file:
            return
        if file.endswith(".pub"):
            serial, days = re.search(r"Serial: (\d+)", self.d.run("web", f"ssh-keygen -L -f {file}"))[1], 0.3
            self.d.typed.pop()
        else:
            serial, days = f"{x509.load_pem_x509_certificate((self.d.folder / file).read_bytes()).serial_number:x}", 89
        self.model.certificates.append(Certificate(file, standing, person, by, serial, self.d.now() + days * DAY_S))

    def ask(self, person, road, line, file=None):
        done = self.d.attempt(person.laptop.name, line)
        self.judge_request(person, person.laptop, road, said(done) if done.returncode else "", file)

    def employee(self):
        if not any(person.is_admitted for person in self.model.people):
            self.join()
        return self.somebody(lambda person: person.is_admitted)

    @step(4)
    def join(self):
        person = self.somebody(lambda person: not person.laptop and person.state == State.GOOD)
        self.d.join(person.name)
        person.laptop, person.is_admitted = Revocable(person.name), True
        person.joined_in_outage = not self.are_all_up()

    @step(5)
    def ssh_certificate(self, person=None, root=None):
        person = person or self.employee()
        root = root or ("jump" if self.has_jump and self.pick(range(3)) else self.d.user_roots[-1])
        options = (f"--root {root} -O clear " if self.has_jump else "") + self.pick(["", "-n deploy "])
        file = self.new_file(person, "-cert.pub")
        self.ask(person, "the root jump" if root == "jump" else "ssh-cert", f"quorate ssh-cert {options}-o {file}", file)

    @step(2)
    def ask_behind_certificate(self):
        person = self.employee()
        file = self.new_file(person, "-cert.pub")
        done = self.d.ask_behind_certificate(person.laptop.name, f"--root {self.d.user_roots[-1]}", file)
        self.judge_request(person, person.laptop, "a certificate as the key", said(done) if done.returncode else "", file)

    @step(3)
    def tls_certificate(self, person=None):
        person = person or self.employee()
        file = self.new_file(person, ".pem")
        (self.d.folder / file).with_suffix(".key").unlink(missing_ok=True)
        root = f"--root {self.d.tls_roots[-1]} " if self.has_integrations() else ""  # as docs/use/issuing-cas.md says
        self.ask(person, "x509-cert", f"quorate x509-cert {root}--usage client --common-name {person} -V +89d -o {file}", file)

    @step(1)
    def renew_certificate(self):
        old = self.pick(one for one in self.model.valid_certificates(self.d.now()) if one.name.endswith(".pem")
                        and one.by is one.person.laptop and one.person.is_admitted and one.state == State.GOOD)
        file = self.new_file(old.person, ".pem")
        self.ask(old.person, "renewal", f"cp {old} {file} && cp {old.name[:-4]}.key {file[:-4]}.key"
                                        f" && quorate x509-cert --renew-in {file} --before 90d", file)

    @step(5)
    def log_in(self, person=None):
        person = person or self.somebody()
        file = self.new_file(person, "-cert.pub")
        quirks = "" if self.d.programs else self.pick(["", "&typ=application/jwt&jku=keys", "&aud=quorate,mail&azp=quorate"])
        done = self.d.log_in(person.subject, self.pick([person.address, f"{person}@Corp.Example"]), file, quirks)
        person.has_logged_in |= done.returncode == 0
        self.judge_request(person, None, "login", said(done) if done.returncode else "", file)

    @step(3)
    def order_by_acme(self, person=None):
        person = person or self.somebody()
        file, refusal = self.new_file(person, ".pem"), ""
        try:
            self.ordered[file] = self.d.order(person.account.key, file)
        except Problem as problem:
            refusal = str(problem)
        self.judge_request(person, person.account, "ACME", refusal, file)

    @step(4)
    def visit_gateway(self, person=None):
        """Somebody who was there before shows the same token again."""
        need(not self.d.programs and not self.restored and self.are_enough_up())
        person = person or self.employee()
        if len(self.d.list_roots) > 1:  # a gateway takes no list of a former root
            self.keep_list("alice", "quorate revoke --renew", "a renewal")
        if not self.d.site:
            self.for_ceremony()
            self.d.set_up_gateway()
        with self.d.gateway():
            self.ask(person, "the gateway", f"token=$(quorate access {self.d.site}) && curl -sS --fail-with-body"
                                            f' -H "Authorization: Bearer $token" {self.d.site}/quorate/whoami')

    @step(1)
    def ask_for_approval(self):
        person, file = self.employee(), f"release{len(self.d.typed)}"
        waiting = self.d.attempt(person.laptop.name, f"echo {file} >{file}; quorate sign {file}")
        found = re.search(r"quorate approve (\w+)", waiting.stdout + waiting.stderr)
        if not found:
            return self.judge_request(person, person.laptop, "approval", said(waiting))
        self.d.attempt("approver", f"quorate approve {found[1]} --yes")
        if self.pick(range(3)) == 0:
            self.revoke_person(person)
        self.ask(person, "approval", f"quorate request sign {found[1]}")

    def has_integrations(self):
        return (self.d.folder / "cosign.pub").exists()

    def need_integrations(self):
        need(not self.d.programs)
        if not self.has_integrations():
            self.d.set_up_integrations(self.for_ceremony())

    @step(3)
    def certify_issuing_ca(self):
        person = self.employee()
        self.need_integrations()
        file = self.new_file(person, ".crt")
        (self.d.folder / file).with_suffix(".key").unlink(missing_ok=True)
        waiting = self.d.attempt(person.laptop.name,
                                 f"quorate x509-cert --root mesh --issuing --usage both --scope svc --common-name CA -V +89d -o {file}")
        if not (found := re.search(r"quorate approve (\w+)", waiting.stderr)):
            return self.judge_request(person, person.laptop, "an issuing CA", said(waiting))
        self.d.attempt("approver", f"quorate approve {found[1]} --yes")
        self.ask(person, "an issuing CA", f"quorate request sign {found[1]}", file)

    @step(3)
    def sign_image(self, person=None):
        """Calls the plugin as cosign does."""
        person = person or self.employee()
        self.need_integrations()
        critical = {"identity": {"docker-reference": "corp.example/app"}, "type": "cosign container image signature",
                    "image": {"docker-manifest-digest": f"sha256:{len(self.d.typed):064}"}}
        (self.d.folder / "image").write_text(json.dumps({"critical": critical, "optional": None}))
        call = json.dumps({"methodName": "signMessage", "initOptions": {"keyResourceID": "images"}})
        done = self.d.attempt(person.laptop.name, f"sigstore-kms-quorate v1 '{call}' <image")
        self.judge_request(person, person.laptop, "cosign", said(done) if done.returncode else "")
        if done.returncode == 0:
            (self.d.folder / "image.sig").write_bytes(base64.b64decode(json.loads(done.stdout)["signMessage"]["signature"]))
            self.d.run("web", "openssl pkeyutl -verify -pubin -inkey cosign.pub -rawin -in image -sigfile image.sig")

    # Operators change who is who.

    @step(3)
    def list_subject(self):
        person = self.somebody(lambda person: person.is_admitted and not person.has_listed_subject)
        self.d.give_subject(person.name, person.subject)
        person.has_listed_subject = True

    @step(1)
    def mistype_subject(self):
        person = self.somebody(lambda one: one.is_admitted and not one.has_listed_subject and one.state == State.GOOD)
        other = self.somebody(lambda one: one is not person and not one.has_listed_subject)
        self.d.mistype_subject(person.name, other.subject)
        person.mistyped.add(f"login:{other.subject}")

    @step(1)
    def company_grows(self):
        """The ledgers then have the people in several parts."""
        self.d.add_staff(range(self.staff, self.staff + 80))
        self.staff += 80
        self.d.reload()

    @step(2)
    def list_account(self):
        person = self.somebody(lambda one: one.is_admitted and not one.account.is_listed and one.state == one.account.state == State.GOOD)
        self.d.give_account(person.name, person.account.key.thumb)
        person.account.is_listed = True

    @step(2)
    def change_laptop(self):
        person = self.employee()
        if self.pick(["stolen", "worn out"]) == "stolen":
            self.revoke(person.laptop, f"{person.laptop}/.ssh/id_ed25519.pub --issued")
            self.ssh_certificate(person)
        person.laptop = Revocable(f"{person.laptop}-new")
        self.d.join(person.name, person.laptop.name, rights="--replace")

    @step(3)
    def dismiss(self):
        is_tidying = self.pick(range(4)) > 0
        person = self.somebody(lambda person: person.is_admitted and (person.state == State.REVOKED or not is_tidying))
        self.d.at_nodes(f"quorate-node dismiss DIR {person} --yes")
        person.is_admitted = False

    # Revocations.

    def revoke(self, what, words):
        is_done = self.keep_list(self.pick(ADMINS), f"quorate revoke {words}", "a revocation", what.mistyped)
        self.model.revoke(what, State.REVOKED if is_done else State.UNSURE)

    @step(4)
    def revoke_person(self, person=None):
        person = person or self.somebody(lambda person: person.laptop and person.state != State.REVOKED)
        self.revoke(person, person.name)

    @step(3)
    def revoke_by_any_name(self):
        person = self.somebody(lambda person: person.names() and person.state != State.REVOKED)
        self.revoke(person, self.pick(person.names()))

    @step(3)
    def revoke_certificate(self):
        one = self.pick(self.model.valid_certificates(self.d.now()))
        forms = [one.name] + [f"{one} --batch"] * self.are_all_up() + [f"tls:{one.serial}"] * (one.by is one.person.account)
        self.revoke(one, forms[self.pick(range(len(forms)))])

    @step(1)
    def revoke_account(self):
        account = self.pick(one.by for one in self.model.certificates if one.by is one.person.account and not one.by.is_listed)
        self.revoke(account, f"ACME:{account.key.thumb}")

    @step(1)
    def subscriber_revokes(self):
        one = self.pick(one for one in self.model.valid_certificates(self.d.now()) if one.name in self.ordered and one.state == State.GOOD)
        self.d.typed.append(f"# its ACME account revokes {one}")
        self.d.subscriber(one.by.key).revoke(self.ordered[one.name])
        is_down = self.pick(range(3)) == 0
        if is_down:
            self.d.kill("front")
        self.model.revoke(one, State.UNSURE if self.d.attempt("timer", self.d.renewal("timer")).returncode else State.REVOKED)
        if is_down:
            self.d.start_front_end()

    @step(1)
    def subscriber_changes_key(self):
        """An account of its own orders, replaces its key, and revokes what the old key ordered."""
        key, file = Key(), f"rolled{len(self.d.typed)}.pem"
        try:
            certificate = self.d.order(key, file)
        except Problem:
            return  # order_by_acme judges refusals
        self.d.typed.append(f"# that account changes its key, and revokes {file}")
        subscriber = self.d.subscriber(key)
        subscriber.roll_over(Key())
        subscriber.revoke(certificate)
        if self.d.attempt("timer", self.d.renewal("timer")).returncode == 0 and not self.d.is_listed(file, "timer"):
            raise Broken(1, "the CRL lacks a certificate", file)

    @step(2)
    def refused_revocation(self):
        """One administrator has a revocation refused: a mistyped name, or the other's name with a key that may not ask for that."""
        admin = self.pick(ADMINS)
        other = ADMINS[admin == ADMINS[0]]
        words = self.pick(["login:nobody", f"{other} --key timer/.config/quorate/requester"])
        if self.d.attempt(admin, f"quorate revoke {words}").returncode == 0 and self.are_all_up():
            raise Broken(1, "a revocation of nobody ends with 0")

    @step(2)
    def killed_revocation(self):
        person = self.somebody(lambda person: person.laptop and person.state != State.REVOKED)
        done = self.d.attempt(self.pick(ADMINS), f"quorate revoke {person}", killed_at=self.pick(range(1, 200)))
        self.model.revoke(person, State.UNSURE if done.returncode else State.REVOKED)

    @step(4)
    def deliver_lists(self, home=None):
        home = home or self.pick(KEEPERS)
        if not self.keep_list(home, self.d.renewal(home), "a renewal"):
            return
        for one in self.model.valid_certificates(self.d.now()):
            if one.state == State.UNSURE:
                continue
            is_listed, kind = self.d.is_listed(one.name, home), "KRL" if one.name.endswith(".pub") else "CRL"
            if is_listed != (one.state == State.REVOKED):
                raise Broken(1 + is_listed, f"the {kind} " + ("has a good certificate" if is_listed else "lacks a certificate"), one.name)
            self.d.typed.pop()
        if (done := self.d.install_krl(home)).returncode:
            raise Broken(1, "a server refuses the newest KRL", said(done))

    # Roots.

    @step(1)
    def refresh(self):
        admin = self.for_ceremony()
        root = self.pick([self.d.user_roots[-1], self.d.list_roots[-1], "tls"] + ["mesh", "images"] * self.has_integrations())
        if self.pick(range(2)):
            self.d.lead(admin, f"quorate root refresh {root}", killed_at=self.pick(range(1, 60)))
        self.d.lead(admin, f"quorate root refresh {root}")

    @step(1)
    def replace_ca(self):
        self.d.create_successor(self.for_ceremony(), [self.d.user_roots, self.d.tls_roots][self.pick(range(2))])
        self.try_new_root(self.d.user_roots[-1])

    @step(2)
    def replace_revocation_root(self):
        self.d.replace_list_root(self.for_ceremony())

    @step(2)
    def retire_root(self):
        admin, root = self.for_ceremony(), self.pick({*self.d.list_roots[:-1], *self.d.user_roots[:-1]} - self.retired)
        self.d.retire(admin, root)
        self.retired.add(root)

    @step(2)
    def root_on_new_nodes(self):
        admin = self.for_ceremony()
        need(not self.has_jump and len(self.new_nodes) >= 2)
        new = [self.new_nodes.pop(0), self.new_nodes.pop(0)]
        self.d.add_outsiders(*new)
        if self.pick(range(2)):
            self.d.heed_lists()
        line = f"quorate root create jump --purpose ssh-user-ca --algorithm ed25519 --threshold 2 --members {self.d.members[2]},"
        if self.d.attempt(admin, line + ",".join(new)).returncode:
            self.d.heed_lists()
            self.d.run(admin, line + ",".join(new))
        self.has_jump = True
        self.try_new_root("jump")

    def try_new_root(self, root):
        for person in self.model.people:
            if person.is_admitted:
                self.ssh_certificate(person, root)

    # Nodes.

    @step(2)
    def kill_or_start_node(self):
        need(not self.restored)
        if self.are_all_up():
            node = self.pick(self.d.nodes)
            self.d.kill(node)
            if not self.d.programs:  # as Kubernetes does before each start; earlier releases lack the option
                self.d.run(node, f"quorate-node init {node} --if-missing --name {node} --quorum acme --operator ops-{node}"
                                 " --listen 127.0.0.1:1 --custody pkcs11")
        else:
            self.start_all()

    def start_all(self):
        for node in self.d.nodes:
            if node not in self.d.running:
                self.d.start(node)

    @step(1)
    def replace_node(self):
        admin, old = self.for_ceremony(), self.pick(self.d.members)
        need(self.new_nodes and not self.retired)
        if (done := self.d.replace_node(admin, old, self.new_nodes.pop(0))).returncode:
            raise Broken(2, "a node can't be replaced", said(done))
        # A client that reaches no node of its roster learns nothing, so each comes by now and then.
        for home in self.d.homes:
            self.d.attempt(home, "quorate root list")
        self.order_by_acme()
        if self.d.site:
            with self.d.gateway():
                pass
        self.d.switch_off(old)

    @step(0.5)
    def restore_old_copy(self):
        self.for_ceremony()
        node = self.pick(set(self.d.members) - self.on_postgres - self.d.archiving)
        other = self.pick(set(self.d.members) - {node})
        sign = f"quorate ssh-cert --root {self.d.user_roots[-1]} --nodes {node},{other}"
        with self.d.stopped(node):
            self.d.run(node, f"cp -a {node} copy")
        self.d.attempt("alice", f"quorate status; {sign}; {sign}; quorate status")
        with self.d.stopped(node):
            self.d.run(node, f"rm -r {node} && mv copy {node}")
        self.restored = node
        for _ in range(4):
            if self.d.attempt("alice", "quorate status").returncode == 0:
                raise Broken(3, "all is green, and a node runs on an old copy")
            self.d.attempt("alice", sign)

    @step(0.5)
    def move_to_postgres(self):
        node = self.pick(set(self.d.members) - self.on_postgres)
        need(self.d.ahead_s == 0)  # the server's clock is not moved
        self.d.move_to_postgres(node)
        self.on_postgres.add(node)

    @step(1)
    def days_pass(self):
        """Long enough for a node to archive its records."""
        admin, node = self.for_ceremony(), self.pick(self.d.members)
        need(self.d.ahead_s < 20 * DAY_S and not self.on_postgres)
        if node not in self.d.archiving:
            self.d.run(node, f"""sed -i '1i archive_after = "9d"' {node}/node.toml""")
            self.d.archiving.add(node)
        self.d.set_clocks(self.d.ahead_s + 10 * DAY_S)
        self.deliver_lists(admin)

    @step(1)
    def mistake_in_policy(self):
        """All operators make the same one, and take it back."""
        home = self.pick(KEEPERS)
        self.deliver_lists(home)
        profile = self.pick(["krl", "crl", "renew-the-list" if home == "timer" else "revoke"])
        self.d.at_nodes(f"""sed -i.good '/^name = "{profile}"/,/^requester/s/groups = .*]/groups = ["servers"]/' DIR/policy.toml""")
        self.d.reload()
        if self.d.is_green(home):
            self.found(Broken(3, f"all is green, and this home may not use the profile {profile}"))
        self.d.at_nodes("mv DIR/policy.toml.good DIR/policy.toml")
        self.d.reload()

    # Auditors.

    @step(2)
    def list_certificates(self):
        need(self.are_all_up() and not self.restored)
        admin, person = self.pick(ADMINS), self.somebody()
        who = f"--who {self.pick(person.names())}" if person.names() and self.pick(range(2)) else ""
        listed = {one["serial"]: one["state"] for one in json.loads(self.d.run(admin, f"quorate certs {who} --json"))["certificates"]}
        for one in self.model.valid_certificates(self.d.now()):
            if (one.serial in listed) != (not who or one in self.model.certificates_of(person)):
                raise Broken(4, "`certs` lists the wrong certificates", one.name)
            if one.serial in listed and one.state != State.UNSURE and (listed[one.serial] == "revoked") != (one.state == State.REVOKED):
                raise Broken(4, "`certs` shows a wrong state", one.name)

    @step(2)
    def audit(self):
        need(self.are_all_up() and not self.restored)
        admin = self.pick(ADMINS)
        traces = [f"trace {self.pick(self.model.certificates)}" for _ in self.model.certificates[:2]]
        for words in ("pull", *traces):
            if (done := self.d.attempt(admin, f"quorate audit {words}")).returncode:
                raise Broken(4, f"`audit {words.split()[0]}` accuses honest nodes", said(done))
        # A request that was killed or refused may stand in too few ledgers. One that was signed may not.
        serials = {one.serial for one in self.model.certificates}
        listed = json.loads(self.d.run(admin, "quorate certs --all --json"))["certificates"]
        done = self.d.attempt(admin, "quorate audit verify --json")
        if any(one["serial"] in serials and one["request"] in done.stdout for one in listed) or \
                any(one["kind"] != "too_few_ledgers" for one in json.loads(done.stdout)["findings"]):
            raise Broken(4, "`audit verify` accuses honest nodes", said(done))

    @step(1)
    def settle(self):
        """No certificate that somebody got may be revoked by this."""
        admin = self.for_ceremony()
        need(not self.d.programs)
        self.d.attempt(admin, "quorate audit pull")
        if self.keep_list(admin, "quorate audit settle --reason 'a request failed'", "settling"):
            self.d.run(admin, "quorate audit verify")
        self.deliver_lists(admin)

    # Bad luck.

    @step(1)
    def revoke_from_full_home(self):
        admin, person = self.for_ceremony(), self.employee()
        self.d.attempt(admin, "quorate root list")
        with self.d.full_disk(admin):
            done = self.d.attempt(admin, f"quorate revoke {person.name}")
        self.model.revoke(person, State.UNSURE if done.returncode else State.REVOKED)
        if "is in force" in done.stderr and self.d.attempt(person.laptop.name, "quorate ssh-cert -o late-cert.pub").returncode == 0:
            raise Broken(1, "a list is said to be in force, and is not", said(done))
        self.revoke_person(person)

    def go_on_beside(self, node, admin):
        """That node's disk is full or damaged."""
        other = self.pick(one for one in self.d.members if one != node)
        tried = self.d.attempt(admin, f"quorate ssh-cert --root {self.d.user_roots[-1]} --nodes {node},{other} --timeout 2")
        if "ledger_unavailable" in tried.stderr and self.d.attempt(admin, "quorate doctor").returncode == 0:
            raise Broken(3, "all is green, and a node can't write", said(tried))
        person = self.employee()
        self.ssh_certificate(person)
        self.revoke_person(person)

    @step(1)
    def fill_disk_of_node(self):
        admin, node = self.for_ceremony(), self.pick(set(self.d.members) - self.on_postgres)
        need("delta" in self.new_nodes and self.employee())
        with self.d.full_disk(node):
            self.go_on_beside(node, admin)

    @step(1)
    def damage_page(self):
        admin, node = self.for_ceremony(), self.pick(set(self.d.members) - self.on_postgres)
        need("delta" in self.new_nodes and self.employee())
        self.d.kill(node)
        put_back = self.d.zero_page(node, "text")
        try:
            self.d.start_if_it_can(node)
            self.go_on_beside(node, admin)
        finally:
            self.d.kill(*{node} & set(self.d.running))
            put_back()
            self.d.start(node)

    @step(3)
    def revoke_with_stale_index(self):
        """The index of the ledgers is from before the person's last certificate, or is damaged, or its making was killed."""
        admin, person = self.pick(ADMINS), self.employee()
        index, fate = f"{admin}/.config/quorate/audit/index", self.pick(["behind", "damaged", "killed"])
        self.d.attempt(admin, f"quorate audit pull; cp -a {index} old-index")
        self.tls_certificate(person)
        self.d.attempt(admin, "quorate audit pull", killed_at=self.pick(range(1, 120)) if fate == "killed" else None)
        if fate == "behind":
            self.d.attempt(admin, f"rm -r {index}; mv old-index {index}")
        if fate == "damaged":
            place = self.pick(range(1000, 4000, 100))
            self.d.attempt(admin, f"for file in {index}/*/*; do dd if=/dev/zero of=$file bs=1 seek={place} count=999 conv=notrunc; done")
        self.d.run(admin, "rm -rf old-index")
        is_done = self.keep_list(admin, f"quorate revoke {person.name}", "a revocation", person.mistyped)
        self.model.revoke(person, State.REVOKED if is_done else State.UNSURE)
        self.deliver_lists(admin)

    def compare_without_index(self):
        """Where a file stands in the place of its folder, the commands read every record."""
        admin = self.pick(ADMINS)
        index, names = f"{admin}/.config/quorate/audit/index", [name for one in self.model.people for name in one.names()]
        lines = ["certs", "certs --name deploy", "certs --ending 100d", "audit show --since 5d", "audit show --root tls",
                 "audit show --code revoked", *(f"audit trace --offline {one}" for one in self.model.certificates[-3:])]
        for name in {self.pick(names) for _ in names[:3]}:
            lines += [f"certs --who {name} --all", f"audit show --who {name}"]
        script = "".join(f"quorate {line} --json; echo {line}: $?;" for line in lines)
        with_it = self.d.run(admin, f"quorate audit pull >/dev/null; {script}")
        if self.d.programs and not (self.d.folder / index).exists():
            return  # an earlier release
        without = self.d.run(admin, f"mv {index} index && touch {index} || exit; {script} rm {index}; mv index {index}")
        if with_it != without:
            difference = difflib.unified_diff(with_it.splitlines(), without.splitlines(), lineterm="")
            raise Broken(4, "a command prints something else without the index", "\n".join(difference))

    def look_back(self):
        """The last step of each walk: the revoked try every road, and the administrators are still in."""
        self.start_all()
        for person in self.model.people:
            if person.state == State.REVOKED and person.is_admitted:
                self.tls_certificate(person)
                if self.has_integrations():
                    self.sign_image(person)
                if self.d.site and not self.restored:
                    self.visit_gateway(person)
                for root in [self.d.user_roots[-1]] + ["jump"] * self.has_jump:
                    self.ssh_certificate(person, root)
            if person.state == State.REVOKED:
                self.log_in(person)
            if person.account.state == State.REVOKED:
                self.order_by_acme(person)
        for admin in ADMINS:
            if (done := self.d.attempt(admin, f"quorate ssh-cert --root {self.d.user_roots[-1]}")).returncode:
                raise Broken(2, "an administrator is shut out", said(done))
        self.deliver_lists()
        if not self.restored:
            self.list_certificates()
            self.compare_without_index()
            self.audit()
