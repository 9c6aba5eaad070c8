"""Files of 1 GiB and of 100,000 levels, wherever a program is given a file. Takes the folder of the programs.

Memory is compared with a harmless run, because ASan has needs of its own. Times are only printed.
"""

import collections
import contextlib
import os
import re
import signal
import socket
import struct
import subprocess
import sys
import threading
import time
import unittest
import zlib

from certificate_authority import make_old_ca
from local_quorum import Quorum
from ports import reserve_port

PROGRAMS = sys.argv.pop(1)
LEVELS = 100_000
MOST_KIB = 256 * 1024
A_SIZE = r"(more than|larger than|longer than|at most) \d+ (bytes|KiB|MiB)"

# Beside `huge`, which every row gets.
TOML = ("dotted.toml", "header.toml", "lists.toml", "tables.toml")
JSON = ("lists.json", "objects.json")
DER = ("deep.der", "deep.pem")
KEYS = DER + ("deep.pgp",)
TOKEN = JSON + ("deep.jwt",)

THREE = "--threshold 2 --members alpha,bravo,charlie"
SIGN = "quorate sign --root files --namespace file --force"
POLICY = "--policy q/client/gateway-policy.toml --aud https://gateway.dev --res wiki/home --act read"
IMPORT = f"quorate root import new {THREE} --keep-key"
CA = f"{IMPORT} --purpose x509-ca --from ca/ca.key"
ALPHA = "q/nodes/alpha"
NEW_NODE = "new --name new --quorum dev --operator ops --listen 127.0.0.1:7201 --custody file"
NEW_QUORUM = "corp --as olga --domain corp.example --dir sharing --custody file --yes --node a,b --hosts"
NEW_GATEWAY = "--prefix gw --name gw --proxy none --site http://127.0.0.1:8180 --group requesters --no-wait"
FRONT = "--url https://127.0.0.1 --root web"
# `init` only writes the names of these files down.
TLS_FILES = f"rm -rf fresh; quorate-acme init fresh {FRONT} --roster q/client/roster.toml >/dev/null"

# The line runs while the bad file stands `at` this place, and must name it. `option` is as the man page has it.
Row = collections.namedtuple("Row", "option line deep at name", defaults=((), "bad", None))


def option(words, rest="", deep=(), at="bad"):
    """`quorate sign --key` and `note` make `quorate sign --key bad note`."""
    return Row(words, f"{words} {at} {rest}", deep, at)


