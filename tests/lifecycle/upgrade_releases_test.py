"""Nodes of an earlier release sign the releases that they signed before. For other forms the client asks for an upgrade."""

import sys

from earlier_release import unpack_release
from local_quorum import Quorum

with Quorum(sys.argv[1]) as q:
    earlier = unpack_release(q, sys.argv[2], "file")
    q.edit("policy.toml", lambda text: text + '\n[[profile]]\nname = "forms"\nroot = "forms"\nstatement = "sums"\n'
           'requester = { groups = ["requesters"] }\nsums = { files = ["**"] }\n')
    first, second, third = q.names()[:3]
    q.start(*q.names(), programs=earlier)
    q.run(f"quorate root create forms --purpose sums --threshold 2 --members {first},{second},{third}")
    q.run("echo 1 >k; sha256sum k >narrow; sha256sum -b k >wide; quorate sign --root forms narrow")
    refusal = q.run("quorate sign --root forms wide", None)
    assert refusal.returncode != 0 and "upgrade" in refusal.stderr and first in refusal.stderr, refusal.stderr
    q.kill(first, second)
    q.start(first, second)
    q.run("quorate sign --root forms wide && test -s wide.asc")
    q.run(f"{earlier}/quorate audit pull && {earlier}/quorate audit verify")
