"""`quorate login` with imitations of the providers that docs/use/log-in.md names, with a real Keycloak, and on awkward laptops.

    logins_test.py BIN [what unittest takes]
"""

import contextlib
import html
import http.server
import itertools
import json
import os
import pathlib
import re
import select
import shutil
import socket
import sys
import threading
import unittest
import urllib.parse

sys.path += [str(pathlib.Path(__file__).parents[1] / folder) for folder in ("acme", "lifecycle", "replicas", "guides")]

from deployment import Deployment, said  # noqa: E402
from earlier_release import unpack_programs  # noqa: E402
from namespace import WAYS  # noqa: E402
from node_wire import Refused, ask, blob, connect, listed, message  # noqa: E402
from pages import REPOSITORY  # noqa: E402
from ports import reserve_port  # noqa: E402
from provider import Habits, Provider  # noqa: E402
from terminal import Terminal  # noqa: E402

BIN = sys.argv.pop(1)
DANA = "Dana.Lee@corp.example"
USUAL = "--client-id quorate --claim groups=eng --email-domain corp.example"
KEYCLOAK = REPOSITORY / "build/judges/keycloak"
numbers = itertools.count()


def verified(email):
    return {"email": email, "email_verified": True}


def with_scope(scope, scopes, **claims):
    return claims if scope in scopes else {}


PRODUCTS = {
    "Google": Habits(lambda email, _: verified(email) | {"hd": "corp.example", "azp": "quorate"},
                     secret="desktop", device_error="invalid_client"),
    "Entra ID": Habits(lambda email, scopes: {"email": "any@corp.example", "groups": ["GROUP-ID"]}
                       | with_scope("profile", scopes, preferred_username=email),
                       device_error="invalid_client", refuses_at_poll=True, backdating_s=300),
    "Okta": Habits(lambda email, scopes: {"email": email} | with_scope("groups", scopes, groups=["eng"]),
                   device_error="unauthorized_client"),
    "Auth0": Habits(lambda email, _: verified(email) | {"https://corp.example/groups": ["eng"]}, device_error="unauthorized_client"),
    "Keycloak": Habits(lambda email, _: verified(email) | {"groups": ["/eng"], "azp": "quorate"}, device_error="unauthorized_client"),
    "GitLab": Habits(lambda email, _: verified(email) | {"groups_direct": ["acme/eng"]}),
    "Dex": Habits(lambda email, scopes: verified(email) | with_scope("groups", scopes, groups=["eng"])),
    "authentik": Habits(lambda email, scopes: {"email": email, "email_verified": False} | with_scope("profile", scopes, groups=["eng"])),
}


def guide():
    """For each provider, the path of its issuer and the other options."""
    text = (REPOSITORY / "docs/use/log-in.md").read_text().replace("\\\n", "").replace("CLIENT", "quorate")
    found = re.findall(r"^### ([^\n]*).*?^quorate setup logins --issuer (\S+) ([^\n]*)", text, re.M | re.S)
    return {name: (urllib.parse.urlsplit(issuer).path, options) for name, issuer, options in found}


class Tunnel(http.server.BaseHTTPRequestHandler):
    """A proxy that leads only to the test's provider."""

    def do_CONNECT(self):
        self.server.tunnels += 1
        with socket.create_connection(self.server.target) as far, contextlib.suppress(OSError):
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            other = {far: self.connection, self.connection: far}
            while data := (ready := select.select(list(other), [], [])[0][0]).recv(65536):
                other[ready].sendall(data)