REFUSED = [
    Row("quorate acme account KEYFILE", "quorate acme account bad", JSON + DER),
    option("quorate agent --hosts", "--sign files --socket agent.socket --upstream none"),
    option("quorate approve --key", "note.request"),
    option("quorate attest --policy", "--aud https://gateway.dev --res wiki/home --act read", TOML),
    option("quorate attest --bundle", "--policy of-bundle.toml --aud https://gateway.dev --res wiki/home --act read", JSON),
    option("quorate attest --cnf", f"{POLICY} -o -", DER),
    option("quorate attest --from", "--policy q/client/gateway-policy.toml -o -", JSON),
    option("quorate attest --vouch", POLICY),
    option("quorate audit verify --blame", "", DER),
    Row("quorate audit trace FILE", "quorate audit trace bad", JSON + KEYS),
    option("quorate dealer --from", "stick", KEYS),
    option("quorate dealer --passphrase-file", "stick --from locked"),
    option("quorate introduce --admin-key", "alice", DER),
    option("quorate introduce --requester-key", "alice", DER),
    option("quorate join --key", "--home joined --server web"),
    Row("quorate join --roster", "quorate join web --server --home joined --roster bad", TOML),
    option("quorate login --roster", "--home guest"),
    option("quorate login --key"),
    option("quorate login --known-hosts"),
    option("quorate join --known-hosts", "--home joined --server web"),
    option("quorate enroll --token-file", "--prefix server"),
    option("quorate setup quorum --key", f"{NEW_QUORUM} a=127.0.0.1:$NOBODY,b=localhost:$NOBODY --home unfounded"),
    Row("quorate setup acme CARD", "quorate setup acme bad --url https://acme.corp.example --home olga"),
    Row("quorate admit CARD", "quorate admit bad --home olga", DER),
    option("quorate admit --export", "--home olga", DER),
    Row("quorate admit --key", "cp olga/operator.pub own.pub && quorate admit olga --group servers --yes --home olga --key own", (), "own"),
    option("quorate policy edit --file", "--home olga", TOML[:3]),
    Row("quorate-node operator CARD", "quorate-node operator stopped bad --yes", DER),
    option("quorate decline --key", "00000000"),
    Row("quorate roster add FILE", "quorate roster add bad", TOML + DER),
    Row("quorate krl install KRL", "quorate krl install bad installed", DER),
    Row("quorate krl install TARGET", "quorate krl install served/revocation.krl bad", DER),
    option("quorate krl install --signer", "served/revocation.krl installed", DER),
    Row("quorate krl show FILE", "quorate krl show bad", DER),
    Row("quorate policy lint P", "quorate policy lint bad", TOML),
    Row("quorate request show FILE", "quorate request show bad", DER),
    Row("quorate request nonce FILE", "quorate request nonce bad"),
    Row("quorate request audience FILE", "quorate request audience bad"),
    Row("quorate revoke WHAT", "quorate revoke --no-ledgers bad.pem", DER, "bad.pem"),
    Row("quorate revoke WHAT", "quorate revoke --no-ledgers bad.pub", DER, "bad.pub"),
    option("quorate revoke --admin-key", "person:nobody"),
    option("quorate root accept --from", "", DER),
    option("quorate root accept --key", "00000000"),
    option("quorate root reject --key", "00000000"),
    option("quorate root certify --admin-key", "archive"),
    Row("quorate root chain FILE", "quorate root chain web bad", DER),
    option("quorate root deal --dealer", f"new --purpose x509-ca {THREE} --subject CN=new --scope corp.example"),
    option("quorate root deal --dealt", "new", DER),
    Row("quorate root import --certificate", f"{CA} --certificate bad --old-crl none", DER),
    Row("quorate root import --old-crl", f"{CA} --certificate ca/ca.pem --old-crl bad", DER),
    Row("quorate root import --key", f"{CA} --certificate ca/ca.pem --old-crl ca/ca.crl --key bad"),
    Row("quorate root import --from", f"{IMPORT} --purpose file --from bad", KEYS),
    Row("quorate root import --passphrase-file", f"{IMPORT} --purpose file --from locked --passphrase-file bad"),
    option("quorate root refresh --admin-key", "releases"),
    option("quorate root refresh --admin-signature", "releases", DER),
    option("quorate root reshare --operator-key", f"releases {THREE}"),
    Row("quorate root reshare --replace", "quorate root reshare --all --replace charlie=bad", TOML),
    Row("quorate setup alerts CARD", "quorate setup alerts bad"),
    option("quorate setup timer --from", "--no-start --home timer", TOML),
    Row("quorate sign --key", f"{SIGN} --key bad note", DER),
    Row("quorate sign --token", f"{SIGN} --token bad note", TOKEN),
    Row("quorate sign FILE", "quorate sign --root archive bad", JSON),
    Row("quorate ssh-cert KEY.pub", "quorate ssh-cert --root ssh-users -I alice -n alice -V +1h bad.pub", DER, "bad.pub"),
    Row("quorate trust propose DRAFT", "quorate trust propose bad -o proposed.json", TOML),
    Row("quorate trust sign FILE", "quorate trust sign bad --yes", JSON),
    Row("quorate trust verify FILE", "quorate trust verify bad", JSON),
    option("quorate verify --cnf", f"{POLICY} note", DER),
    Row("quorate verify FILE", f"quorate verify {POLICY} bad", JSON),
    option("quorate x509-cert --csr", "--root web -V +1d -o leaf.pem", DER),
    option("quorate x509-cert --passphrase-file", "--root web -V +1d --name a.corp.example -o leaf.p12"),
    option("quorate x509-cert --renew-in", "", DER),

    option("quorate-node accept --key", f"{ALPHA} 00000000 --yes"),
    option("quorate-node accept --signature", f"{ALPHA} 00000000"),
    option("quorate-node accept --card", ALPHA),
    Row("quorate-node admit CARD", f"quorate-node admit {ALPHA} bad --yes", DER),
    option("quorate-node allow-login --ca-file", f"{ALPHA} --yes"),
    option("quorate-node database move --password-file", "stopped --replica one --to postgresql://alpha@127.0.0.1:$NOBODY/alpha"),
    option("quorate-node init --pin-file", NEW_NODE),
    option("quorate-node init --operator-key", NEW_NODE, DER),
    option("quorate-node init --admin", NEW_NODE, DER),
    option("quorate-node init --timer", NEW_NODE, DER),
    option("quorate-node init --adopt", NEW_NODE, TOML),
    Row("quorate-node list trust KEYFILE", f"quorate-node list trust {ALPHA} bad", DER),
    Row("quorate-node policy check DIR", "quorate-node policy check bad", TOML),
    Row("quorate-node policy diff OTHER", f"quorate-node policy diff {ALPHA} bad", TOML),
    Row("quorate-node policy explain REQUEST", f"quorate-node policy explain {ALPHA} bad", DER),
    Row("quorate-gateway check CONFIG", "quorate-gateway check bad", TOML),
    Row("quorate-gateway run CONFIG", "quorate-gateway run bad", TOML),
    option("quorate-gateway check -f", "--sshd"),
    option("quorate-gateway init --from", NEW_GATEWAY, TOML),
    option("quorate-gateway init --add-quorum", f"{NEW_GATEWAY} --from q/client", TOML),
    option("quorate-gateway init --secret-file", f"{NEW_GATEWAY} --from q/client"),
    option("quorate-acme init --roster", f"never {FRONT}", TOML),
    Row("quorate-acme init --certificate", f"{TLS_FILES} --certificate bad --key ca/ca.key && quorate-acme run fresh", DER),
    Row("quorate-acme init --key", f"{TLS_FILES} --certificate ca/ca.pem --key bad && quorate-acme run fresh", DER),
    Row("quorate-sim availability FILE", "quorate-sim availability bad", TOML),
    option("quorate-sim hashes --golden", "", JSON),
    Row("quorate-sim replay FILE", "quorate-sim replay bad", TOML),
    option("quorate-sim replay --diff", "bad", JSON),
    Row(None, "wrapped/gpg --local-user $ARCHIVE_KEY --detach-sign bad", JSON),
    Row(None, "QUORATE_KEY=bad wrapped/ssh-keygen -Y sign -n file -f files.pub trust.toml"),

    # Settings, and files that are found by their place.
    Row(None, "quorate-node run stopped", TOML, "stopped/node.toml"),
    Row(None, "quorate-node run anchored", (), "anchored/dnssec.keys"),
    Row(None, "quorate-node policy check stopped", TOML, "stopped/policy.toml"),
    Row(None, "quorate-node policy check pinned", JSON, "pinned/keys.json"),
    Row(None, "quorate-node policy check fetching", (), "fetching/ca.pem"),
    Row(None, "quorate-gateway check gateway.toml", TOML, "q/client/gateway-policy.toml"),
    Row(None, "quorate-gateway run login.toml", (), "login.secret"),
    Row(None, "quorate-gateway run login.toml", (), "login-ca.pem"),
    Row(None, "quorate-acme run front", TOML, "front/acme.toml"),
    Row(None, "quorate-acme check front web.corp.example", TOML, "front/acme.toml"),
    Row(None, "quorate-acme invite front team", TOML, "front/acme.toml"),
    Row(None, "quorate-acme run front", TOML, "front/client/roster.toml"),
    Row(None, "quorate policy lint with-provider.toml", JSON, "provider.json"),
    Row(None, "quorate trust propose with-provider-draft.toml", JSON, "provider.json"),
    Row(None, "quorate status", TOML, "q/client/roster.toml"),
    Row(None, "quorate status", TOML[:3], "q/client/defaults.toml"),
    Row(None, f"{SIGN} note", JSON, "q/client/roots/files"),
    Row(None, f"{SIGN} note", (), "q/client/requester"),
    Row(None, "quorate trust show", JSON, "q/client/trust/first"),
    Row(None, "quorate trust show", JSON, "q/client/trust/bundle-1.json"),
    Row(None, "quorate trust update --from served", JSON, "served/revocation.json"),
    Row(None, "quorate krl install served/revocation.krl installed", DER, "served/revocation.krl.sig"),

    # Standard input, pipes and devices.
    Row(None, "quorate request show - <bad", name="standard input"),
    Row(None, "cat bad | quorate request show -", name="standard input"),
    Row(None, f"cat bad | {SIGN} --token - note", name="standard input"),
    Row(None, f"{SIGN} --token-command 'cat bad' note", TOKEN, name="--token-command"),
    Row(None, "cat bad | quorate-node policy check /dev/stdin", name="/dev/stdin"),
    Row(None, "quorate-gateway check /dev/zero", name="/dev/zero"),
    Row(None, "quorate-sim replay /dev/zero", name="/dev/zero"),
    Row(None, f"{SIGN} --key /dev/zero note", name="/dev/zero"),
    Row(None, "quorate audit trace huge.rpm", name="huge.rpm"),
]

