"""docs/use/acme.md, on a quorum that has one operator, so that nothing waits for approval. Takes the folder of the programs.

The namespace has the guide's addresses and ports. One user plays all machines, and the test stands in for systemd.
"""

import functools
import http.server
import pathlib
import re
import sys
import threading

import namespace
from acme_site import AcmeQuorum
from local_quorum import Quorum
from name_server import Resolver, Zone

REPOSITORY = pathlib.Path(__file__).resolve().parents[2]
PAGE = (REPOSITORY / "docs/use/acme.md").read_text()
RESOLVER, WEB = "10.0.0.53", "10.0.3.7"
SHOP = "--server https://acme.corp.example/p/shop/directory"
PLACES = {"/var/lib/quorate-acme": "front", "/var/lib/quorate/": "q/nodes/", "/etc/letsencrypt": "certbot",
          "qr1-AbC3...": "$(quorate link)", "setup acme card": "setup acme --yes front/card"}


def section(heading):
    return re.split(r"\n##+ ", re.split(rf"\n##+ {heading}\n", PAGE)[1])[0]


def blocks(text, language):
    return re.findall(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE)


def commands(text):
    return re.findall(r"^[\w@]+[#$] (.*)", "".join(blocks(text, "console")), re.MULTILINE)


def unit(name):
    return (REPOSITORY / "deploy/systemd" / name).read_text()


