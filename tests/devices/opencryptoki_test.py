"""Three nodes with their keys in opencryptoki's soft tokens make two roots and sign.

    opencryptoki_test.py BIN

Its module and its daemon know one place each for settings, keys and sockets: here they see folders of the test there.
Skipped where Debian's package opencryptoki is missing, or the kernel lends no namespaces.
"""

import os
import pathlib
import subprocess
import sys
import tempfile

from quorum import NODES, Token, run, sign_on_each

PROGRAMS = pathlib.Path(sys.argv[1])
MODULE = pathlib.Path("/usr/lib/x86_64-linux-gnu/pkcs11/libopencryptoki.so")
DAEMON = pathlib.Path("/usr/sbin/pkcsslotd")
SERIAL = "123"  # of every one of these tokens
SKIPPED = 77
OWN_PLACES = ["unshare", "--user", "--map-root-user", "--mount", "--ipc"]
OFFICER = "87654321"  # the PIN of a new token's officer


def lend_places(folder: pathlib.Path) -> None:
    """The daemon gives its folders to the group pkcs11, which here is the only one that there is."""
    places = {name: folder / name for name in ("etc", "run", "lib", "log")}
    for name in NODES:
        (places["lib"] / name / "TOK_OBJ").mkdir(parents=True)
        (places["run"] / "lock" / "opencryptoki" / name).mkdir(parents=True)
    (places["log"] / "opencryptoki").mkdir(parents=True)
    places["etc"].mkdir()
    slots = "".join(f"slot {i}\n{{\nstdll = libpkcs11_sw.so\ntokname = {name}\n}}\n" for i, name in enumerate(NODES))
    (places["etc"] / "opencryptoki.conf").write_text("version opencryptoki-3.1\n" + slots, encoding="utf-8")
    group = folder / "group"
    group.write_text("root:x:0:\npkcs11:x:0:root\n", encoding="utf-8")
    for ours, theirs in ((group, "/etc/group"), (places["etc"], "/etc/opencryptoki"), (places["run"], "/run"),
                         (places["lib"], "/var/lib/opencryptoki"), (places["log"], "/var/log")):
        run("mount", "--bind", ours, theirs)


def refuse_resident_shares(folder: pathlib.Path) -> None:
    """Its module aborts the process for a Diffie-Hellman key of more than 2048 bits."""
    settings, quorate = folder / "q/nodes/alpha/node.toml", folder / "bin/quorate"
    settings.write_text(settings.read_text().replace("[custody]\n", '[custody]\nrsa_shares = "resident"\n'))
    run(*"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=old".split(), "-keyout", folder / "ca", "-out", folder / "ca.pem")
    home = ("--home", folder / "q/client")
    run(quorate, "dev", "up", "--dir", folder / "q")
    try:
        words = "root import old --from ca --certificate ca.pem --keep-key --old-crl none --purpose x509-ca --threshold 2"
        refused = subprocess.run([PROGRAMS / "quorate", *words.split(), "--members", ",".join(NODES), *home],
                                 cwd=folder, capture_output=True, text=True, check=False)
        assert refused.returncode == 1 and 'rsa_shares = "sealed"' in refused.stderr, refused
        run(quorate, "status", *home)
    finally:
        run(quorate, "dev", "down", "--dir", folder / "q")


def sign() -> None:
    with tempfile.TemporaryDirectory() as temporary:
        folder = pathlib.Path(temporary)
        lend_places(folder)
        tool = ("pkcs11-tool", "--module", MODULE)
        with subprocess.Popen([DAEMON, "-f"]) as daemon:
            try:
                while subprocess.run([*tool, "-L"], capture_output=True, check=False).returncode != 0:
                    assert daemon.poll() is None, "pkcsslotd has ended"
                pin = folder / "pin"
                pin.write_text("a-pin", encoding="utf-8")
                pin.chmod(0o600)
                tokens = {}
                for slot, name in enumerate(NODES):
                    run(*tool, "--slot", slot, "--init-token", "--label", name, "--so-pin", OFFICER)
                    run(*tool, "--slot", slot, "--login", "--login-type", "so", "--so-pin", OFFICER, "--init-pin",
                        "--pin", "a-pin")
                    tokens[name] = Token(f"pkcs11:token={name};serial={SERIAL}?module-path={MODULE}", pin)
                said = sign_on_each(PROGRAMS, folder, tokens)
                assert {node["mode"] for node in said.values()} == {"cbc"}, said
                refuse_resident_shares(folder)
            finally:
                daemon.terminate()


def main() -> int:
    if "inside" in sys.argv:
        sign()
        return 0
    missing = [str(file) for file in (MODULE, DAEMON) if not file.exists()]
    if missing:
        print(f"SKIPPED: opencryptoki is not installed ({missing[0]}): `script/setup all` installs it")
        return SKIPPED
    if subprocess.run([*OWN_PLACES, "true"], check=False).returncode != 0:
        print("SKIPPED: this machine lends no namespaces, in which opencryptoki could have places of its own")
        return SKIPPED
    return subprocess.run([*OWN_PLACES, sys.executable, "-B", os.path.abspath(__file__), PROGRAMS, "inside"],
                          check=False).returncode


sys.exit(main())
