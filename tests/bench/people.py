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


def reload(d):
    """By the signal, since `quorate-node reload` would read every file a second time."""
    def counts():
        return [json.loads((d.folder / node / "reload.json").read_text())["count"] for node in d.nodes]
    wanted = [count + 1 for count in counts()]
    for node in d.nodes:
        d.running[node].send_signal(signal.SIGHUP)
    wait_for("the reload", lambda: counts() == wanted)


def measure(d, people):
    d.run("alice", "quorate audit pull")
    home = sum(file.stat().st_size for file in (d.folder / "alice/.config/quorate/audit").rglob("*") if file.is_file())
    with d.stopped("alpha"):
        d.run("alpha", "quorate-node ledger verify alpha")  # moves SQLite's log into the file
        database = (d.folder / "alpha/node.db").stat().st_size
    seconds = []
    for number in range(people - 7, people):
        began = time.monotonic()
        d.run("alice", f"quorate revoke staff{number}")
        seconds.append(time.monotonic() - began)
    return database / 1e6, home / 1e6, statistics.median(seconds)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", help="the folder bin/ of a build, with its tests")
    parser.add_argument("--people", type=int, default=3000, help="it also measures at a tenth of them")
    options = parser.parse_args()
    rows = []
    print("people   node.db in MB   audit/ in MB   revoke in s")
    with Deployment(options.programs) as d:
        d.deploy()
        for people in range(1, options.people + 1):
            d.add_staff([people - 1])
            reload(d)
            if people in (options.people // 10, options.people):
                rows.append(measure(d, people))
                print(f"{people:6}" + "".join(f"{figure:15.3f}" for figure in rows[-1]), flush=True)
    print(" ratio" + "".join(f"{many / few:15.1f}" for few, many in zip(*rows)))


main()
