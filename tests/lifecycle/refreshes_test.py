"""Refreshes of 3 of 5 in a row: what they leave behind, and what a thief of two epochs has."""

import argparse
import itertools
import json
import pathlib
import re
import shutil
import statistics
import time

from local_quorum import Quorum, point_at_own_token

ORDER = 2**252 + 27742317777372353535851937790883648493


def steal(quorum, name, copy):
    """Database, token and PIN."""
    place = shutil.copytree(quorum.node(name), quorum.folder / copy / name)
    point_at_own_token(place)
    index, share = quorum.run(f"quorate-stolen-share {place} files").stdout.split()
    return int(index), int.from_bytes(bytes.fromhex(share), "little")


def interpolate(shares):
    secret = 0
    for i, share in shares:
        for j, _ in shares:
            share = share if i == j else share * j * pow(j - i, -1, ORDER)
        secret += share
    return secret % ORDER


def shares_of_two_epochs_make_no_key(quorum, root):
    old = [steal(quorum, name, "old") for name in quorum.names()]
    quorum.run("quorate root refresh files")
    new = [steal(quorum, name, "new") for name in quorum.names()]

    # Three of one epoch are the key: so these are the shares, and this is how a thief would use them.
    key = interpolate(old[:3])
    line = json.dumps({"op": "refresh.deal", "threshold": 2, "members": [1, 2], "coefficients": [key.to_bytes(32, "little").hex()]})
    assert json.loads(quorum.run(f"echo '{line}' | quorate-primitives").stdout)["commitments"] == [root["root_id"]]
    assert interpolate(new[2:]) == key

    for count in (2, 3, 4):
        for mix in itertools.combinations(old + new, count):
            if len(dict(mix)) == count and len(set(mix) & set(old)) < 3 and len(set(mix) & set(new)) < 3:
                assert interpolate(mix) != key
    # Nor does a member's pair of shares carry another's over: the difference has the full degree.
    steps = [(i, (after - before) % ORDER) for (i, before), (_, after) in zip(old, new)]
    assert all(interpolate(pair) != 0 for pair in itertools.combinations(steps, 2))

    # His copies as nodes, two of each epoch.
    quorum.kill(*quorum.names())
    quorum.run("mv q/nodes real && mkdir q/nodes && cp -a old/alpha old/bravo new/charlie new/delta q/nodes && cp -a q/client thief")
    quorum.start("alpha", "bravo", "charlie", "delta")
    quorum.run("date >loot && ! quorate sign --home thief --root files --namespace file --timeout 1 loot && ! test -e loot.sig")
    quorum.kill(*quorum.running)
    quorum.run("rm -r q/nodes && mv real q/nodes")
    quorum.start(*quorum.names())

    # An old backup, with the token as it is now.
    quorum.run("cp new/echo/softhsm2.conf old/echo/")
    assert quorum.run("quorate-stolen-share old/echo files", exit=1).stdout == "key_missing\n"


def resident_kib(quorum):
    return int(re.search(r"VmRSS:\s*(\d+)", pathlib.Path(f"/proc/{quorum.running['alpha'].pid}/status").read_text())[1])


def a_node_on_sqlite_has_no_libpq(quorum):
    try:
        maps = pathlib.Path(f"/proc/{quorum.running['alpha'].pid}/maps").read_text()
    except PermissionError:
        print("not checked for libpq: a node hides its memory from all but root")
        return
    assert "/libsqlite3." in maps and "/libpq." not in maps, maps


def many_leave_nothing_behind(quorum, root, count):
    keys = [quorum.keys_in_token(name) for name in quorum.names()]
    times, memory, epoch = [], [], root["epoch"]
    for _ in range(count):
        began = time.monotonic()
        now = quorum.json("root refresh files")
        times.append(1000 * (time.monotonic() - began))
        memory.append(resident_kib(quorum))
        assert now["ssh"] == root["ssh"] and now["epoch"] > epoch
        epoch = now["epoch"]
        assert [quorum.keys_in_token(name) for name in quorum.names()] == keys
    quorum.signs("files", root["ssh"])
    quorum.run("quorate audit pull && quorate audit verify")
    print(f"{count} refreshes of 3 of 5: median {statistics.median(times):.0f} ms, slowest {max(times):.0f} ms, the whole command; "
          f"{keys[0]} objects in each token before and after; a node's KiB after each fifth: {memory[count // 5 - 1::count // 5]}")


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("programs")
parser.add_argument("--count", type=int, default=100)
arguments = parser.parse_args()
with Quorum(arguments.programs) as five:
    five.make(5, 3)
    five.start(*five.names())
    files = five.json("root show files")
    shares_of_two_epochs_make_no_key(five, files)
    many_leave_nothing_behind(five, files, arguments.count)
    a_node_on_sqlite_has_no_libpq(five)