class Reader:
    def __init__(self, q):
        self.q, self.untyped = q, set(commands(PAGE))
        self.server, self.trust = re.search(r"^\| certbot \| `(.*?)` \| `(.*?)` \|", PAGE, re.MULTILINE).groups()

    def here(self, line):
        for place, ours in PLACES.items():
            line = line.replace(place, ours)
        return re.sub(r"^runuser -u \S+ -- | -o quorate-acme|^/usr/bin/", "", line)

    def serve(self, name, line, ready):
        if name in self.q.running:
            self.q.kill(name)
        self.q.write(f"{name}.log", "")
        self.q.spawn(name, *self.here(line).split())
        self.q.wait_until(name, ready)

    def systemctl(self, name):
        """Starts the unit anew."""
        kind, _, node = name.removesuffix(".socket").partition("@")
        if kind == "quorate-prober":
            socket = re.search("^ListenStream=(.*)", unit(f"{kind}@.socket"), re.MULTILINE)[1].replace("%i", node)
            self.serve(name, f"quorate-prober --socket {socket}", lambda: namespace.is_listening(socket))
        else:
            line = re.search("^ExecStart=(.*)", unit(f"{kind}{'@' if node else ''}.service"), re.MULTILINE)[1].replace("%i", node)
            self.serve(node or name, line, lambda: "listening on" in self.q.log(node or name))

    def type_in(self, heading, node="alpha"):
        """The commands below that heading. Returns what they print."""
        printed = ""
        for command in commands(section(heading)):
            self.untyped.discard(command)
            line = command.replace("alpha", node)
            if line.startswith(("systemctl enable --now ", "systemctl restart ")):
                self.systemctl(line.split()[-1])
            elif line.startswith("certbot "):
                self.certbot(line.removeprefix("certbot "))
            elif line != "quorate approve --all":
                printed += self.q.run(self.here(line)).stdout
        return printed

    def certbot(self, words, folder="certbot", exit=0):
        done = self.q.run(f"{self.trust} certbot {words} -n --agree-tos --register-unsafely-without-email"
                          f" --config-dir {folder} --work-dir {folder} --logs-dir {folder}", exit)
        return done.stdout + done.stderr

    def order(self, name, options, folder="certbot", exit=0):
        said = self.certbot(f"certonly {options} --webroot -w www -d {name}", folder, exit)
        if exit == 0:
            self.q.run(f"openssl verify -x509_strict -CAfile tls.pem -verify_hostname {name} {folder}/live/{name}/cert.pem")
        return said

    def is_revoked(self, name):
        judged = self.q.run(f"openssl verify -crl_check -CAfile tls.pem -CRLfile trust/tls.crl certbot/live/{name}/cert.pem", None)
        assert judged.returncode == 0 or "certificate revoked" in judged.stderr, judged.stderr
        return judged.returncode != 0

    def edit_settings(self, change):
        self.q.write("front/acme.toml", change((self.q.folder / "front/acme.toml").read_text()))

    def has_what_the_guide_needs(self):
        q = self.q
        q.environment["HOME"] = str(q.folder)
        q.run("quorate setup quorum corp --as olga --domain corp.example --dir q/nodes --custody file --yes --node alpha,bravo,charlie"
              " --hosts alpha=127.0.0.1:7201,bravo=127.0.0.1:7202,charlie=127.0.0.1:7203; made=$?; kill $(cat q/nodes/*/pid); exit $made")
        namespace.wait_for("the nodes to stop", lambda: not list(q.folder.glob("q/nodes/*/pid")))
        q.run("mv q/nodes/t* q/nodes/*.log q && mkdir -m 700 front")
        Quorum.start(q, *q.names())  # without probers
        q.run("quorate root create tls --purpose x509-ca --algorithm ed25519 --threshold 2 --members alpha,bravo,charlie --subject CN=tls"
              " --scope corp.example,shop.example && quorate root show tls --format x509 >tls.pem")

    def sets_it_up(self):
        q = self.q
        self.type_in("Make the front end's folder")
        self.type_in("Admit it")
        q.edit("node.toml", lambda text: text + blocks(section("Prepare each node"), "toml")[0])
        for node in q.names():
            self.type_in("Prepare each node", node)
        checked = self.type_in("Start the front end, and check a name")
        assert checked.count("proof_absent") == 3, checked
        self.order("web.corp.example", self.server)
        traced = q.run("quorate audit trace certbot/live/web.corp.example/cert.pem").stdout
        assert f"saw web.corp.example by http-01 at {WEB}" in traced, traced
        assert "quorate_acme_orders_total" in q.run("curl -fsS http://127.0.0.1:9203/metrics").stdout

    def pins_an_account(self):
        offer, policy = blocks(section("Choose who may order"), "toml")
        self.edit_settings(lambda text: f"{text}\n{offer}")
        [thumb] = re.findall(r'acme = \["(.*)"\]', self.type_in("Choose who may order"))
        self.q.write("added", policy)
        self.q.run("quorate policy show | cat - added | quorate policy edit --file - --yes")
        self.q.run(re.search("`(quorate admit shop .*?)`", PAGE)[1].replace("THUMB", thumb) + " --yes")
        self.order("shop.example", SHOP)
        for server, kind in ((SHOP, "unauthorized"), (self.server, "rejectedIdentifier")):
            self.order("shop.example", server, "stranger", exit=1)
            assert f"urn:ietf:params:acme:error:{kind}" in (self.q.folder / "stranger/letsencrypt.log").read_text(), kind

    def invites(self):
        self.edit_settings(lambda text: text.replace("# invitations = true", "invitations = true"))
        self.systemctl("quorate-acme")
        refused = self.order("team.corp.example", self.server, "team", exit=1)
        assert "external account binding" in refused.lower(), refused
        key_id, mac_key = re.findall(r"^(?:key id|MAC key): +(\S+)", self.type_in("Require invitations"), re.MULTILINE)
        self.order("team.corp.example", f"{self.server} --eab-kid={key_id} --eab-hmac-key={mac_key}", "team")

    def revokes(self):
        self.certbot(f"revoke {self.server} --cert-name web.corp.example --no-delete-after-revoke")
        # One node's word that the timer is an operator must not keep it from asking the front end.
        self.q.write("q/nodes/charlie/policy.toml", 'version = 1\n[[group]]\nname = "operators"\n[[group]]\nname = "timers"\n')
        self.q.run("quorate-node admit q/nodes/charlie q/timer-alpha/card --group operators,timers --yes")
        self.q.run("quorate revoke --renew --to trust --home q/timer-alpha")
        assert self.is_revoked("web.corp.example") and not self.is_revoked("shop.example")
        assert "`quorate revoke shop`" in section("Revoke as an operator")
        self.q.run("quorate revoke shop --to trust")
        assert self.is_revoked("shop.example")


def main():
    namespace.enter()
    zone = Zone()
    zone["*.corp.example", "A"] = zone["shop.example", "A"] = [WEB]
    with AcmeQuorum(sys.argv[1]) as q:
        q.run(f"set -e; ip address add {RESOLVER}/32 dev lo; ip address add {WEB}/32 dev lo"
              "; mount -n -t tmpfs -o mode=755 tmpfs /run; mkdir -m 755 /run/quorate-prober www")
        q.resolvers["all"] = Resolver(RESOLVER, zone)
        pages = functools.partial(http.server.SimpleHTTPRequestHandler, directory=q.folder / "www")
        web = http.server.ThreadingHTTPServer((WEB, 80), pages)
        threading.Thread(target=web.serve_forever, daemon=True).start()
        reader = Reader(q)
        reader.has_what_the_guide_needs()
        reader.sets_it_up()
        reader.pins_an_account()
        reader.invites()
        reader.revokes()
        assert not reader.untyped, f"the guide has commands that this test does not type: {reader.untyped}"


if __name__ == "__main__":
    main()
