"""Opens a quorum that a release stored, with today's programs: it must show what it showed then, and sign.

    stored_quorum_test.py BIN STORED.tar.xz

An archive holds the folder q of a `quorate dev up` (nodes and client), artifacts that it signed, and what
commands printed of it as JSON.
"""

import json
import os
import pathlib
import subprocess
import sys
import tarfile
import tempfile

PROGRAMS, STORED = sys.argv[1:]


def run(*command, stdin=None):
    done = subprocess.run([str(word) for word in command], stdin=stdin, capture_output=True, text=True, check=False, timeout=120)
    assert done.returncode == 0, f"{command} ended with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout


def quorate(*arguments):
    return run(os.path.join(PROGRAMS, "quorate"), *arguments)


def judge(place):
    for tokens in place.glob("nodes/*/softhsm2.conf"):  # SoftHSM's own setting knows no relative path
        tokens.write_text(f"directories.tokendir = {tokens.parent}/token\nobjectstore.backend = file\n", encoding="utf-8")
    os.environ["QUORATE_HOME"] = str(place / "client")
    quorate("dev", "up", "--dir", place)
    try:
        for command, file in (("root list", "roots.json"), ("revoke --list", "revoked.json"), ("trust show", "trust.json")):
            shown = json.loads(quorate(*command.split(), "--json"))
            for root in shown["roots"] if command == "root list" else []:
                assert root.pop("imported") is False  # a field that the release did not have
            assert shown == json.loads((place / file).read_text(encoding="utf-8")), f"`quorate {command}` shows something else"

        signers = place / "allowed_signers"
        signers.write_text("files " + quorate("root", "show", "files", "--format", "ssh"), encoding="utf-8")
        new = place / "new"
        new.write_text("signed after the upgrade\n", encoding="utf-8")
        quorate("sign", "--root", "files", "--namespace", "file", new)
        for file in (place / "f1", new):
            with open(file, encoding="utf-8") as text:
                run("ssh-keygen", "-Y", "verify", "-f", signers, "-I", "files", "-n", "file", "-s", f"{file}.sig", stdin=text)
        quorate("ssh-cert", "--root", "ssh-users", "-I", "after", "-n", "alice", "-V", "+1h", place / "user.pub")
        assert "Key ID: \"after\"" in run("ssh-keygen", "-L", "-f", place / "user-cert.pub")

        quorate("root", "refresh", "files")
        quorate("sign", "--root", "files", "--namespace", "file", "--force", new)
        with open(new, encoding="utf-8") as text:
            run("ssh-keygen", "-Y", "verify", "-f", signers, "-I", "files", "-n", "file", "-s", f"{new}.sig", stdin=text)
        quorate("request", "show", place / "pending.request")
        quorate("audit", "pull")
        quorate("audit", "verify")
        before = json.loads((place / "records.json").read_text(encoding="utf-8"))["records"]
        now = json.loads(quorate("audit", "show", "--json"))["records"]
        assert before and all(record in now for record in before), "the ledgers lost something"
    finally:
        quorate("dev", "down", "--dir", place)


with tempfile.TemporaryDirectory() as folder:
    with tarfile.open(STORED) as archive:
        archive.extractall(folder)
    judge(pathlib.Path(folder) / "q")