class Case(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.d = cls.enterClassContext(Deployment(BIN)).deploy()
        cls.d.run("alice", 'echo "@cert-authority *.corp.example $(cat alpha.operator.pub)" >acme-public/known_hosts')

    def setUp(self):
        self.allow()

    def allow(self, habits=None, options=USUAL):
        """Another provider, and another laptop."""
        d = self.d
        self.provider = self.enterContext(Provider(d.folder / "provider.pem", d.folder / "provider.key", d.now, habits))
        d.at_nodes(f"quorate-node allow-login DIR --issuer {self.provider.url} {options} --ca-file provider.pem --yes")
        self.home = f"laptop{next(numbers)}"
        (d.folder / self.home).mkdir()
        self.command = f"quorate login --roster acme-public/roster.toml --ca-file provider.pem --port {d.login_port}"

    def ends(self, code, line, place=None):
        done = self.d.attempt(place or self.home, line)
        self.assertEqual(done.returncode, code, said(done))
        return done.stdout + done.stderr

    def login(self, code=0, options="", email=DANA, before="BROWSER=./browser", **more):
        who = urllib.parse.urlencode({"sub": self.home, "email": email} | more)
        return self.ends(code, f"WHO='{who}' {before} timeout 60 {self.command} {options}")

    def visit(self, link):
        return self.ends(0, f"curl -sf --cacert provider.pem -o /dev/null -w '%{{redirect_url}}' '{link}&sub=1&email={DANA}'")

    def paste(self, options="", before=""):
        self.ends(0, "test -e ~/pasted || ssh-keygen -q -t ed25519 -N '' -f ~/pasted")
        line = f"{before} {self.command} --user dana.lee --key ~/pasted {options}"
        terminal = Terminal(["sh", "-c", line], line, cwd=self.d.folder, env=self.d.environment(self.home))
        self.addCleanup(terminal.kill)
        os.write(terminal.keyboard, self.visit(terminal.wait_for(r"(https://\S+)\n.*Paste its whole")[1]).encode() + b"\n")
        return terminal.finish()

    def principal(self, key=".ssh/id_ed25519"):
        return re.search(r"Principals: \s+(\S+)", self.ends(0, f"ssh-keygen -L -f ~/{key}-cert.pub"))[1]

    def script(self, path, text):
        file = self.d.folder / self.home / path
        file.parent.mkdir(exist_ok=True)
        file.write_text(f"#!/bin/sh\n{text}\n")
        file.chmod(0o755)
        return file


class Providers(Case):
    def test_each_command_of_the_guide_works_with_and_without_a_browser(self):
        self.assertEqual(guide().keys(), PRODUCTS.keys())
        for name, habits in PRODUCTS.items():
            with self.subTest(name):
                habits.path, options = guide()[name]
                self.allow(habits, options)
                self.login(options=f"--client-secret {habits.secret}" if habits.secret else "")
                self.assertEqual(self.principal(), "dana.lee")
                self.assertIn(habits.device_error, self.paste())
                self.assertNotIn("another way", self.paste())

    def test_an_account_with_capitals_is_given_on_request(self):
        self.login(options="--user Dana.Lee")
        self.assertEqual(self.principal(), "Dana.Lee")
        self.login(options="--user dana.lee")
        self.assertEqual(self.principal(), "dana.lee")

    def test_a_system_account_takes_consent(self):
        for account in ("root", "Root", "admin"):
            self.assertIn("system account", self.login(1, email=f"{account}@corp.example"))
        self.allow(options=f"{USUAL} --allow-system-account admin")
        self.login(email="admin@corp.example")
        self.login(1, email="root@corp.example")

    def test_an_unverified_address_counts_only_by_consent_and_in_the_domains(self):
        self.allow(PRODUCTS["Okta"], f"{USUAL} --scope groups")
        self.assertIn("--trusted-email-claim", self.login(1))
        self.allow(PRODUCTS["Okta"], f"{USUAL} --scope groups --trusted-email-claim email --principal {{oidc.email}}")
        self.login(1, email="olga@other.example")
        self.login(email="olga@corp.example")
        self.is_revoked_by("olga@corp.example", "olga@corp.example")

    def is_revoked_by(self, name, email):
        self.ends(0, f"quorate revoke {name} && {self.d.renewal('alice')}", "alice")
        self.assertTrue(self.d.is_listed(f"{self.home}/.ssh/id_ed25519-cert.pub", "alice"))
        self.assertIn("are revoked", self.login(1, "--key ~/new", email))

    def test_another_claim_gives_the_account_and_either_name_revokes_her(self):
        self.assertIn("--account-claim", self.login(1, email="dana.o'lee@corp.example"))
        for account, email, name in (("dolee", "dana.o'lee@corp.example", "dolee"), ("e_k", "eva@corp.example", "eva@corp.example")):
            self.allow(Habits(lambda email, _: verified(email) | {"groups": ["eng"], "uid": account}), f"{USUAL} --account-claim uid")
            self.login(email=email)
            self.assertEqual(self.principal(), account)
            self.is_revoked_by(name, email)
            entries = json.loads(self.d.run("alice", "quorate revoke --list --json"))["entries"]
            self.assertLessEqual({account, email}, {entry["value"] for entry in entries})

    def test_a_refusal_shows_the_providers_description(self):
        printed = self.login(1, deny="not assigned to this application\x1b[2J\r\nTrace ID: 7")
        self.assertIn("not assigned to this application", printed)
        self.assertNotIn("\x1b", printed)
        self.allow(Habits(secret="desktop"))
        self.assertRegex(self.login(1), "(?s)client_secret is missing.*--client-secret")


class OtherSystem(Case):
    def test_the_cas_are_found_where_only_openssl_knows_them(self):
        ways = [" ".join(way).removesuffix(" --net") for way in WAYS]
        unshare = next((way for way in ways if self.d.attempt(self.home, f"{way} true").returncode == 0), None)
        if not unshare:
            self.skipTest("this user can't make a mount namespace")
        self.command = self.command.replace("--ca-file provider.pem", "")
        for code, trust in ((1, ":"), (0, "cp provider.pem /usr/lib/ssl/cert.pem")):
            system = self.script("system", f'mount -t tmpfs none /etc/ssl && mount -t tmpfs none /usr/lib/ssl && {trust} && exec "$@"')
            self.login(code, before=f"BROWSER=./browser {unshare} {system}")


class Laptops(Case):
    def test_the_servers_ca_is_added_only_with_consent_and_once(self):
        find = "ssh-keygen -F web.corp.example -f ~/.ssh/known_hosts"
        self.assertIn("--known-hosts acme-public/known_hosts", self.login())
        self.ends(1, "test -e ~/.ssh/known_hosts")
        self.assertIn("Type yes to add it", self.paste("--paste"))
        self.assertNotIn("known_hosts", self.paste("--paste") + self.login(options="--known-hosts acme-public/known_hosts"))
        self.assertEqual(self.ends(0, find).count("@cert-authority"), 1)

    def test_an_unusable_known_hosts_is_reported_and_leaves_the_certificate(self):
        self.ends(0, "mkdir -p ~/.ssh && truncate -s 65M ~/.ssh/known_hosts")
        self.assertRegex(self.login(2, "--known-hosts acme-public/known_hosts"), r"you are logged in, but .*\.ssh/known_hosts")
        self.assertEqual(self.principal(), "dana.lee")
        self.assertRegex(self.login(), r"may not know the CA .*\.ssh/known_hosts")

    def test_the_servers_ca_goes_beside_the_key_of_windows(self):
        options = "--key ~/windows/.ssh/id_ed25519 --known-hosts acme-public/known_hosts"
        self.login(options=options, before="BROWSER=./browser WSL_DISTRO_NAME=Debian")
        self.ends(0, "ssh-keygen -F web.corp.example -f ~/windows/.ssh/known_hosts && test ! -e ~/.ssh")
        self.login(options=options)
        self.ends(0, "ssh-keygen -F web.corp.example -f ~/.ssh/known_hosts")

    def test_the_key_is_remembered_and_named_to_ssh(self):
        self.assertRegex(self.login(), r"ssh -i \S+/id_ed25519 dana.lee@")
        ssh = self.script("bin/ssh", f'exec {shutil.which("ssh")} -F none -o IdentityFile=/work "$@"')
        self.assertIn("names other keys", self.ends(0, f"PATH={ssh.parent}:$PATH quorate doctor"))
        self.login(options="--key ~/work")
        self.assertRegex(self.login(), r"ssh -i \S+/work ")
        self.assertNotIn("names other keys", self.ends(0, f"PATH={ssh.parent}:$PATH quorate doctor"))

    def test_doctor_sees_that_the_certificate_has_ended(self):
        self.login(options="-V +1m")
        self.assertIn("quorate login", self.ends(1, "echo 100 >~/clock; QUORATE_TEST_CLOCK=~/clock quorate doctor"))

    def test_doctor_does_not_judge_what_a_guest_is_not_told(self):
        self.login()
        with self.subTest("her certificate"):
            self.assertIn("can't check whether it is revoked", self.ends(0, "quorate doctor"))
        told = self.ends(1, "cp -a alice/.config/quorate ~/unknown && cp ~/.config/quorate/identity.key ~/unknown"
                            " && quorate doctor --home ~/unknown")
        self.assertIn("only a guest", told)
        self.assertNotRegex(told, "too few nodes are left|no revocation list")

    def test_a_wrong_clock_is_named_before_the_browser_opens(self):
        for seconds, words in ((180, "3 min ahead"), (-1920, "32 min behind")):
            self.ends(0, f"echo {seconds} >~/clock")
            self.assertIn(words, self.login(1, before="BROWSER=./browser QUORATE_TEST_CLOCK=~/clock"))
        self.assertEqual(self.provider.visits, [])

    def test_the_advice_follows_the_cause(self):
        self.ends(0, "ssh-keygen -q -t rsa -b 2048 -N '' -f ~/weak")
        self.assertIn("a key of another type", self.login(1, "--key ~/weak"))
        self.assertIn("less time", self.login(1, "-V +30h"))

    def test_a_browser_may_have_blanks_in_its_path(self):
        path = str(self.script("Program Files (x86)/firefox.exe", 'for last; do :; done; exec ./browser "$last"'))
        for written in (path, f"{path} -new-tab %s", f'"{path}" %s', re.sub("([ ()])", r"\\\1", path), f"missing:{path}"):
            self.login(before=f"BROWSER='{written}'")

    def test_without_a_working_xdg_open_the_next_way_is_taken(self):
        folder = self.script("bin/ssh-keygen", f'exec {shutil.which("ssh-keygen")} "$@"').parent
        before = f"DISPLAY=:99 PATH={folder}:{self.d.build}"
        self.assertIn("no browser starts", self.paste(before=before))
        self.script("bin/xdg-open", "exit 3")
        self.assertIn("found no browser", self.paste(before=before))

    def test_proxy_variables_are_heeded(self):
        proxy = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Tunnel))
        proxy.tunnels, proxy.target = 0, self.provider.server_address
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.shutdown)
        variable = f"HTTPS_PROXY=http://127.0.0.1:{proxy.server_port}"
        self.paste(before=f"{variable} NO_PROXY=127.0.0.1")
        self.assertEqual(proxy.tunnels, 0)
        self.paste(before=variable)
        self.assertEqual(proxy.tunnels, 2)

    def test_a_card_that_is_not_admitted_is_told_the_same_with_logins_on(self):
        self.ends(0, "quorate join web --server --roster acme-public/roster.toml && ssh-keygen -q -t ed25519 -N '' -f ~/host")
        commands = ("ssh-cert --host ~/host.pub", "x509-cert -o ~/web.pem", "x509-cert --root tls -o ~/web.pem", "sign ~/host.pub",
                    "root show tls", "revoke --renew", "krl make", "request list", "audit pull", "doctor", "status", "root list")
        self.d.at_nodes("quorate-node allow-login DIR --off --yes")
        home, codes = self.home, [self.d.attempt(self.home, f"quorate {one}").returncode for one in commands]
        self.allow()
        for one, code in zip(commands, codes):
            with self.subTest(one):
                self.assertRegex(self.ends(code, f"quorate {one}", home), "know this (computer|client)")
        self.assertIn("know this computer", self.ends(1, "quorate ssh-cert", home))  # it sees this root, whose nodes refuse

    def test_what_a_guest_may_not_ask_reaches_no_reader(self):
        address = re.search(r'listen = "(.*)"', (self.d.folder / "alpha/node.toml").read_text())[1]
        asks = [(number, (1, b"?")) for number in (7, 8, 9, 11, 12, 20, 21, 30, 33)]
        asks += [(5, (5, message((1, b"?")))), (6, (30, 7)), (31, (1, message((1, b"?"))))]
        asks += [(32, (1, b"\1" + blob(bytes([1, kind, 0])) + listed([b"\3" + blob(b"a.b.c")]))) for kind in range(40)]
        parsed = []
        for one in asks:
            self.ends(0, "openssl req -x509 -newkey ed25519 -nodes -subj /CN=guest -keyout channel.key -out channel.pem")
            with connect(self.d.folder, address) as channel, self.assertRaises(Refused) as refused:
                ask(channel, *one)
            if refused.exception.code != 300 or "guest" not in str(refused.exception):
                parsed.append(one[1][1][6] if one[0] == 32 and refused.exception.code == 100 else (one[0], refused.exception))
        self.assertEqual(parsed, [1, 18], "the kinds of SSH user certificates")

    def test_a_node_links_no_other_reader_of_tokens(self):
        self.assertNotRegex(self.ends(0, 'ldd "$(command -v quorate-node)"'), "cjose|jansson")


