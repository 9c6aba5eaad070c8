"""An earlier release, with or without hand-overs and batches, as nodes, timer and leader beside this one. Nothing revoked is lost.

    upgrade_revocation_test.py BIN COMMIT

earlier_release.py says where the programs and the quorum of that commit come from.
"""

import json
import sys

from certificate_authority import MEMBERS, TERMS, allow_servers, issues
from earlier_release import knows_handovers_and_batches, unpack_release
from local_quorum import Quorum

PROGRAMS, COMMIT = sys.argv[1:]
RESHARE = "root reshare ed --threshold 2 --members alpha,bravo,charlie"
revoked = []


def revoke_another(program="quorate", options=""):
    revoked.append(f"lost-{len(revoked)}.pem")
    issues(q, "ed")
    return q.run(f"mv leaf.pem {revoked[-1]} && {program} revoke {revoked[-1]} --json --to served {options}")


def crl_has_all():
    issues(q, "ed")
    verify = "openssl verify -CAfile ed.pem -crl_check -CRLfile served/ed.crl"
    q.run(f"{verify} leaf.pem")
    for file in revoked:
        assert "certificate revoked" in q.run(f"{verify} {file}", exit=2).stderr, file


def names_older_nodes(said, *names):
    lines = [line for line in said.splitlines() if "older release" in line]
    assert [name for name in q.names() if any(name in line for line in lines)] == list(names), said


def upgrade(name):
    q.kill(name)
    q.start(name)


def with_two_old_nodes():
    done = revoke_another()
    names_older_nodes(done.stderr, "bravo", "charlie")
    assert {root["survives"] for root in json.loads(done.stdout)["roots"]} == {0}
    done = q.run(f"quorate {RESHARE} --json")
    assert not json.loads(done.stdout)["handover"] and "no hand-over" in done.stderr
    revoke_another(old, "--home old")
    crl_has_all()


def with_one_old_node():
    status = q.run("quorate status", exit=None)
    names_older_nodes(status.stdout + status.stderr, "charlie")
    assert q.json(RESHARE)["handover"]
    issues(q, "ed", options="--nodes alpha,charlie")
    revoke_another()
    q.run(f"{old} {RESHARE} --home old && rm -r served && {old} revoke --renew --home old --to served")
    crl_has_all()
    assert "charlie" in q.run("quorate revoke --renew --batch", exit=3).stderr


def with_old_clients_only():
    assert "only an administrator" in q.run(f"cp -a old thief && {old} revoke admin --home thief", exit=1).stderr
    names_older_nodes(revoke_another(options="--batch").stderr)
    assert "NO CRL" in q.run(f"{old} revoke person:trudy --home old", exit=1).stderr
    assert "trudy" in q.run("quorate revoke --list").stdout
    q.run("rm -r served && quorate revoke --renew --to served")
    crl_has_all()


def both_releases_hand_over_and_make_batches():
    for program, home in (("quorate", "q/client"), (old, "old")):
        done = revoke_another(program, f"--home {home}")
        names_older_nodes(done.stderr)
        assert {root["survives"] for root in json.loads(done.stdout)["roots"]} == {1}, done.stdout
        assert json.loads(q.run(f"{program} {RESHARE} --home {home} --json").stdout)["handover"]
        revoke_another(program, f"--home {home} --batch")
    for timer in ("quorate revoke", f"{old} revoke --home old"):
        q.run(f"rm -r served && {timer} --renew --to served")
        crl_has_all()


with Quorum(PROGRAMS) as q:
    earlier = unpack_release(q, COMMIT, "file")
    old = earlier / "quorate"
    allow_servers(q, "ed")
    q.start("alpha")
    q.start("bravo", "charlie", programs=earlier)
    q.run(f"cp -a q/client old && quorate root create ed {MEMBERS} {TERMS}")
    if knows_handovers_and_batches(COMMIT):
        both_releases_hand_over_and_make_batches()
        for node in ("bravo", "charlie"):
            upgrade(node)
            both_releases_hand_over_and_make_batches()
    else:
        with_two_old_nodes()
        upgrade("bravo")
        with_one_old_node()
        upgrade("charlie")
        with_old_clients_only()
