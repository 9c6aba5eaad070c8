"""The quorum of docs/run/local-files.md in one folder, with logins and ACME, and the commands of the guides. It judges nothing.

Each node and each person's computer is a folder of that name. alice and adam are administrators, `timer` renews the lists,
and approver approves files. All that is typed is kept in `typed`.
"""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import sqlite3
import subprocess
import tempfile
import time

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from acme_client import Client, b64, sha256
from name_server import Resolver, Zone
from namespace import is_listening, wait_for
from policy_text import PEOPLE, profile
from ports import reserve_port
from provider import Provider
from saved_request import put_certificate_for_key
from stock_servers import Postgres, url_of

ADMINS = ("alice", "adam")
PATIENCE_S = 180
DAY_S = 86400
POLICY = (profile("engineer-tls", "tls", "x509", PEOPLE, groups=["engineers"])
          + profile("acme", "tls", "x509", 'x509 = { usages = ["server"], dns = ["**.corp.example"], max_validity = "90d" }',
                    'acme = { accounts = "any", methods = ["dns-01"], per_name = "1000/1d" }', groups=())
          + profile("jump", "jump", "ssh-user", 'ssh = { principals = ["{person}", "deploy"], max_validity = "12h" }',
                    groups=["engineers"]))
INTEGRATIONS = (profile("images", "images", "cosign", 'cosign.repositories = ["corp.example/*"]', groups=["engineers"])
                + profile("mesh", "mesh", "issuing-ca", 'approval = [{ count = 1, groups = ["approvers"] }]',
                          'x509 = { usages = ["server", "client"], dns = ["svc"], common_name = "CA", max_validity = "90d" }',
                          groups=["engineers"])
                + profile("mesh-crl", "mesh", "crl", groups=["admins", "timers"]))


class Broken(AssertionError):
    """One of the five rules of model.py does not hold. `what` is the same whenever it breaks in this way."""

    def __init__(self, rule, what, details=""):
        super().__init__(f"rule {rule}: {what}\n{details}")
        self.title = f"rule {rule}: {what}"


def said(done):
    return f"`{done.args}` ended with {done.returncode}:\n{done.stdout}{done.stderr}"


