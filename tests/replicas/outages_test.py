"""Under load, and during a reshare, each of two replicas is killed and frozen. No request fails that its client retried, nothing is
doubled, no rate limit is exceeded, and the auditors find nothing.

    outages_test.py BIN
"""

import collections
import concurrent.futures
import contextlib
import json
import signal
import subprocess
import sys

from policy_text import profile
from replicated_quorum import BOTH, REPLICAS, ReplicatedQuorum, expect, other_than, step
from stock_servers import Haproxy, Postgres, wait_for

RATE, PEOPLE, CLIENTS = 8, 10, 4
LIMIT = 10  # of the 16 requests that are made
POLICY = profile("limited", "files", "file", 'file = { namespaces = ["limited"] }', f'limits = {{ per_profile = "{LIMIT}/24h" }}')
# Of tests/lifecycle/crash_points.cpp, in the ceremony's first turn that makes a key.
BEFORE_A_KEY, AFTER_A_KEY = 1, 2


def at_both(function):
    return list(pool.map(function, REPLICAS))


def answers():
    return int(server.sql("SELECT count(*) FROM answer", "alpha"))


def await_signing():
    before = answers()
    wait_for("the load to be served", lambda: answers() >= before + RATE // 2)


@contextlib.contextmanager
def load():
    """A new one each time, whose connections the balancer spreads over both replicas."""
    balancer.await_up(*REPLICAS)
    q.run("rm -rf load && cp -a q/client load")
    words = [q.programs / "quorate-load", q.folder / "load", "ssh-users", RATE, "--people", PEOPLE, "--clients", CLIENTS,
             *BOTH.split(), "--retry-for", 120]
    with subprocess.Popen(map(str, words), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout.readline() == "ready\n"
            wait_for("load on both replicas", lambda: all(int(balancer.figures(replica)["scur"]) > 0 for replica in REPLICAS))
            await_signing()
            yield
            q.await_word("ready", *REPLICAS)
            ask_for_what_is_limited()
            figures = json.loads(process.communicate(timeout=180)[0])
        finally:
            process.kill()
    print(f"{len(figures['waits_ms'])} signatures, {figures['retried']} asked again, longest wait {max(figures['waits_ms']):.0f} ms")
    assert figures["failed"] == 0, figures


def ask_for_what_is_limited():
    """At both replicas at once. The limit is even, so both requests of a pair fare alike."""
    requests = {replica: q.new_request("--namespace limited --profile limited") for replica in REPLICAS}
    is_allowed = len(limited) < LIMIT
    for done in at_both(lambda replica: q.send(requests[replica], replica, 0 if is_allowed else None)):
        if not is_allowed:
            assert done.returncode != 0, done
            expect("rate_limited", done.stderr)
        limited.append(done)


def freeze_in_a_turn(victim):
    """A turn is short. But while the table `head` is locked, the replica that has the turn stays in it."""
    def is_caught():
        with server.locking("head", "alpha"):
            if not wait_for("a turn to be held up", server.blocked_session).endswith(victim):
                return False
            q.running[victim].send_signal(signal.SIGSTOP)
            wait_for(f"{victim} to stand still", lambda: q.is_frozen(victim))
        if server.lock_holder().endswith(victim):
            return True
        q.running[victim].send_signal(signal.SIGCONT)  # it had given up its turn
        return False
    wait_for(f"{victim} to be caught in its turn", is_caught)


def killed_under_load(victim):
    with load():
        freeze_in_a_turn(victim)
        q.kill(victim)
        await_signing()
        q.start(victim)


def frozen_under_load(victim):
    """Nobody helps: the server takes the lock away, and the balancer the clients."""
    with load():
        freeze_in_a_turn(victim)
        wait_for("the lock to be free", lambda: not server.lock_holder().endswith(victim))
        await_signing()
        other = other_than(victim)
        wait_for(f"{victim} to be shown as silent",
                 lambda: {one["name"]: one["state"] for one in q.alpha_by(other)["replicas"]} == {victim: "silent", other: "serving"})
        q.running[victim].send_signal(signal.SIGCONT)


def reshare(members):
    """As an administrator would: again if it fails, and the hand-over by itself if only that is left."""
    command = f"quorate root reshare ssh-users --threshold 2 --members {members}"
    for _ in range(3):
        done = q.run(command, None)
        print(done.stderr, end="")
        if done.returncode == 0:
            return
        if "root handover" in done.stderr:
            command = "quorate root handover ssh-users"
    raise AssertionError(f"`{command}` keeps failing")


def struck_in_a_reshare(victim, point, freezes):
    before = q.json("root show ssh-users")
    members = "alpha,bravo" if len(before["members"]) == 3 else "alpha,bravo,charlie"
    doom = {"LD_PRELOAD": q.shim("crash_points"), "QUORATE_TEST_CRASH_AT": str(point)}
    q.stop(victim)
    q.start(victim, environment=doom | ({"QUORATE_TEST_CRASH_FREEZES": "1"} if freezes else {}))
    with load():
        balancer.set_state(other_than(victim), "drain")
        resharing = pool.submit(reshare, members)
        wait_for(f"{victim} to come to its crash point", lambda: q.is_frozen(victim) if freezes else q.running[victim].poll())
        balancer.set_state(other_than(victim), "ready")
        if freezes:  # in a ceremony the server would wait for two minutes before it does the same
            assert server.lock_holder().endswith(victim)
            server.sql(f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name LIKE '%{victim}'")
        resharing.result()
        await_signing()
        if freezes:  # it wakes in the middle of a ceremony that is over
            q.running[victim].send_signal(signal.SIGCONT)
        else:
            q.kill(victim)
            q.start(victim)
    after = q.json("root show ssh-users")
    assert after["epoch"] > before["epoch"] and len(after["members"]) == len(members.split(",")), after
    for replica in REPLICAS:
        q.run(f"quorate ssh-cert --home {q.home_at(replica)} {BOTH} --timeout 30 --root ssh-users -I after -n alice -V +1h q/user.pub")


def one_request_at_both_has_one_verdict():
    request = q.new_request("--namespace file --profile any-file")
    q.run(f"cp {request} {request}.again")
    at_both(lambda replica: q.send(request if replica == "alpha1" else f"{request}.again", replica))


def doubles(things):
    return [thing for thing, count in collections.Counter(things).items() if count > 1]


def judge(records):
    approved = [record for record in records if record.get("decision") == "approve"]
    assert not doubles((record["request"], record["epoch"]) for record in approved)
    hellos = [record["ceremony"] for record in records if record.get("event") == "hello"]
    assert len(hellos) >= 4 and not doubles(hellos), hellos
    by_profile = collections.Counter(record["profile"] for record in approved)
    refused = {record["profile"] for record in records if record.get("name") == "rate_limited"}
    assert [by_profile[name] for name in refused] == [LIMIT], (refused, by_profile)
    for table, key in (("spent_nonce", "hiding"), ("live", "(root_id, serial)")):
        rows, distinct = map(int, server.sql(f"SELECT count(*), count(DISTINCT {key}) FROM {table}", "alpha").split("|"))
        assert rows == distinct > 8 * RATE, (table, rows, distinct)


limited = []
with Postgres() as server, concurrent.futures.ThreadPoolExecutor(3) as pool, ReplicatedQuorum(sys.argv[1]) as q:
    q.unpack()
    q.admit(PEOPLE, CLIENTS)
    q.add_policy(POLICY)
    q.move("alpha", server.make())
    q.add_replica()
    q.start(*REPLICAS, "bravo", "charlie")
    keys = q.keys_in_token("alpha")
    with Haproxy(q.balancer_settings()) as balancer:
        for victim, (killed_at, frozen_at) in zip(REPLICAS, ((BEFORE_A_KEY, AFTER_A_KEY), (AFTER_A_KEY, BEFORE_A_KEY))):
            with step(f"{victim} is killed under load"):
                killed_under_load(victim)
            with step(f"{victim} is frozen under load"):
                frozen_under_load(victim)
            with step(f"{victim} is killed in a reshare"):
                struck_in_a_reshare(victim, killed_at, freezes=False)
            with step(f"{victim} is frozen in a reshare"):
                struck_in_a_reshare(victim, frozen_at, freezes=True)
        with step("the judges"):
            one_request_at_both_has_one_verdict()
            wait_for("the token to have no key left over", lambda: q.keys_in_token("alpha") == keys)
            balancer.await_up(*REPLICAS)
            judge(q.auditors_find_nothing())
            q.run(f"quorate-node ledger verify {q.node('alpha2')}")
