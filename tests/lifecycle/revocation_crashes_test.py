"""`revoke`, `root reshare` and `root repair` are killed, or a member is, at each crash point in turn.

Nothing that was revoked is signed for meanwhile, and the same command then finishes, from this home or another.
"""

import argparse
import itertools
import signal

from revoking_quorum import RevokingQuorum

# The command; the node that is killed in its turn; and two members afterwards, whose shares must work.
PLAYS = (("revoke bob", "bravo", "bravo,charlie"),
         ("root reshare tls --threshold 2 --members charlie,delta,echo", "delta", "delta,echo"),
         ("root repair tls --lost charlie", "charlie", "bravo,charlie"))


def prepare():
    """alice is revoked and bob is not. charlie was away, and does not know that yet."""
    q.prepare()
    q.start(*q.names())
    q.issue("hers", "alice")
    q.issue("his", "bob")
    q.kill("charlie")
    q.run("quorate revoke alice")
    q.save()


def is_killed_at(command, victim, point):
    doom = {"LD_PRELOAD": q.shim("crash_points"), "QUORATE_TEST_CRASH_AT": str(point), "QUORATE_TEST_CRASH_WIDELY": "1"}
    q.restore()
    q.start(*set(q.names()) - {victim})
    if victim == "leader":
        ended = q.run(f"exec env {' '.join(f'{name}={value}' for name, value in doom.items())} quorate {command}", exit=None)
        assert ended.returncode in (0, -signal.SIGKILL), ended.stderr
        return ended.returncode != 0
    q.start(victim, environment=doom)
    ended = q.run(f"quorate {command} --timeout {arguments.patience}", exit=None)
    assert ended.returncode in (0, 3), ended.stderr
    status = q.running[victim].poll()
    assert status in (None, -signal.SIGKILL), f"{victim} died by itself"
    q.restart(victim)
    return status is not None


def play(command, victim, signers, point):
    was_killed = is_killed_at(command, victim, point)
    said = q.issue("refused", "alice", f"--nodes {signers} --timeout {arguments.patience} {q.fresh_home()}", exit=None)
    assert not (q.folder / "refused.pem").exists(), f"alice got a certificate after point {point} of {victim}:\n{said}"
    home = "--home other" if next(turns) % 2 else ""
    q.run(f"quorate {command} {home}")
    q.refuses("alice", f"--nodes {signers} {home}")
    q.issue("good", "q/client/requester", f"--nodes {signers} {home}")
    q.run(f"quorate revoke --renew --to served {q.fresh_home()}")
    assert (q.is_revoked("hers"), q.is_revoked("his"), q.is_revoked("good")) == (True, command.startswith("revoke"), False)
    return was_killed


def sweep(command, victim, signers):
    points = next(point for point in itertools.count(1) if not play(command, victim, signers, point)) - 1
    assert points > 0
    print(f"{command}, {victim}: {points} crash points", flush=True)


def sample(command, victim, signers):
    """The node at its first write, and the leader at points that are spread evenly over its run."""
    assert play(command, victim, signers, 1)
    q.restore()
    q.start(*q.names())
    q.run(f"LD_PRELOAD={q.shim('crash_points')} QUORATE_TEST_CRASH_WIDELY=1 QUORATE_TEST_CRASH_LOG=$PWD/points quorate {command}")
    points = (q.folder / "points").stat().st_size
    (q.folder / "points").unlink()
    assert any([play(command, "leader", signers, points * (i + 1) // (arguments.samples + 1)) for i in range(arguments.samples)])


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("programs")
parser.add_argument("--samples", type=int, help="only so many of the leader's points, and one of a node's")
parser.add_argument("--patience", type=int, default=5, help="seconds for which a command waits for a node that is dead")
arguments = parser.parse_args()
turns = itertools.count()
with RevokingQuorum(arguments.programs) as q:
    prepare()
    for typed, node, afterwards in PLAYS:
        if arguments.samples:
            sample(typed, node, afterwards)
        else:
            sweep(typed, "leader", afterwards)
            sweep(typed, node, afterwards)
