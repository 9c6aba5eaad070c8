"""All that ACME takes, as real processes: nodes with a resolver and a prober each, a front end, and a subscriber's machine.

    namespace.enter()
    with Site(programs) as site:
        site.q.make(3)
        site.prepare()                      # the settings are written, and may be changed
        site.start()
        site.client().obtain(["web.corp.example"], site.host.http_01)

The root is `tls`, with its certificate in tls.pem. Every name below corp.example leads to `site.host`.
"""

import contextlib
import itertools
import json
import re
import shlex
import shutil
import subprocess
import sys
import unittest
import urllib.request

import policy_text
from acme_client import Client, Problem, is_address
from local_quorum import Quorum
from name_server import Resolver, Zone
from namespace import is_listening, wait_for
from web_host import HTTP_PORT, TLS_PORT, WebHost

URL = "https://acme.corp.example:8443"
METRICS = "127.0.0.1:8444"
IDENTITY = "ca.corp.example"
OWNER = "127.0.1.1"
REACH = "127.0.1.0/24"
ANY = f'accounts = "any", identity = "{IDENTITY}", methods = ["http-01", "dns-01", "tls-alpn-01", "dns-persist-01"]'
NAMES = f'usages = ["server", "client"], dns = ["**.corp.example"], wildcards = true, ip = ["{REACH}"], max_validity = "90d"'


