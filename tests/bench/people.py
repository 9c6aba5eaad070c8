"""What a growing company costs: people are added one at a time, with a reload each, and then somebody is revoked."""

import argparse
import json
import pathlib
import signal
import statistics
import sys
import time

sys.path += [str(pathlib.Path(__file__).parents[1] / folder) for folder in ("walk", "acme", "lifecycle", "replicas")]

from deployment import Deployment  # noqa: E402
from namespace import wait_for  # noqa: E402

ROUNDS = 15


def reload(d):
    """By the signal, since `quorate-node reload` would read every file a second time."""
    def counts():
        return [json.loads((d.folder / node / "reload.json").read_text())["count"] for node in d.nodes]
    wanted = [count + 1 for count in counts()]
    for node in d.nodes:
        d.running[node].send_signal(signal.SIGHUP)
    wait_for("the reload", lambda: counts() == wanted)


def grow(d, people):
    d.deploy()
    for number in range(people):
        d.add_staff([number])
        reload(d)


def sizes_in_mb(d):
    d.run("alice", "quorate audit pull")
    home = sum(file.stat().st_size for file in (d.folder / "alice/.config/quorate/audit").rglob("*") if file.is_file())
    with d.stopped("alpha"):
        d.run("alpha", "quorate-node ledger verify alpha")  # moves SQLite's log into the file
        database = (d.folder / "alpha/node.db").stat().st_size
    return database / 1e6, home / 1e6


def seconds_to_revoke(d, number):
    began = time.monotonic()
    d.run("alice", f"quorate revoke staff{number}")
    return time.monotonic() - began


def compare(deployments):
    """`deployments` has two, by their number of people. They take turns, since a machine's speed drifts."""
    sizes = [sizes_in_mb(d) for d in deployments.values()]
    rounds = [[seconds_to_revoke(d, people - back) for people, d in deployments.items()] for back in range(1, ROUNDS + 1)]
    rows = [(*size, statistics.median(seconds)) for size, seconds in zip(sizes, zip(*rounds))]
    print("people  node.db in MB   audit/ in MB    revoke in s")
    for people, row in zip(deployments, rows):
        print(f"{people:6}" + "".join(f"{figure:15.3f}" for figure in row))
    print(" ratio" + "".join(f"{many / few:15.1f}" for few, many in zip(*rows)))
    ratios = [many / few for few, many in rounds]
    print(f"revoke, in single rounds: {min(ratios):.1f} to {max(ratios):.1f}")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", help="the folder bin/ of a build, with its tests")
    parser.add_argument("--people", type=int, default=3000, help="it also measures at a tenth of them")
    options = parser.parse_args()
    if options.people < 10 * ROUNDS:
        parser.error(f"--people must be at least {10 * ROUNDS}")
    with Deployment(options.programs) as small, Deployment(options.programs) as large:
        deployments = {options.people // 10: small, options.people: large}
        for people, d in deployments.items():
            grow(d, people)
        compare(deployments)


main()