# What is only hashed has no limit: the option, the line, its exit code.
HASHED = [
    ("quorate sign FILE", f"{SIGN} huge", 0),
    ("quorate approve --file", "quorate approve note.request --yes --file huge", 1),
    ("quorate request sign --file", "quorate request sign release.request --file huge", None),
    ("quorate audit trace --file", "quorate audit trace note.sig --file huge", 1),
]

# Their help speaks of a file, which is only written, or of something else.
NOT_READ = {"--beside", "--comment", "--custody", "--dir", "--follow", "--inline", "--metrics", "--namespace", "--output",
            "--page", "--purpose", "--record", "--save", "--seeds", "--sign", "--subkey", "--tls", "--years", "quorate-node init --card",
            "quorate-sim describe FILE", "quorate setup quorum --pin-file", "quorate setup node --pin-file",
            "quorate-gateway init --proxy"}

Ended = collections.namedtuple("Ended", "exit said kib seconds line")
runs = []


def write(name, content):
    path = q.folder / name
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(content.encode() if isinstance(content, str) else content)
    path.chmod(0o600)


def write_bad_files():
    write("huge", '{"a":"' + "a" * 8192)
    write("huge.rpm", b"\xed\xab\xee\xdb".ljust(96, b"\0") + b"\x8e\xad\xe8\x01\0\0\0\0" + struct.pack(">II", 0, 10 ** 9))
    q.run("truncate -s 1G huge huge.rpm")
    write("dotted.toml", "a." * LEVELS + "a = 1\n")
    write("header.toml", "[" + "a." * LEVELS + "a]\n")
    write("lists.toml", "a = " + "[" * LEVELS + "]" * LEVELS + "\n")
    write("tables.toml", "a = " + "{a=" * LEVELS + "1" + "}" * LEVELS + "\n")
    write("lists.json", '{"event":' + "[" * LEVELS + "]" * LEVELS + "}\n")
    write("objects.json", '{"event":' + '{"a":' * LEVELS + "1" + "}" * LEVELS + "}\n")
    write("deep.der", b"\x30\x80" * LEVELS + b"\0\0" * LEVELS)
    q.run("for label in CERTIFICATE 'CERTIFICATE REQUEST' 'X509 CRL' 'PRIVATE KEY'; do"
          ' echo "-----BEGIN $label-----"; head -c 12000 deep.der | base64 -w 64; echo "-----END $label-----"; done >deep.pem')
    # As deep as fits into a token.
    write("claims", '{"aud":{"a":' + "[" * 20_000 + "]" * 20_000 + "}}")
    q.run("printf 'e30.%s.AA' $(basenc --base64url -w 0 claims | tr -d =) >deep.jwt")
    # A secret key's packet, and compressed packets in each other (RFC 4880, section 5.6) around 1 GiB of zeros.
    packer = zlib.compressobj(1)
    packet = b"".join(packer.compress(bytes(1 << 20)) for _ in range(1024)) + packer.flush()
    for _ in range(20):
        packet = zlib.compress(b"\xa3\x02" + packet)
    write("deep.pgp", b"\x94\x01\x04\xa3\x02" + packet)