class AcmeQuorum(Quorum):
    """Its nodes' resolvers are at 127.0.NETWORK.1 and up. Each process has a log, NAME.log."""

    def __init__(self, programs, zone=None, network=53):
        super().__init__(programs)
        self.zone, self.network, self.resolvers = zone, network, {}

    def __exit__(self, failure, *_):
        if failure:
            self.print_logs()
        reports = [text for log in self.logs() if re.search("Sanitizer|: runtime error: ", text := log.read_text(errors="replace"))]
        for resolver in self.resolvers.values():
            resolver.__exit__()
        super().__exit__()
        assert not reports, reports[0][-6000:]

    def logs(self):
        return sorted([*self.folder.glob("*.log"), *self.folder.glob("q/**/log")])

    def print_logs(self):
        for log in self.logs():
            print(f"\n--- the end of {log}", *log.read_text(errors="replace").splitlines()[-25:], sep="\n", file=sys.stderr)

    def log(self, name):
        file = self.folder / f"{name}.log"
        return file.read_text(errors="replace") if file.exists() else ""

    def spawn(self, name, *command, environment=None):
        assert name not in self.running, name
        with open(self.folder / f"{name}.log", "a") as log:
            self.running[name] = subprocess.Popen(command, cwd=self.folder, env=self.environment | (environment or {}),
                                                  stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def wait_until(self, name, condition):
        """The process must live meanwhile."""
        def holds():
            assert self.running[name].poll() is None, f"{name} has ended:\n{self.log(name)[-3000:]}"
            return condition()
        return wait_for(name, holds)

    def start(self, *names):
        """Nodes, and those of their probers that don't run. Returns when they listen."""
        for name in names:
            prober, socket = f"{name}-prober", self.folder / f"{name}.sock"
            if prober not in self.running:
                self.spawn(prober, "quorate-prober", "--socket", socket)
            self.wait_until(prober, lambda: is_listening(socket))
        before = {name: self.log(name).count("listening on") for name in names}
        for name in names:
            self.spawn(name, "quorate-node", "run", self.node(name))
        for name in names:
            self.wait_until(name, lambda: self.log(name).count("listening on") > before[name])

    def write(self, file, content):
        (self.folder / file).write_bytes(content.encode() if isinstance(content, str) else content)
        return self.folder / file

    def allow_orders(self, profile, acme=ANY, more="", root="tls", per_name="100000/1d"):
        rules = f"x509 = {{ {NAMES} }}", f'acme = {{ {acme}, per_name = "{per_name}" }}', more
        self.add_policy(policy_text.profile(profile, root, "x509", *rules, groups=()))

    def admit(self, front_end, root):
        """`front_end` is what `quorate-acme init` printed."""
        for place, name in enumerate(self.names(), 1):
            resolver = self.resolvers[name] = Resolver(f"127.0.{self.network}.{place}", self.zone)
            self.edit("node.toml", lambda text: f"""{text}
{front_end["node_client"]}
[validation]
resolvers = ["{resolver.address}"]
reach = ["{REACH}"]
prober = "{self.folder}/{name}.sock"
http_port = {HTTP_PORT}
tls_port = {TLS_PORT}
""", [name])
        self.add_policy(policy_text.profile(f"{root}-crl", root, "crl"))

    def create_root(self, root, algorithm="ed25519"):
        self.run(f"quorate root {'create' if algorithm == 'ed25519' else 'deal'} {root} --purpose x509-ca --algorithm {algorithm}"
                 f" --threshold 2 --members {','.join(self.names())} --subject CN={root} --scope corp.example,127.0.0.0/8"
                 f" && quorate root show {root} --format x509 >{root}.pem")

    def approvals(self, root="tls"):
        """The approving verdicts of all ledgers."""
        records = map(json.loads, self.run(f"quorate audit pull >&2 && quorate audit export --root {root}").stdout.splitlines())
        return [record for record in records if record.get("decision") == "approve"]


class Site(contextlib.ExitStack):
    """The front end has the folder and the name `front`."""

    def __init__(self, programs, root="tls"):
        super().__init__()
        self.root = root
        self.q = self.enter_context(AcmeQuorum(programs))
        (self.q.folder / "txt").mkdir()
        self.zone = self.q.zone = Zone(self.q.folder / "txt")
        self.zone["*.corp.example", "A"] = [OWNER]
        self.host = self.add_host(OWNER)
        self.roots = self.q.folder / f"{root}.pem"
        self.quorums = [self.q]
        self.sources = (f"127.0.{3 + number // 250}.{1 + number % 250}" for number in itertools.count())

    def add_host(self, address):
        return self.enter_context(WebHost(address, self.zone))

    def prepare(self, options="", **profile):
        """`options` are for `quorate-acme init`, the rest for the nodes' profile `acme`. The front end calls that one `servers`."""
        self.made = json.loads(self.q.run(f"quorate-acme init front --url {URL} --listen 127.0.0.1:8443 --roster q/client/roster.toml"
                                          f" --root {self.root} --identity {IDENTITY} --metrics {METRICS} --json {options}").stdout)
        self.q.admit(self.made, self.root)
        self.q.add_policy(self.made["policy_front"])
        self.q.allow_orders("acme", root=self.root, **profile)

    def edit_settings(self, change):
        self.q.write("front/acme.toml", change((self.q.folder / "front/acme.toml").read_text()))

    def offer(self, name, sources=(("tls", "acme"),), validity="90d", usages=("server",)):
        """A profile of the front end. Each source is a root and a profile of its nodes."""
        listed = ", ".join(f'{{ root = "{root}", profile = "{profile}" }}' for root, profile in sources)
        self.edit_settings(lambda text: f'{text}\n[[profile]]\nname = "{name}"\nvalidity = "{validity}"\n'
                           f'usages = {json.dumps(usages)}\nfrom = [{listed}]\n')

    def add_profile(self, name, acme, **how):
        """At the nodes and at the front end."""
        self.q.allow_orders(name, acme, **how)
        self.offer(name, [("tls", name)])

    def add_quorum(self, root):
        """Another, with its own nodes, resolvers and root. It runs when this returns."""
        other = self.enter_context(AcmeQuorum(self.q.programs, self.zone, 53 + len(self.quorums)))
        self.quorums.append(other)
        other.make(3)
        other.admit(self.made, root)
        other.allow_orders("acme", root=root)
        other.start(*other.names())
        other.create_root(root)
        home = self.q.folder / "front" / root
        home.mkdir(0o700)
        shutil.copy(other.home / "roster.toml", home)
        shutil.copy(self.q.folder / "front/client/identity.key", home)
        shutil.copy(other.folder / f"{root}.pem", self.q.folder)
        self.edit_settings(lambda text: f'{text}\n[[root]]\nname = "{root}"\nhome = "{root}"\n')
        return other

    def start(self, algorithm="ed25519"):
        self.q.start(*self.q.names())
        self.q.create_root(self.root, algorithm)
        self.start_front_end()

    def start_front_end(self, environment=None):
        """Stops the one that runs."""
        if "front" in self.q.running:
            self.q.kill("front")
        before = self.q.log("front").count("the directory is")
        self.q.spawn("front", "quorate-acme", "run", "front", environment=environment)
        self.q.wait_until("front", lambda: self.q.log("front").count("the directory is") > before)

    def stranger(self, key=None, path=""):
        """Without an account. Each comes from an address of its own, and so has limits of its own."""
        return Client(f"{URL}{path}/directory", self.roots, key, next(self.sources))

    def client(self, key=None, path=""):
        return self.stranger(key, path).register()

    def metrics(self):
        with urllib.request.urlopen(f"http://{METRICS}/metrics") as answer:
            return answer.read().decode()

    def metric(self, name, **labels):
        """The sum of the series that have these labels."""
        series = re.findall(rf"^quorate_acme_{name}(\{{.*\}})? (\S+)$", self.metrics(), re.M)
        return sum(float(value) for found, value in series if all(f'{label}="{text}"' in found for label, text in labels.items()))

    def verify(self, chain, name, root="tls"):
        """OpenSSL takes the chain, which is in leaf.pem afterwards, for a server of that name."""
        self.q.write("leaf.pem", chain)
        identity = f"-verify_ip {name}" if is_address(name) else f"-verify_hostname {shlex.quote(name.replace('*', 'any'))}"
        self.q.run(f"openssl verify -x509_strict -CAfile {root}.pem -purpose sslserver {identity} leaf.pem")

    def renew_lists(self, url=URL):
        """What the timer does. Returns what it complains of."""
        return self.q.run(f"quorate revoke --renew --acme {url} --gap 0s --to trust").stderr

    def is_revoked(self, chain):
        """By OpenSSL, which must take the CRL itself."""
        self.q.write("leaf.pem", chain)
        judged = self.q.run(f"openssl verify -crl_check -CAfile {self.root}.pem -CRLfile trust/{self.root}.crl leaf.pem", None)
        assert judged.returncode == 0 or "certificate revoked" in judged.stderr, judged.stderr
        return judged.returncode != 0


def refusal(action, *arguments, **options):
    """The Problem that the action must end with."""
    try:
        action(*arguments, **options)
    except Problem as problem:
        return problem
    raise AssertionError(f"{action.__name__}{arguments} was not refused")


class Case(unittest.TestCase):
    """The tests of a class share a site, which `set_up_site()` makes. One that fails prints the logs' ends."""

    programs = None

    @classmethod
    def setUpClass(cls):
        with contextlib.ExitStack() as unless_it_starts:
            site = cls.site = unless_it_starts.enter_context(Site(cls.programs))
            cls.q, cls.zone, cls.host = site.q, site.zone, site.host
            cls.set_up_site()
            cls.addClassCleanup(unless_it_starts.pop_all().close)

    def run(self, result=None):
        before = len(result.failures + result.errors)
        super().run(result)
        if len(result.failures + result.errors) > before:
            for quorum in self.site.quorums:
                quorum.print_logs()

    def tearDown(self):
        self.assertEqual([name for name, process in self.q.running.items() if process.poll() is not None], [], "these have died")

    def refused(self, kind, action, *arguments, **options):
        problem = refusal(action, *arguments, **options)
        self.assertEqual(problem.kind, kind, problem)
        self.assertTrue(problem.detail, "the problem names no cause")
        return problem


def main():
    """Takes the folder of the programs, and then what unittest takes."""
    Case.programs = sys.argv.pop(1)
    unittest.main(verbosity=2)
