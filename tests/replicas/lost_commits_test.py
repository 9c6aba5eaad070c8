"""A standby that lagged is promoted, last night's dump is restored, and a wait for the standby is cancelled. Each time the node signs
nothing until it is put right, and says why.

    lost_commits_test.py BIN
"""

import os
import pty
import subprocess
import sys

from replicated_quorum import REPLICAS, ReplicatedQuorum, expect, step
from stock_servers import Haproxy, Postgres, wait_for


def leaves(server):
    return server.sql("SELECT count(*) FROM leaf", "alpha")


def all_refuse_as_rolled_back(server):
    """Returns the request. The client sends it again later, as one that has failed would."""
    request, before = q.new_request(), leaves(server)
    for replica in REPLICAS:
        q.refuses_at(replica, request, "database_rolled_back", "rolled_back", "lacks commits", "former primary")
    assert leaves(server) == before, "records were written under numbers that others have"
    return request


def a_lagging_standby_is_promoted():
    standby.follow(primary)
    standby.stop()
    q.signs_at("alpha1")
    primary.crash()
    standby.start()
    standby.promote()
    request = all_refuse_as_rolled_back(standby)

    q.kill("alpha1")
    q.start("alpha1")
    q.refuses_at("alpha1", request, "database_rolled_back", "rolled_back")
    q.run(f"quorate-node database accept {q.node('alpha2')} alpha1 --yes", exit=2)

    standby.crash()
    primary.start()
    q.signs_at(*REPLICAS, request=request)


def a_dump_is_restored():
    """Beside the database, whose name it then takes: the server never stops."""
    primary.dump("alpha", "last-night")
    q.signs_at("alpha2")
    primary.restore("last-night", "other")
    primary.swap("alpha", "other")
    request = all_refuse_as_rolled_back(primary)
    primary.swap("alpha", "other")
    q.signs_at(*REPLICAS, request=request)
    primary.sql("DROP DATABASE other WITH (FORCE)")


def only_a_dead_replica_knows_what_the_dump_lacks():
    q.stop("alpha2")
    primary.dump("alpha", "last-night")
    q.signs_at("alpha1")
    q.kill("alpha1")
    primary.restore("last-night", "other")
    primary.swap("alpha", "other")
    q.start("alpha2")
    q.refuses_at("alpha2", q.new_request(), "proofs_missing", "ledger_unavailable", "alpha1", "database accept")
    q.start("alpha1")
    request = all_refuse_as_rolled_back(primary)
    primary.swap("alpha", "other")
    q.signs_at(*REPLICAS, request=request)


def a_wait_for_the_standby_is_cancelled():
    """The primary then has commits that the standby lacks. The node has acted on none of them, so a failover loses nothing."""
    standby.follow(primary)
    primary.set("synchronous_standby_names", "*")
    primary.await_standby("sync")
    q.signs_at("alpha1")
    request = q.new_request()
    standby.stop()
    with primary.cancelling_waits():
        for replica in REPLICAS:
            q.refuses_at(replica, request, "database_unavailable", "(ledger_unavailable|busy)", "standby")
        primary.crash()
    standby.start()
    standby.promote()
    q.signs_at(*REPLICAS, request=request)


def confirmed_after_a_restart(command):
    """Types yes only once the server has been started again. Returns what the command says as it fails."""
    keyboard, terminal = pty.openpty()
    with subprocess.Popen(f"exec {command}", shell=True, cwd=q.folder, env=q.environment, text=True,
                          stdin=terminal, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as asking:
        try:
            assert any(line.startswith("Go on only if") for line in asking.stdout)
            standby.stop()
            standby.start()
            os.write(keyboard, b"yes\n")
            assert asking.wait(60) != 0
            return asking.stderr.read()
        finally:
            asking.kill()
            os.close(keyboard)
            os.close(terminal)


def a_dead_replica_is_struck_off():
    q.kill("alpha2")
    standby.stop()
    standby.start()
    request = q.new_request()
    q.refuses_at("alpha1", request, "proofs_missing", "ledger_unavailable", "alpha2", "database accept")
    accept = f"quorate-node database accept {q.node('alpha1')}"
    expect("alpha1, alpha2", q.run(f"{accept} alpha3 --yes", exit=2).stderr)
    wait_for("alpha2 to be silent", lambda: q.states()["alpha2"] == "silent")
    expect("--yes", q.run(f"{accept} alpha2", exit=2).stderr)
    expect("no replica was removed", confirmed_after_a_restart(f"{accept} alpha2"))
    assert "alpha2" in q.states()
    q.run(f"{accept} alpha2 --yes")
    q.signs_at("alpha1", request=request)
    assert q.states() == {"alpha1": "serving"}

    q.start("alpha2")  # it was not dead after all, and knows nothing that the database lacks
    q.signs_at("alpha2")


with Postgres() as primary, Postgres() as standby, ReplicatedQuorum(sys.argv[1]) as q:
    q.unpack()
    q.move("alpha", primary.make(), standby)
    q.add_replica()
    q.start(*REPLICAS, "bravo", "charlie")
    q.signs_at(*REPLICAS)
    for play in (a_lagging_standby_is_promoted, a_dump_is_restored, only_a_dead_replica_knows_what_the_dump_lacks,
                 a_wait_for_the_standby_is_cancelled, a_dead_replica_is_struck_off):
        with step(play.__name__):
            play()
    with step("the judges"), Haproxy(q.balancer_settings()) as balancer:
        balancer.await_up(*REPLICAS)
        approved = {record["request"] for record in q.auditors_find_nothing() if record.get("decision") == "approve"}
        for signature in q.folder.glob("file-*.request.sig"):
            signed = signature.name.removesuffix(".request.sig")
            traced = q.json(f"audit trace {signature} --file {signed} --offline")
            assert traced["requests"] and set(traced["requests"]) <= approved, f"alpha has forgotten {signed}"