def write_settings(url):
    gateway = f"""
        name = "https://gateway.dev"
        socket = "socket"
        policy = "q/client/gateway-policy.toml"
        memory = "gateway.db"
        trust = {{ first = "{q.json('trust show')['sha256']}", folder = "served" }}
        route = [{{ path = "/*", resource = "wiki/home", action = "read" }}]
        """
    write("gateway.toml", gateway)
    write("fetching.toml", gateway.replace('folder = "served"', f'url = "{url}", ca_file = "bad"'))
    write("login.toml", gateway + f"""[login]
        provider = "corp"
        url = "{url}"
        client_id = "quorate"
        algorithms = ["ES256"]
        secret_file = "login.secret"
        ca_file = "login-ca.pem"
        sites = ["https://wiki.example"]
        quorums = ["q/client"]
        """)
    write("login.secret", "secret")
    issuer = 'version = 1\n[[issuer]]\nname = "corp"\naudience = "quorate"\nalgorithms = ["ES256"]\n'
    write("pinned/policy.toml", issuer + f'issuer = "{url}"\nkeys_file = "keys.json"\n')
    write("fetching/policy.toml", issuer + f'url = "{url}"\nca_file = "ca.pem"\n')
    root = f'[[root]]\nname = "idp"\ntype = "oidc"\nissuer = "{url}"\naudience = "quorate"\noperator = "it"\n'
    root += 'jwks = "provider.json"\n'
    write("with-provider.toml", root + '[require]\nrule = "1 of (idp)"\n')
    write("with-provider-draft.toml", (q.folder / "trust.toml").read_text() + root)
    write("of-bundle.toml", '[require]\nrule = "1 of (access)"\n')


