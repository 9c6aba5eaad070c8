"""3 of 5 becomes 4 of 7, with two members replaced, under load: once for each crash point of each process."""

import argparse
import concurrent.futures
import contextlib
import itertools
import json
import signal
import sqlite3
import subprocess
import threading

from local_quorum import Quorum

BEFORE = "alpha,bravo,charlie,delta,echo"
AFTER = "alpha,bravo,charlie,foxtrot,golf,hotel,india"


def prepare(quorum):
    quorum.make(9)
    keys = quorum.run("quorate-load").stdout.splitlines()
    people = "".join(f'[[person]]\nname = "load-{i}"\nkeys = ["{key}"]\n' for i, key in enumerate(keys))
    group = f'[[group]]\nname = "load"\nmembers = {json.dumps(["requester"] + [f"load-{i}" for i in range(len(keys))])}\n'
    quorum.edit("policy.toml", lambda text: text + people + group)
    quorum.allow_files("moving", "load")
    quorum.edit("node.toml", lambda text: "threads = 3\n" + text)
    client = quorum.run("mkdir q/load && cp q/client/roster.toml q/load && quorate introduce load --home q/load").stdout
    quorum.edit("node.toml", lambda text: text + client)  # without any role
    other_keys = quorum.keys_in_token("alpha")
    quorum.start(*quorum.names())
    root = quorum.create("moving", 3, BEFORE)
    quorum.kill(*quorum.names())
    quorum.run("cp -a q/client/roots q/load && cp -a q before")
    return root, other_keys


def reshare(quorum, victims, point):
    """Who of the victims came to that crash point, and the figures of the load."""
    doom = {"LD_PRELOAD": str(quorum.programs / "../tests/lifecycle/libquorate_crash_points.so"), "QUORATE_TEST_CRASH_AT": str(point)}
    nodes = [name for name in quorum.names() if name in victims]
    quorum.run("rm -r q && cp -a before q")
    quorum.start(*nodes, environment=doom)
    quorum.start(*set(quorum.names()) - set(nodes))
    killed, is_over, restarting = [], threading.Event(), threading.Lock()

    def supervise(name, process):
        process.wait()
        with restarting:
            if not is_over.is_set():
                assert process.returncode == -signal.SIGKILL, f"{name} died by itself"
                killed.append(name)
                quorum.start(name)

    with concurrent.futures.ThreadPoolExecutor(9) as pool:
        watches = {name: (quorum.running[name], pool.submit(supervise, name, quorum.running[name])) for name in nodes}
        limit = ["--at-once", str(arguments.at_once)] if arguments.at_once else []
        load = subprocess.Popen([quorum.programs / "quorate-load", quorum.folder / "q/load", "moving", str(arguments.rate), *limit],
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        try:
            assert load.stdout.readline() == "ready\n"
            command = f"quorate root reshare moving --threshold 4 --members {AFTER}"
            settings = " ".join(f"{name}={value}" for name, value in doom.items()) if "leader" in victims else ""
            first = quorum.run(f"exec env {settings} {command}", exit=None)
            assert first.returncode in (0, 3, -signal.SIGKILL), first.stderr
            if first.returncode == 3:  # a member was dead when the hand-over came
                assert "root handover" in first.stderr, first.stderr
                finish_handover(quorum, watches)
            elif first.returncode != 0:
                killed.append("leader")
                await_restarts(watches)
                quorum.run(command)
            for _ in range(2):  # who left while it was dead learns of it now, and may die of that
                await_restarts(watches)
                quorum.run("quorate root list")
            quorum.signs("moving", root["ssh"])
            figures = json.loads(load.communicate()[0])
        finally:
            load.kill()
            with restarting:
                is_over.set()
                quorum.kill(*quorum.running)
        await_restarts(watches)
    return killed, figures


def await_restarts(watches):
    for process, watch in watches.values():
        if process.returncode is not None:
            watch.result()


def finish_handover(quorum, watches):
    """Each node dies once at most."""
    for _ in watches:
        await_restarts(watches)
        if quorum.run("quorate root handover moving", exit=None).returncode == 0:
            return
    await_restarts(watches)
    quorum.run("quorate root handover moving")


def judge(quorum):
    records = set()
    for name in quorum.names():
        with contextlib.closing(sqlite3.connect(quorum.node(name) / "node.db")) as database:
            key, record, share = database.execute("SELECT root_id, record, share FROM root WHERE name = 'moving'").fetchone()
        is_member = name in AFTER.split(",")
        assert key.hex() == root["root_id"] and (share is not None) == is_member, name
        assert quorum.keys_in_token(name) == other_keys + is_member, f"{name} has a key left"
        records.add(record)
    assert len(records) == 1, "more than one epoch"


def play(quorum, victims, point):
    killed, figures = reshare(quorum, victims, point)
    judge(quorum)
    assert figures["failed"] == 0
    runs.append(figures | {"kills": len(killed)})
    return killed


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("programs")
parser.add_argument("--rate", type=int, default=200, help="signatures a second")
parser.add_argument("--at-once", type=int, help="at most so many are under way, however slow the machine is")
parser.add_argument("--together", type=int, nargs="+", help="only these points, each of all nodes in one run, and one of the leader")
arguments = parser.parse_args()
runs = []
with Quorum(arguments.programs) as nine:
    root, other_keys = prepare(nine)
    if arguments.together:
        assert all(play(nine, nine.names(), point) for point in arguments.together) and play(nine, ["leader"], 5)
    for victim in [] if arguments.together else ["leader", *nine.names()]:
        points = next(point for point in itertools.count(1) if not play(nine, [victim], point)) - 1
        assert points > 0
        print(f"{victim}: {points} crash points", flush=True)
waits = sorted(wait for run in runs for wait in run["waits_ms"])
print(f"{len(runs)} reshares, {sum(run['kills'] for run in runs)} kills: {len(waits)} signatures, "
      f"{1000 * len(waits) / sum(run['ms'] for run in runs):.0f} asked a second, {sum(run['retried'] for run in runs)} asked again, "
      f"none failed; waits: median {waits[len(waits) // 2]:.0f} ms, p99 {waits[len(waits) * 99 // 100]:.0f} ms, longest {waits[-1]:.0f} ms")
