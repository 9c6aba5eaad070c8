"""An RSA CA is imported, and the leader or a member is killed at a crash point: the same command finishes it.

    dealing_crashes_test.py BIN [POINT...]      without points: each that there is
"""

import concurrent.futures
import itertools
import signal
import sys

from certificate_authority import MEMBERS, allow_servers, issues, make_old_ca
from local_quorum import Quorum

COMMAND = f"quorate root import brought {MEMBERS} --certificate ca/ca.pem --old-crl ca/ca.crl --from ca/ca.key --keep-key"


def play(victim, point):
    """Whether the victim came to that point."""
    doom = {"LD_PRELOAD": str(quorum.programs / "../tests/lifecycle/libquorate_crash_points.so"), "QUORATE_TEST_CRASH_AT": str(point)}
    quorum.run("rm -rf q trust && cp -a before q")
    quorum.start("bravo", "charlie")
    quorum.start("alpha", environment=doom if victim == "alpha" else None)
    settings = " ".join(f"{name}={value}" for name, value in doom.items()) if victim == "leader" else ""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        member, leader = pool.submit(quorum.running["alpha"].wait), pool.submit(quorum.run, f"exec env {settings} {COMMAND}", None)
        concurrent.futures.wait((member, leader), return_when=concurrent.futures.FIRST_COMPLETED)
        is_killed = member.done() or leader.result().returncode == -signal.SIGKILL
        quorum.kill("alpha")
        assert member.result() == -signal.SIGKILL
        quorum.start("alpha")
    quorum.run(COMMAND)
    issues(quorum, "brought", "ca/ca.pem", "--nodes alpha,charlie")
    quorum.run("quorate revoke --renew --to trust && openssl crl -in trust/brought.crl -text | grep 'Serial Number: 8100'")
    quorum.kill(*quorum.running)
    assert quorum.keys_in_token("alpha") == other_keys + 1
    return is_killed


with Quorum(sys.argv[1]) as quorum:
    quorum.make(3)
    allow_servers(quorum, "brought")
    make_old_ca(quorum, "ca")
    other_keys = quorum.keys_in_token("alpha")
    quorum.run("cp -a q before")
    for who in ("alpha", "leader"):
        if sys.argv[2:]:
            assert all(play(who, point) for point in sys.argv[2:])
        else:
            print(who, next(point for point in itertools.count(1) if not play(who, point)) - 1, "crash points", flush=True)