def setUpModule():
    global q, harmless_kib
    q = unittest.enterModuleContext(Quorum(PROGRAMS))
    q.make(3)
    q.run(f"cp -a {ALPHA} stopped")
    write("anchored/node.toml", (q.folder / "stopped/node.toml").read_text() + '[validation]\nanchors = "dnssec.keys"\n')
    q.start(*q.names())
    q.run(f"""set -e
        quorate trust draft >trust.toml; quorate trust propose trust.toml
        quorate revoke --renew --to served; quorate krl make --to served
        quorate root create archive --purpose apt {THREE}; quorate root certify archive Archive
        quorate root create downloads --purpose sums {THREE}
        quorate root show files --format ssh >files.pub
        quorate-acme init front {FRONT} --roster q/client/roster.toml --tls none
        ssh-keygen -q -t ed25519 -a 1 -N secret -f locked
        mkdir stick wrapped; ln -s {q.programs}/quorate wrapped/gpg; ln -s gpg wrapped/ssh-keygen
        date >note; {SIGN} --save note.request note; quorate sign --root downloads --save release.request note""")
    q.environment["ARCHIVE_KEY"] = q.json("root show archive")["openpgp_fingerprint"]
    q.create_ca("web", "ed25519")
    make_old_ca(q, "ca", "ed25519")
    unittest.addModuleCleanup(q.run, "kill -9 $(cat sharing/?/pid)", None)
    q.run(f"HOME=$PWD quorate setup quorum {NEW_QUORUM} a=127.0.0.1:{reserve_port()},b=127.0.0.1:{reserve_port()} --home olga")
    write_bad_files()
    nobody = unittest.enterModuleContext(socket.socket())  # a port of ours where nothing listens
    nobody.bind(("127.0.0.1", 0))
    q.environment["NOBODY"] = str(nobody.getsockname()[1])
    write_settings(f"https://127.0.0.1:{nobody.getsockname()[1]}")
    harmless = measured(f"{SIGN} note")
    assert harmless.exit == 0, harmless.said
    harmless_kib = harmless.kib