class Deployment(contextlib.ExitStack):
    left_out_roots = "tls,ssh-hosts"

    def __init__(self, build, programs=None):
        """`build` is the folder bin/ of a build. `programs` has other folders for some places, or under None for all."""
        super().__init__()
        self.build, self.programs = pathlib.Path(build).resolve(), dict(programs or {})
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="walk-"))
        self.callback(shutil.rmtree, self.folder)
        self.callback(lambda: self.kill(*self.running))
        self.typed, self.running, self.ahead_s = [], {}, 0
        self.nodes, self.members, self.homes = [], [], []
        self.list_roots, self.user_roots, self.tls_roots = ["revocations"], ["ssh-users"], ["tls"]
        self.postgres, self.archiving = None, set()
        self.site = None  # of the gateway
        self.bad_disks = set()  # the places that have tests/lifecycle/bad_disk.cpp

    def now(self):
        return int(time.time()) + self.ahead_s

    def shim(self, name):
        return self.build / f"../tests/lifecycle/libquorate_{name}.so"

    def environment(self, place):
        programs = self.programs.get(place) or self.programs.get(None) or self.build
        shims = ["moved_clock"] + ["bad_disk"] * (place in self.bad_disks)
        return {name: value for name, value in os.environ.items() if name.endswith(("SAN_OPTIONS", "SYMBOLIZER_PATH"))} | {
            "PATH": f"{programs}:{os.environ['PATH']}", "HOME": str(self.folder / place), "TMPDIR": str(self.folder),
            "LD_PRELOAD": " ".join(str(self.shim(name)) for name in shims), "QUORATE_TEST_CLOCK": str(self.folder / "clock"),
            "QUORATE_TEST_DISK": str(self.folder.resolve() / place)}

    def attempt(self, place, line, killed_at=None):
        """`killed_at` is the number of a crash point: tests/lifecycle/crash_points.cpp."""
        self.typed.append(f"{place}$ {line}" + (f"    # killed at its crash point {killed_at}" if killed_at else ""))
        environment = self.environment(place)
        if killed_at:
            environment["LD_PRELOAD"] += f" {self.shim('crash_points')}"
            environment |= {"QUORATE_TEST_CRASH_AT": str(killed_at), "QUORATE_TEST_CRASH_WIDELY": "1"}
        with subprocess.Popen(line, shell=True, cwd=self.folder, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, text=True, start_new_session=True) as process:
            try:
                out, complaints = process.communicate(timeout=PATIENCE_S)
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, signal.SIGKILL)
                raise Broken(5, "a command hangs", line) from None
        done = subprocess.CompletedProcess(line, process.returncode, out, complaints)
        if done.returncode:
            self.typed[-1] += f"    # exit {done.returncode}"
        if "Sanitizer" in complaints or not (0 <= done.returncode < 126 or killed_at and done.returncode in (-9, 137)):
            raise Broken(5, "a command crashed", said(done))
        return done

    def run(self, place, line):
        done = self.attempt(place, line)
        if done.returncode:
            raise Broken(2, f"`{' '.join(line.split()[:2])}` fails", said(done))
        return done.stdout

    def at_nodes(self, line):
        for node in self.nodes:
            self.run(node, line.replace("DIR", node))

    def append(self, place, file, text):
        self.run(place, f"printf '%s\\n' {shlex.join(text.strip().splitlines())} >>{file}")

    def reload(self):
        for node in self.nodes:
            if node in self.running:
                self.run(node, f"quorate-node reload {node}")

    # Servers.

    def log(self, name):
        return (self.folder / f"{name}.log").read_text(errors="replace")

    def serve(self, name, line, is_ready):
        self.typed.append(f"{name}$ {line} &")
        with open(self.folder / f"{name}.log", "w") as log:
            self.running[name] = subprocess.Popen(f"exec {line}", shell=True, cwd=self.folder, env=self.environment(name),
                                                  stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        wait_for(f"{name} to start", lambda: self.check_servers() or is_ready())

    def check_servers(self):
        for name, process in self.running.items():
            if process.poll() is not None:
                raise Broken(5, "a server has ended", f"{name}:\n{self.log(name)[-3000:]}")

    def start(self, node, options=""):
        # A segment of the archive would otherwise have 65,536 records.
        is_small = node in self.archiving and not self.programs
        program = "quorate-node run --small-segments" if is_small else "quorate-node run"
        self.serve(node, f"{program} {node} {options}", lambda: "listening on" in self.log(node))

    def start_if_it_can(self, node):
        """A node that meets a damaged page while it starts ends with 2."""
        try:
            self.start(node)
        except Broken:
            if self.running[node].poll() != 2:
                raise
            del self.running[node]

    def kill(self, *names):
        for name in names:
            self.typed.append(f"{name}$ kill -9 %1")
            process = self.running.pop(name)
            process.kill()
            process.wait()

    @contextlib.contextmanager
    def stopped(self, *nodes, options=""):
        running = [node for node in nodes if node in self.running]
        self.kill(*running)
        yield
        for node in running:
            self.start(node, options)

    def start_front_end(self):
        self.serve("front", "quorate-acme run front", lambda: "the directory is" in self.log("front"))

    def set_clocks(self, ahead_s):
        with self.stopped(*self.nodes, options="--accept-clock"):
            self.typed.append(f"# all clocks move by {(ahead_s - self.ahead_s) // DAY_S} days")
            self.ahead_s = ahead_s
            (self.folder / "clock").write_text(str(ahead_s))

    # Bad luck.

    @contextlib.contextmanager
    def full_disk(self, place):
        with self.stopped(place):
            self.bad_disks.add(place)
        self.run(place, f"touch {place}.full")
        try:
            yield
        finally:
            self.run(place, f"rm {place}.full")

    def zero_page(self, node, table):
        """The table's last, in a stopped node. Returns a function that puts it back."""
        file = self.folder / node / "node.db"
        with contextlib.closing(sqlite3.connect(file)) as database:
            offset, size = database.execute("SELECT pgoffset, pgsize FROM dbstat WHERE name = ? AND pagetype = 'leaf'"
                                            " ORDER BY path DESC", (table,)).fetchone()

        def swap(page):
            self.typed.append(f"# {node}/node.db: the last page of `{table}` is {'put back' if any(page) else 'zeroed'}")
            with file.open("r+b") as opened:
                before = os.pread(opened.fileno(), size, offset)
                os.pwrite(opened.fileno(), page, offset)
            return before
        sound = swap(bytes(size))
        return lambda: swap(sound)

    # Nodes.

    def create_node(self, name, people, validates=True):
        self.run(name, f"ssh-keygen -q -t ed25519 -N '' -f {name}.operator")
        self.run(name, f"quorate-node init {name} --name {name} --quorum acme --operator ops-{name} --operator-key {name}.operator.pub"
                       f" --listen 127.0.0.1:{reserve_port()} --custody pkcs11 {people} --card {name}.card")
        if validates:
            self.append(name, f"{name}/node.toml", f'[validation]\nresolvers = ["127.0.0.1@{self.resolver.server_address[1]}"]\n'
                                                   f'reach = ["127.0.0.1/32"]\nprober = "{self.folder}/prober.sock"')
        self.nodes.append(name)

    def add_node(self, name, **how):
        self.run(self.members[0], f"quorate-node export {self.members[0]} -o {name}.export")
        self.create_node(name, f"--adopt {name}.export --yes", **how)
        self.start(name)

    def accept_all(self):
        for node in self.nodes:
            if self.attempt(node, f"quorate-node accept {node} --all --key {node}.operator --yes").returncode:
                self.typed.pop()

    def lead(self, admin, line, killed_at=None):
        """A creation or refresh."""
        return self.attempt(admin, line, killed_at) if killed_at else self.run(admin, line)

    def with_consent(self, admin, line):
        return self.while_accepting(lambda: self.attempt(admin, f"{line} --wait"))

    def while_accepting(self, act):
        """Runs a command that waits for the operators, who accept meanwhile."""
        with concurrent.futures.ThreadPoolExecutor() as beside:
            command = beside.submit(act)
            while concurrent.futures.wait([command], 0.5).not_done:
                self.accept_all()
        return command.result()

    def retire(self, admin, root):
        self.attempt(admin, f"quorate root retire {root}")
        self.accept_all()
        self.run(admin, f"quorate root retire {root}")

    def replace_node(self, admin, old, new, **how):
        self.add_node(new, **how)
        done = self.with_consent(admin, f"quorate root reshare --all --replace {old}={new}.card")
        self.members[self.members.index(old)] = new
        return done

    def switch_off(self, node):
        for admin in ADMINS:
            self.attempt(admin, "quorate status; quorate audit pull")
        self.kill(node)
        self.nodes.remove(node)
        for admin in ADMINS:
            self.attempt(admin, f"quorate roster remove {node}")
        self.publish_roster()

    def publish_roster(self):
        """A home pins a root on the word of most of its roster. Where nodes hold different roots, former nodes must not count."""
        self.run("alice", "quorate roster show >acme-public/roster.toml")
        for home in self.homes if len(self.nodes) > len(self.members) else ():
            self.run(home, "cp acme-public/roster.toml ~/.config/quorate")

    def add_outsiders(self, *names):
        for name in names:
            self.add_node(name)
        for home in self.homes:
            self.run(home, "quorate roster add " + " ".join(f"{name}.card" for name in names))
        self.publish_roster()

    def heed_lists(self):
        for node in (node for node in self.nodes if node not in self.members):
            with self.stopped(node):
                for root in self.list_roots:
                    self.run(node, f"quorate-node list trust {node} acme-public/{root}.pub")

    def move_to_postgres(self, node):
        self.postgres = self.postgres or self.enter_context(Postgres()).make()
        self.postgres.create_database(node)
        with self.stopped(node):
            self.run(node, f"umask 077; echo {self.postgres.password} >{node}/password")
            self.run(node, f"quorate-node database move {node} --to {url_of(node, self.postgres)} --replica one"
                           f" --password-file {self.folder}/{node}/password")

    # Roots.

    def add_policy(self, text):
        for node in self.nodes:
            self.append(node, f"{node}/policy.toml", text)
        self.reload()

    def set_up_integrations(self, admin):
        self.add_policy(INTEGRATIONS)
        for root in ("images --purpose cosign", "mesh --purpose x509-ca --subject CN=mesh --scope svc --issuing --usage both"):
            self.lead(admin, f"quorate root create {root} --threshold 2 --members {','.join(self.members)}")
        self.run(admin, "quorate root show images --format pem >cosign.pub")

    def create_successor(self, admin, roots):
        new = f"{roots[0]}-{len(roots) + 1}"
        self.lead(admin, f"quorate root create {new} --like {roots[-1]}")
        self.at_nodes(f"quorate-node replace-root DIR {roots[-1]} {new} --renewals-from now --yes")
        roots.append(new)
        return new

    def replace_list_root(self, admin):
        new = self.create_successor(admin, self.list_roots)
        self.run(admin, f"quorate trust renew --add {new}")
        self.run(admin, f"""quorate trust draft | sed 's/^root = .*/root = "{new}"/' >{new}.toml""")
        self.run(admin, f"quorate trust propose {new}.toml")
        self.run(admin, f"quorate root show {new} --format ssh >acme-public/{new}.pub")

    # People.

    def join(self, name, home=None, options="", rights="--group engineers"):
        home = home or name
        (self.folder / home).mkdir(exist_ok=True)
        roster = "--roster acme-public/roster.toml" if self.members else ""
        self.run(home, f"quorate join {name} {options} {roster} -o {home}.card")
        self.homes.append(home)
        self.at_nodes(f"quorate-node admit DIR {home}.card {rights} --yes")

    def add_staff(self, numbers, folders=None):
        """People who never ask for anything. The nodes have yet to reload."""
        for number in numbers:
            key = Ed25519PrivateKey.generate().public_key().public_bytes(Encoding.OpenSSH, PublicFormat.OpenSSH).decode()
            for node in folders or self.nodes:
                (self.folder / node / f"people.d/staff{number}.toml").write_text(
                    f'version = 1\nname = "staff{number}"\nkeys = ["{key}"]\ngroups = ["engineers"]\n')
        self.typed.append(f"# people.d gets staff{numbers[0]} to staff{numbers[-1]}")

    def ask_behind_certificate(self, home, options, file):
        """For a new key. The request's signature has a certificate of another CA in the place of the home's key."""
        name = f"request{len(self.typed)}"
        saved = self.attempt(home, f"ssh-keygen -q -t ed25519 -N '' -f {name} && cp ~/.ssh/id_ed25519.pub {name}-own.pub &&"
                                   f" ssh-keygen -q -s {name} -I x {name}-own.pub &&"
                                   f" quorate ssh-cert {name}.pub {options} --save {name}.req")
        if saved.returncode:
            return saved
        self.typed.append(f"# {name}-own-cert.pub goes into the signature of {name}.req")
        put_certificate_for_key(self.folder / f"{name}.req", self.folder / f"{name}-own-cert.pub")
        return self.attempt(home, f"quorate request sign {name}.req -o {file}")

    def mistype_subject(self, name, subject):
        """The operators take it back at once."""
        self.give_subject(name, subject)
        self.at_nodes(f"sed -i 1d DIR/people.d/{name}.toml")
        self.reload()

    def give(self, name, setting):
        self.at_nodes(f"sed -i '1i {setting}' DIR/people.d/{name}.toml")
        self.reload()

    def give_account(self, name, thumb):
        self.give(name, f'acme = ["{thumb}"]')

    def give_subject(self, name, subject):
        self.give(name, f'oidc = [{{ issuer = "login", subject = "{subject}" }}]')

    def log_in(self, subject, address, file, quirks=""):
        """From a computer that no node knows, with a new key. provider.py has the quirks."""
        home = f"guest{len(self.typed)}"
        (self.folder / home).mkdir()
        return self.attempt(home, f"WHO='sub={subject}&email={address}{quirks}' BROWSER=./browser quorate login"
                                  " --roster acme-public/roster.toml"
                                  f" --ca-file provider.pem --port {self.login_port} --user {address.split('@')[0]}"
                                  f" && cp ~/.ssh/id_ed25519-cert.pub {file}")

    def subscriber(self, key):
        return Client(f"{self.acme_url}/directory", None, key).register()

    def order(self, key, file):
        """Raises the front end's Problem."""
        def dns_01(name, _, proof):
            self.zone[f"_acme-challenge.{name}", "TXT"] = [b64(sha256(proof.encode()))]
        name = f"host{len(self.typed)}.corp.example"
        self.typed.append(f"# the ACME account {key.thumb} orders {name}, as {file}")
        certificate = self.subscriber(key).obtain([name], dns_01)
        (self.folder / file).write_bytes(certificate.chain)
        return certificate

    # Verifiers.

    def set_up_gateway(self):
        """Without a proxy, so that its only page is /quorate/whoami."""
        self.site = f"http://127.0.0.1:{reserve_port()}"
        init = f"quorate-gateway init --prefix gw --name gw --from acme-public --proxy none --site {self.site} --group engineers --no-wait"
        self.attempt("gw", init)
        self.at_nodes("quorate-node admit DIR gw/etc/quorate/gw.card --yes")
        self.run("gw", init)

    @contextlib.contextmanager
    def gateway(self):
        """It asks the nodes for the newest list when it starts."""
        self.serve("gw", "quorate-gateway run gw/etc/quorate/gateway.toml", lambda: "listens on" in self.log("gw"))
        try:
            yield
        finally:
            self.kill("gw")

    def renewal(self, home):
        """As deploy/systemd/quorate-renew.service, or by hand."""
        renew, krl = f"quorate revoke --renew --to {home}/trust", f"quorate krl make --renew --to {home}/trust"
        if home != "timer":
            return f"{renew} && {krl}"
        return f"quorate trust update --to timer/trust; {renew} --acme {self.acme_url} --gap 0s && {krl}"

    def install_krl(self, home):
        return self.attempt("web", f"quorate krl install {home}/trust/revocation.krl revoked_keys"
                                   f" --signer acme-public/{self.list_roots[-1]}.pub")

    def is_listed(self, file, home):
        """By OpenSSH or OpenSSL, in the trust folder that this home wrote."""
        if file.endswith(".pub"):
            done = self.attempt("web", f"ssh-keygen -Q -f {home}/trust/revocation.krl {file}")
        else:
            done = self.attempt("web", f"cat {home}/trust/*.pem {home}/trust/*.crl >trusted;"
                                       f" openssl verify -crl_check -CAfile trusted {file}")
        if done.returncode and not re.search("REVOKED|certificate revoked", done.stdout + done.stderr):
            raise Broken(2, "a verifier can't use the list", said(done))
        return done.returncode != 0

    def is_green(self, home):
        return self.attempt(home, "quorate status && quorate doctor").returncode == 0

    def deploy(self):
        self.run("provider", "openssl req -x509 -newkey ed25519 -nodes -keyout provider.key -out provider.pem -days 999"
                             " -subj /CN=provider -addext subjectAltName=IP:127.0.0.1")
        provider = self.provider = self.enter_context(Provider(self.folder / "provider.pem", self.folder / "provider.key", self.now))
        (self.folder / "browser").write_text('#!/bin/sh\nexec curl -sfL --cacert provider.pem "$1&$WHO"\n')
        (self.folder / "browser").chmod(0o755)
        self.zone, self.login_port, front = Zone(), reserve_port(), f"127.0.0.1:{reserve_port()}"
        self.resolver, self.acme_url = self.enter_context(Resolver("127.0.0.1", self.zone, 0)), f"http://{front}"
        self.serve("prober", "quorate-prober --socket prober.sock", lambda: is_listening(self.folder / "prober.sock"))
        for name, options in (("alice", "--admin"), ("adam", "--admin"), ("timer", "--timer"), ("approver", "")):
            self.join(name, options=options)
        for name in ("alpha", "bravo", "charlie"):
            self.create_node(name, "--usual-profiles corp.example --admin alice.card --admin adam.card --timer timer.card")
        self.members = list(self.nodes)
        for home in self.homes:
            self.run(home, "quorate roster add alpha.card bravo.card charlie.card")
        made = json.loads(self.run("front", f"quorate-acme init front --url {self.acme_url} --listen {front} --tls none"
                                            " --roster alice/.config/quorate/roster.toml --root tls --json"))
        self.at_nodes("""sed -i 's/^principals = ."{person}"/&, "deploy"/; s/adds = "nothing"/adds = "x509"/' DIR/policy.toml""")
        self.at_nodes("quorate-node admit DIR approver.card --group approvers --yes")
        self.at_nodes(f"quorate-node allow-login DIR --issuer {provider.url} --client-id quorate --claim groups=eng"
                      " --email-domain corp.example --email-domain lab.example --ca-file provider.pem --yes")
        for node in self.nodes:
            self.append(node, f"{node}/policy.toml", POLICY)
            self.append(node, f"{node}/node.toml", made["node_client"])
            self.start(node)
        self.run("alice", f"quorate setup roots --domain corp.example --without {self.left_out_roots}")
        self.run("alice", "quorate root create tls --purpose x509-ca --algorithm ed25519 --threshold 2 --members alpha,bravo,charlie"
                          " --subject CN=tls --scope corp.example")
        self.run("timer", "quorate setup timer --home timer/.config/quorate --to timer/trust --no-start")
        self.run("adam", "quorate status")
        self.start_front_end()
        self.typed.clear()
        return self
