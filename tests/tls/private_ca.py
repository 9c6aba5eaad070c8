"""One quorum with X.509 roots for the tests here, and the commands of docs/use/private-ca.md."""

import atexit
import functools
import json
import os
import pathlib
import re
import subprocess
import tempfile
import time
import unittest
from typing import Any

import policy_text
from local_quorum import Quorum
from ports import reserve_port

HERE = pathlib.Path(__file__).resolve().parent
REPOSITORY = HERE.parent.parent
THREE = "--threshold 2 --members alpha,bravo,charlie"
SCOPE = "corp.example,corp.localhost,@corp.example,10.0.0.0/8,2001:db8::/32"
P256 = "-newkey ec -pkeyopt ec_paramgen_curve:P-256"
SERVERS = ('usages = ["server"], dns = ["*.corp.example", "*.corp.localhost"], wildcards = true, ip = ["10.0.0.0/8", "2001:db8::/32"], '
           'max_validity = "90d"')
PEOPLE = 'usages = ["client"], common_name = "{person}", email = ["Alice@corp.example"], organizations = ["staff"], max_validity = "7d"'
WIDE = ('usages = ["server", "client"], dns = ["*.corp.example"], common_names = ["alice"], uri = ["spiffe://corp.example/*"], '
        'upn = ["alice@corp.example"], organizations = ["Zoë, Inc."], subject = ["C=DE", "ST=NRW", "L=Köln", "OU=Ops"], '
        'max_validity = "7d"')


def guide(heading: str, language: str = "sh", page: str = "private-ca.md") -> str:
    """With smaller primes, which are found sooner."""
    text = (REPOSITORY / "docs/use" / page).read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    found = re.findall(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE)
    assert found
    return "".join(found).replace("rsa-3072", "rsa-2048")


def machine() -> Quorum:
    q = Quorum(os.environ["QUORATE_PROGRAMS"])
    atexit.register(q.__exit__)
    q.environment = {name: value for name, value in q.environment.items() if not re.match("(?i)XDG_|PG|.*_proxy$", name)}
    q.environment |= {"HOME": str(q.folder), "LC_ALL": "C.UTF-8",
                      "PATH": f"{HERE}/stand-ins:{q.environment['PATH']}:/usr/sbin:{REPOSITORY}/build/judges/bin"}
    return q


def profile(name: str, root: str, statement: str, rules: str = "") -> str:
    return policy_text.profile(f"{root}-{name}", root, statement, f"x509 = {{ {rules} }}" if rules else "", groups=["keepers"])


@functools.cache
def quorum() -> Quorum:
    q = machine()
    q.make(3)
    policy = guide("Allow only servers", "toml", "issuing-cas.md")
    policy += policy.replace("infra", "ed-infra").replace("clusters", "ed-clusters")
    for name in ("ed", "rsa", "short", "infra", "ed-infra"):
        policy += profile("servers", name, "x509", SERVERS) + profile("people", name, "x509", PEOPLE) + profile("crl", name, "crl")
    policy += profile("all", "old", "x509", 'usages = ["server", "client"], dns = ["*.corp.example"], common_names = ["*.corp.example"], '
                      'uri = ["spiffe://corp.example/api"], subject = ["C=DE", "OU=Ops"], max_validity = "90d"')
    policy += profile("crl", "old", "crl")
    policy += profile("all", "wide", "x509", WIDE) + profile("crl", "wide", "crl")
    q.edit("policy.toml", lambda text: text + policy)
    q.environment["PAGE"] = f"127.0.0.1:{reserve_port()}"
    q.edit("node.toml", lambda text: text + f'\n[web]\nlisten = "{q.environment["PAGE"]}"\n', ["alpha"])
    q.start(*q.names())
    return q


@functools.cache
def root(name: str) -> str:
    """Made when first needed. The file of its certificate."""
    how = "deal --algorithm rsa-2048 --crl http://trust.corp.example/rsa.crl" if name == "rsa" else "create"
    quorum().run(f"quorate root {how} {name} --purpose x509-ca {THREE} --subject 'C=DE, O=Zoë, Inc., CN=Root {name}' --scope {SCOPE}"
                 f" && quorate root show {name} --format x509 >{name}.pem")
    return f"{quorum().folder}/{name}.pem"


class Case(unittest.TestCase):
    """Each test has a folder."""

    place = staticmethod(quorum)

    def setUp(self) -> None:
        self.q = self.place()
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=self.q.folder))
        self.preamble = f"set -e; cd {self.folder}\n"
        self.ports = {"8443": reserve_port(), "8432": reserve_port()}

    def sh(self, line: str, exit: int | None = 0) -> str:
        done = self.q.run(self.preamble + line, exit)
        return str(done.stdout + done.stderr)

    def json(self, command: str) -> Any:
        return json.loads(self.q.run(f"{self.preamble}quorate {command} --json").stdout)

    def refused(self, line: str, words: str, exit: int = 2) -> None:
        self.assertIn(words, self.sh(line, exit))

    def until(self, line: str, words: str, fails: bool = False) -> None:
        """Servers start and reload in their own time, and a status page shows what it saw a moment ago."""
        deadline = time.monotonic() + (60 if line.startswith(("curl", "psql")) else 0)
        while True:
            done = self.q.run(self.preamble + line, None)
            if words in done.stdout + done.stderr and (done.returncode != 0) == fails:
                return
            self.assertLess(time.monotonic(), deadline, f"`{line}`:\n{done.stdout[:2000]}{done.stderr}")

    def type_in(self, text: str) -> None:
        """Command by command. `# prints: WORDS` and `# fails: WORDS` say how one ends."""
        if "pg_ctl" in text or "nginx -p" in text:
            self.addCleanup(self.sh, "test ! -e nginx.pid || kill $(cat nginx.pid) || :; pg_ctl -D pg stop", None)
        text = re.sub("|".join(self.ports), lambda port: str(self.ports[port[0]]), text.replace("\\\n", ""))
        for line in re.findall(r"^.*<<'?END'?\n(?s:.*?)^END$|^.+$", text, re.MULTILINE):
            if line.startswith("export "):
                self.preamble += line + "\n"
            elif expected := re.search(r"# (prints|fails): (.*)", line):
                self.until(line, expected[2], expected[1] == "fails")
            else:
                self.sh(line)

    def serve(self, *command: str) -> subprocess.Popen[bytes]:
        process = subprocess.Popen(command, cwd=self.folder, env=self.q.environment, stderr=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def issue(self, file: str, options: str, by: str = "ed") -> Any:
        root(by)
        return self.json(f"x509-cert --root {by} {options} {'' if '-V' in options else '-V +7d'} -o {file}.pem")
