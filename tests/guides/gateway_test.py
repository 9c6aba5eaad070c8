"""docs/use/gateway-by-hand.md, from the access root to a session, with two quorums and a gateway. Takes the folder of the programs."""

import http.client
import http.server
import json
import re
import socket
import subprocess
import sys
import threading

from local_quorum import Quorum
from pages import REPOSITORY
from terminal import Terminal

PAGE = (REPOSITORY / "docs/use/gateway-by-hand.md").read_text()


def blocks(heading, language, placeholders=None):
    section = PAGE.split(f"## {heading}\n")[1].split("\n##")[0]
    if placeholders:
        assert all(name in section for name in placeholders), f"{heading}: expected {list(placeholders)}"
        section = re.sub("|".join(map(re.escape, placeholders)), lambda found: str(placeholders[found[0]]), section)
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```", section)


def inline(beginning):
    """What the page gives within a sentence."""
    return re.search(f"`({re.escape(beginning)}[^`]*)`", PAGE)[1]


def sh(quorum, lines, exit=0):
    return Terminal(["sh", "-ec", lines], lines, cwd=quorum.folder,
                    env=quorum.environment | {"HOME": str(quorum.folder), "no_proxy": "127.0.0.1"}).finish(exit)


def as_carol(eu, lines):
    sh(eu, f"unset QUORATE_HOME XDG_CONFIG_HOME\nHOME=$PWD/carol\n{lines}")


class Proxy(http.server.BaseHTTPRequestHandler):
    """Asks the gateway as nginx does. In place of the wiki, it shows the gateway's verdict."""

    def ask(self, path, body=None):
        gateway = http.client.HTTPConnection("localhost")
        with socket.socket(socket.AF_UNIX) as gateway.sock:
            gateway.sock.connect(self.server.gateway)
            gateway.request(self.command, path, body, {**self.headers, "X-Original-Method": self.command, "X-Original-URI": self.path,
                                                       "X-Forwarded-Proto": "https", "X-Forwarded-Host": "wiki.example.com"})
            answer = gateway.getresponse()
            self.send_response(answer.status)
            self.end_headers()
            return answer.status, answer.getheader("Quorate-Subject", "nobody"), answer.read()

    def do_POST(self):
        self.wfile.write(self.ask(self.path, self.rfile.read(int(self.headers.get("Content-Length", 0))))[2])

    def do_GET(self):
        status, subject, _ = self.ask("/v1/nginx")
        self.wfile.write(f"{status} {subject}".encode())


def create_roots(eu, us):
    eu.make(3)
    us.make(3)
    ours, theirs = ((quorum.home / "requester.pub").read_text().strip() for quorum in (eu, us))
    sh(eu, f"mkdir -p .ssh carol/.ssh; cp q/client/requester .ssh/id_ed25519; cp q/client/requester* {us.home}; ln -s {us.home} quorum-us")
    as_carol(eu, "ssh-keygen -q -t ed25519 -N '' -C carol -f ~/.ssh/id_ed25519")
    for name, quorum in ("eu", eu), ("us", us):
        [profile] = blocks("Create an access root", "toml", {"staff": "requesters", '"eu"': f'"{name}"'})
        quorum.edit("policy.toml", lambda text: text.replace(theirs, ours).replace('"visitors"', '"of-dev-up"') + profile)
        quorum.start(*quorum.names())
        sh(quorum, *blocks("Create an access root", "sh", {" eu ": f" {name} "}))


def make_bundle(eu, us):
    """Returns its hash."""
    draft, key, folder = eu.folder / "trust.toml", eu.folder / "carol/.ssh/id_ed25519", str(eu.folder / "trust")
    sh(eu, inline("quorate trust draft"))
    [roots] = blocks("Make the trust bundle", "toml", {"77c0…": json.loads(us.run(inline("quorate root show us")).stdout)["root_id"],
                                                       "ssh-ed25519 AAAA…": key.with_suffix(".pub").read_text().strip()})
    text = re.sub(r"(?m)^update = .*", inline("update = "), draft.read_text())
    draft.write_text(re.sub(r'\[\[root]]\nname = "eu"\n.*\n', "", text) + roots)  # a first draft has eu already
    propose, rest = blocks("Make the trust bundle", "sh", {"KEY": key})[0].split("\n", 1)
    assert "waits" in (said := sh(eu, propose, exit=1)), said
    shown = sh(eu, rest)
    first = eu.json("trust show")["sha256"]
    assert first in shown, shown
    sh(eu, inline("quorate trust update --to").replace("DIR", folder))
    as_carol(eu, f"{inline('quorate trust init')} {inline('--from DIR')}".replace("HASH", first).replace("DIR", folder))
    us.kill(*us.names())
    for name in us.names():
        sh(us, inline("quorate-node bundle trust").replace("HASH", first).replace("DIR", str(us.node(name))))
    us.start(*us.names())
    sh(us, *blocks("Add a second quorum", "sh", {"HASH": first, "DIR": folder}))
    return first


def start_gateway(eu, first):
    (eu.folder / "gateway-policy.toml").write_text(*blocks("Write the gateway's policy", "toml"))
    lint, promised = blocks("Write the gateway's policy", "console")[0].removeprefix("$ ").split("\n", 1)
    said = sh(eu, lint)
    assert re.fullmatch("(?:.*\n)*".join(map(re.escape, promised.split("...\n"))), said), said
    places = dict.fromkeys(("/etc/quorate", "/run/quorate-gateway", "/var/lib/quorate-gateway"), eu.folder)
    places |= {"/var/lib/quorate-trust": eu.folder / "trust", "5f1c…": first}
    (eu.folder / "gateway.toml").write_text(*blocks("Start the gateway", "toml", places))
    sh(eu, re.search(r"(?m)^quorate-gateway .*", *blocks("Start the gateway", "sh", places))[0])  # the other lines change the host
    gateway = subprocess.Popen([eu.programs / "quorate-gateway", "run", eu.folder / "gateway.toml"], stderr=subprocess.PIPE, text=True)
    eu.running["gateway"] = gateway  # ends with the nodes
    while "listens on" not in (line := gateway.stderr.readline()):
        assert line, "the gateway does not start"
        sys.stderr.write(line)
    threading.Thread(target=sys.stderr.writelines, args=(gateway.stderr,), daemon=True).start()


def visit(eu, site):
    attest, enter, with_carol = blocks("Get an attestation", "sh", {"https://wiki.example.com": site})

    def expect_entry_by(*roots):
        verdict = sh(eu, inline("quorate verify"))
        assert set(re.findall(r"(?m)^ +(\w+).* vouches$", verdict)) == set(roots), verdict
        assert (answer := sh(eu, enter)) == "200 requester", answer
        assert (answer := sh(eu, f"curl {site}/")) == "401 nobody", answer
        (eu.folder / "attestation.json").unlink()

    sh(eu, attest)
    expect_entry_by("eu", "us")
    sh(eu, attest.replace("-o attestation.json", inline("--save wish")))
    hers, yours = with_carol.splitlines()
    as_carol(eu, hers)
    sh(eu, yours)
    expect_entry_by("carol", "eu")


if __name__ == "__main__":
    with Quorum(sys.argv[1]) as eu, Quorum(sys.argv[1]) as us:
        create_roots(eu, us)
        start_gateway(eu, make_bundle(eu, us))
        proxy = http.server.HTTPServer(("127.0.0.1", 0), Proxy)
        proxy.gateway = str(eu.folder / "socket")
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        visit(eu, f"http://127.0.0.1:{proxy.server_port}")
