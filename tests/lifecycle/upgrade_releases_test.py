"""Nodes of an earlier release sign the releases that they signed before. For forms that they lack the client asks for an upgrade."""

import hashlib
import json
import sys

from earlier_release import knows_wider_statements, resumes_audit_pulls, unpack_release
from local_quorum import Quorum
from policy_text import profile

PROGRAMS, COMMIT = sys.argv[1:]


def cut_first_pull(home, node):
    """Leaves what a first pull does that is killed after it has noted all records, and has written a little more."""
    audit = q.folder / home / "audit"
    q.run(f"rm -rf {home} && cp -a q/client {home} && rm {audit}/{node}.checkpoint")
    leaves, texts = ((audit / f"{node}.{part}").read_bytes() for part in ("leaves", "texts"))
    nothing = b"quorate audit 1\nleaves 0\ntexts 0\npulled 0\nsize 0\nsubtrees \n\n"
    (audit / f"{node}.progress").write_text(
        f"quorate audit progress 1\nleaves {len(leaves)}\ntexts {len(texts)}\n"
        f"behind {hashlib.sha256(nothing).hexdigest()}\nends {hashlib.sha256(texts[-4096:]).hexdigest()}\n")
    (audit / f"{node}.leaves").write_bytes(leaves + b"half a write")


def found_by(program, home):
    said = json.loads(q.run(f"{program} audit verify --json --home {home}").stdout)
    shown = json.loads(q.run(f"{program} audit show --json --home {home}").stdout)["records"]
    return (said["findings"], said["settled"], said["unsettled"], [one["records"] for one in said["ledgers"]],
            [(one["node"], one["index"], one.get("asked_by")) for one in shown])


with Quorum(PROGRAMS) as q:
    earlier = unpack_release(q, COMMIT, "file")
    q.add_policy(profile("forms", "forms", "sums", 'sums = { files = ["**"] }'))
    first, second, third = q.names()[:3]
    q.start(*q.names(), programs=earlier)
    q.run(f"quorate root create forms --purpose sums --threshold 2 --members {first},{second},{third}")
    q.run("echo 1 >k; sha256sum k >narrow; sha256sum -b k >wide; quorate sign --root forms narrow")
    if knows_wider_statements(COMMIT):
        q.run("quorate sign --root forms wide && test -s wide.asc && rm wide.asc")
    else:
        refusal = q.run("quorate sign --root forms wide", None)
        assert refusal.returncode != 0 and "upgrade" in refusal.stderr and first in refusal.stderr, refusal.stderr
    q.kill(first, second)
    q.start(first, second)
    q.run("quorate sign --root forms wide && test -s wide.asc")
    q.run(f"{earlier}/quorate audit pull && {earlier}/quorate audit verify")

    # Either client goes on from a pull that was cut, and both read what either has pulled.
    old = f"{earlier}/quorate"
    q.run("quorate audit pull")
    whole = found_by(old, "q/client")
    for program in ("quorate", old):
        cut_first_pull("cut", first)
        resumes = program != old or resumes_audit_pulls(COMMIT)
        assert ("going on with" in q.run(f"{program} audit pull --home cut").stderr) == resumes
        assert found_by(old, "cut") == found_by("quorate", "cut") == whole
    q.run("quorate audit pull --home cut")  # beside the note that a client which does not resume has left
    assert found_by("quorate", "cut") == whole