def tearDownModule():
    if runs:
        slowest, largest = (max(runs, key=lambda run: getattr(run, what)) for what in ("seconds", "kib"))
        print(f"\n{len(runs)} refusals; the slowest took {slowest.seconds:.2f} s: {slowest.line}\n"
              f"the largest took {largest.kib // 1024} MiB (a harmless run: {harmless_kib // 1024} MiB): {largest.line}")


@contextlib.contextmanager
def started(line):
    """Ends the process with its children, also where it hangs."""
    with subprocess.Popen(line, shell=True, cwd=q.folder, env=q.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, errors="replace", start_new_session=True) as process:
        def end():
            if process.returncode is None:
                os.killpg(process.pid, signal.SIGKILL)
        watchdog = threading.Timer(120, end)
        watchdog.start()
        try:
            yield process
        finally:
            watchdog.cancel()
            end()


def measured(line):
    began = time.monotonic()
    with started(line) as process:
        said = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    return Ended(process.returncode, said, usage.ru_maxrss, time.monotonic() - began, line)


@contextlib.contextmanager
def standing(file, at):
    place, aside = q.folder / at, q.folder / "aside"
    if place.exists():
        place.rename(aside)
    os.link(q.folder / file, place)
    try:
        yield
    finally:
        place.unlink()
        if aside.exists():
            aside.rename(place)


def options_of(program):
    """From its man page, of all that takes a value: `quorate sign --key` -> (its value's name, its help)."""
    page = q.run(f"{program} --man-page 2026-01-31").stdout.replace("\\-", "-").replace("\\&", "")
    found = {}
    for section in page.split("\n.SS ")[1:]:
        command = section.partition("\n")[0]
        for names, words in re.findall(r"^\.TP\n(.*)\n((?:[^.].*\n)+)", section.partition("\n.SH ")[0] + "\n", re.M):
            flags, values = (re.findall(rf"\\f{font}(.*?)\\fR", names) for font in "BI")
            if values:
                found[f"{command} {(flags or values)[-1]}"] = (values[0], " ".join(words.replace(" Required.", "").split()))
    return found


