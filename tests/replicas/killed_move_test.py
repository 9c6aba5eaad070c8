"""A move is killed at each step. Never can both node.db and the copy run, and the same command finishes the move.

    killed_move_test.py BIN

Of many commits in a row, which copy one table after the other, only the first and the last two are tried, unless
QUORATE_TEST_ALL_CRASH_POINTS is set.
"""

import collections
import json
import os
import signal
import sys

from replicated_quorum import BOTH, ReplicatedQuorum, expect, step
from stock_servers import Postgres


def begin_anew():
    q.run("rm -r q/nodes/alpha && cp -a before q/nodes/alpha")
    server.sql("DROP DATABASE IF EXISTS alpha WITH (FORCE); CREATE DATABASE alpha OWNER quorate")


def move(exit, **variables):
    doom = "".join(f" QUORATE_TEST_CRASH_{name}={value}" for name, value in variables.items())
    q.run(f"exec env LD_PRELOAD={q.shim('crash_points')} QUORATE_TEST_CRASH_MOVING=1{doom} {command}", exit)


def crash_points():
    begin_anew()
    move(0, LOG="points")
    kinds = (q.folder / "points").read_text()
    assert "ccc" in kinds and "." in kinds, kinds
    is_thorough = "QUORATE_TEST_ALL_CRASH_POINTS" in os.environ
    return [place + 1 for place in range(len(kinds)) if is_thorough or kinds[max(place - 1, 0):place + 3] != "cccc"]


def file_can_run():
    """By a copy, so that the next move finds the files as the kill left them."""
    q.run("rm -rf probe && cp -a q/nodes/alpha probe && sed -i '/^database\\|^replica /d' probe/node.toml && rm -f probe/replica-*")
    return q.run("quorate-node ledger verify probe", None).returncode == 0


def copy_can_run():
    has_head = server.sql("SELECT to_regclass('head') IS NOT NULL", "alpha") == "t"
    return has_head and server.sql("SELECT enabled FROM head", "alpha") == "1"


def signs():
    """By a client that has never seen a longer ledger of alpha."""
    q.start("alpha")
    q.run("rm -rf q/client && cp -a untouched q/client")
    q.signs("files", key, f"{BOTH} --timeout 30")
    q.stop("alpha")


def play(point):
    begin_anew()
    move(-signal.SIGKILL, AT=point)
    server.end_sessions("alpha")
    stand = (file_can_run(), copy_can_run())
    assert stand != (True, True), "both can run"
    has_tables = server.sql("SELECT to_regclass('leaf') IS NOT NULL", "alpha") == "t"
    expected = leaves
    if stand[0] and has_tables and not seen["ran in between"] and server.leaves("alpha"):
        seen["ran in between"] += 1
        signs()
        expected = q.leaves_in_file("alpha")
        assert len(expected) > len(leaves)
    if not stand[0] and not seen[stand] and old_node:
        expect("layout", q.run(f"exec {old_node} run probe", exit=2, timeout_s=60).stderr)

    assert json.loads(q.run(command).stdout)["records"] == len(expected)
    assert server.leaves("alpha") == expected and copy_can_run()
    q.has_no_data_in_its_folder("alpha", expected)
    # A start is slow. Once the copy is enabled, each point leaves other files.
    if not seen[stand] or expected != leaves or (stand == (False, True) and seen[stand] % 4 == 0):
        signs()
    seen[stand] += 1


seen = collections.Counter()
with Postgres() as server, ReplicatedQuorum(sys.argv[1]) as q:
    server.make()
    q.unpack()
    key = next(root["ssh"] for root in json.loads((q.folder / "q/roots.json").read_text())["roots"] if root["name"] == "files")
    old_node = q.earlier_program("quorate-node")
    leaves = q.leaves_in_file("alpha")
    command = q.move_command("alpha", server)
    q.run("cp -a q/nodes/alpha before")
    q.start("bravo")
    for crash_point in crash_points():
        with step(f"crash point {crash_point}"):
            play(crash_point)
assert set(seen) == {(True, False), (False, False), (False, True), "ran in between"}, seen