@unittest.skipUnless(os.environ.get("QUORATE_SHARED"), "the programs of 76be2d4a are not here")
class EarlierRelease(Case):
    def test_either_release_logs_in_at_the_other(self):
        self.allow(options=f"{USUAL} --trusted-email-claim email")
        old = self.d.programs[self.home] = unpack_programs(self.d.folder, "76be2d4a")
        self.login()
        self.assertEqual(self.principal(), "Dana.Lee")
        self.allow()
        for node, account in (("alpha", "dana.lee"), ("bravo", "Dana.Lee")):
            with self.d.stopped(node):
                self.d.programs[node] = old
            self.allow()
            self.login()
            self.assertEqual(self.principal(), account)


@unittest.skipUnless(KEYCLOAK.exists(), "script/field-judges fetches Keycloak")
class Keycloak(Case):
    def visit(self, link):
        curl = "curl -sf --cacert keycloak.pem"
        form = html.unescape(re.search(r'action="(.*?)"', self.ends(0, f"{curl} -c ~/cookies '{link}'"))[1])
        return self.ends(0, f"{curl} -b ~/cookies -w '%{{redirect_url}}' -d 'username=dlee&password=secret' '{form}'")

    def test_the_command_of_the_guide_works(self):
        d, port, (path, options) = self.d, reserve_port(), guide()["Keycloak"]
        groups = {"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
                  "config": {"claim.name": "groups", "full.path": "true", "id.token.claim": "true"}}
        realm = {"realm": "corp", "enabled": True, "groups": [{"name": "eng"}],
                 "clients": [{"clientId": "quorate", "publicClient": True, "protocolMappers": [groups],
                              "redirectUris": [f"http://127.0.0.1:{d.login_port}/callback"]}],
                 "users": [{"username": "dlee", "enabled": True, "firstName": "Dana", "lastName": "Lee",
                            "email": DANA, "emailVerified": True,
                            "groups": ["/eng"], "credentials": [{"type": "password", "value": "secret"}]}]}
        self.ends(0, f"cp -a {KEYCLOAK} keycloak && mkdir -p keycloak/data/import && openssl req -x509 -newkey rsa:2048 -nodes"
                     " -keyout keycloak.key -out keycloak.pem -subj /CN=keycloak -addext subjectAltName=IP:127.0.0.1")
        (d.folder / "keycloak/data/import/corp-realm.json").write_text(json.dumps(realm))
        line = (f"keycloak/bin/kc.sh start --optimized --import-realm --cache=local --hostname-strict=false --http-host=127.0.0.1"
                f" --https-port={port} --https-certificate-file={d.folder}/keycloak.pem"
                f" --https-certificate-key-file={d.folder}/keycloak.key")
        server = Terminal(line.split(), line, cwd=d.folder)
        self.addCleanup(server.kill)
        server.wait_for("Listening on")
        d.at_nodes(f"quorate-node allow-login DIR --issuer https://127.0.0.1:{port}{path} {options} --ca-file keycloak.pem --yes")
        self.command = self.command.replace("provider.pem", "keycloak.pem")
        self.assertIn("unauthorized_client", self.paste())
        self.assertEqual(self.principal("pasted"), "dana.lee")


unittest.main(verbosity=2)