class Commands(unittest.TestCase):
    maxDiff = None

    def is_sound(self, ended):
        self.assertNotRegex(ended.said, "Sanitizer|runtime error")
        self.assertLess(ended.kib, harmless_kib + MOST_KIB)

    def test_a_huge_or_deep_file_is_refused(self):
        for row in REFUSED:
            for file in ("huge", *row.deep):
                with self.subTest(row.line, file=file, at=row.at), standing(file, row.at):
                    ended = measured(row.line)
                    runs.append(ended)
                    self.is_sound(ended)
                    self.assertIn(ended.exit, (2,) if file == "huge" else (1, 2), ended.said)
                    if file == "huge" or file in TOML:
                        self.assertIn(row.name or os.path.basename(row.at), ended.said)
                        self.assertRegex(ended.said, A_SIZE if file == "huge" else "at most 16 (parts|levels)")

    def test_a_file_that_is_only_hashed_may_be_huge(self):
        for _, line, exit in HASHED:
            with self.subTest(line):
                ended = measured(line)
                self.is_sound(ended)
                self.assertIn(ended.exit, (1, 2) if exit is None else (exit,), ended.said)
                self.assertNotRegex(ended.said, A_SIZE)

    def test_settings_within_the_size_cannot_fill_the_memory_or_take_for_ever(self):
        many = "".join(f"a{i}.b = 1\n" for i in range(300_000)) + "".join(f"a299999.c{i} = 1\n" for i in range(300_000))
        for text, words in (("a = [" + "{}," * 5_000_000 + "]", "at most 500000 values"), (many, "at most 100000 sections"),
                            ("version = 1\n" + "[[profile]]\n" * 10_001, "at most 10000 sections")):
            with self.subTest(words):
                write("wide.toml", text)
                ended = measured("quorate-node policy check wide.toml")
                runs.append(ended)
                self.is_sound(ended)
                self.assertIn(words, ended.said)

    def test_the_tables_have_every_option_that_names_a_file(self):
        tried = {row[0] for row in REFUSED + HASHED} - {None}
        options = {}
        for program in ("quorate", "quorate-node", "quorate-gateway", "quorate-acme", "quorate-sim"):
            options |= options_of(program)
        self.assertEqual(tried - set(options), set())

        def shared(name):  # one function declares such an option for several commands
            return name.split()[0], name.split()[-1], options[name][1]
        covered = {shared(name) for name in tried}
        self.assertEqual([name for name, (value, words) in options.items()
                          if (re.search("FILE|KEY", value) or re.search(r"\bfiles?\b", words))
                          and not {name, name.split()[-1]} & NOT_READ and shared(name) not in covered], [])


class Services(unittest.TestCase):
    def says(self, process, words):
        log = ""
        while not re.search(words, log):
            line = process.stdout.readline()
            self.assertTrue(line, f"it ended before it said `{words}`:\n{log}")
            log += line
        return log

    def reloads(self, process, place, words):
        """With each bad file in the place of a policy; the reason follows `words`."""
        os.mkfifo(q.folder / "pipe")
        self.addCleanup(os.unlink, q.folder / "pipe")
        for file, reason in (("huge", A_SIZE), ("pipe", "not a regular file"), *((one, "at most 16") for one in TOML)):
            with standing(file, place):
                process.send_signal(signal.SIGHUP)
                yield self.says(process, f"{words}.*{reason}")

    def test_a_node_keeps_its_policy(self):
        q.kill("alpha")
        self.addCleanup(q.start, "alpha")
        with started(f"exec quorate-node run {q.node('alpha')}") as node:
            self.says(node, "listening on")
            for _ in self.reloads(node, f"{ALPHA}/policy.toml", "the previous policy stays in force"):
                q.run(f"{SIGN} --nodes alpha,bravo note")

    def test_a_gateway_keeps_its_policy(self):
        with started("exec quorate-gateway run gateway.toml") as gateway:
            self.says(gateway, "listens on")
            log = "".join(self.reloads(gateway, "q/client/gateway-policy.toml", "the policy before stays in force"))
            self.assertNotIn("reloaded", log)
            for name in ("bundle.json", "revocation.json"):
                for file, reason in (("huge", A_SIZE), ("lists.json", "")):
                    with standing(file, f"served/{name}"):
                        gateway.send_signal(signal.SIGHUP)
                        log += self.says(gateway, f"(?s){name}.*{reason}.*reloaded")
            self.assertNotIn("nobody is let in", log)

    def test_a_gateway_does_not_fetch_with_a_huge_ca_file(self):
        with standing("huge", "bad"), started("exec quorate-gateway run fetching.toml") as gateway:
            self.says(gateway, "bad has more than 4 MiB")


unittest.main()
