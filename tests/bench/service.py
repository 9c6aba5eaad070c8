"""service.py PROGRAMS SECONDS: `script/bench service`."""

import os
import sys

from loaded_quorum import Figures, LoadedQuorum


def peak(title: str, root: str, threshold: int = 2, nodes: int = 3, setting: str = "", folder: str = "") -> Figures:
    """Each on new ledgers."""
    with LoadedQuorum(sys.argv[1]) as quorum:
        quorum.prepare(threshold, nodes)
        quorum.edit("node.toml", lambda text: f"{setting}\n{text}")
        most: Figures = quorum.measure(root, float(sys.argv[2]), programs=quorum.programs / folder)
        costs = ", ".join(f"{name} {us:.0f}" for name, us in most.cost_us.items())
        print(f"{title}: {most.rate:.0f} a second, {most.syncs:.0f} commits to disk a second")
        print(f"  processor us a signature: {costs}", flush=True)
        if not setting and not folder:
            half = quorum.measure(root, float(sys.argv[2]), int(most.rate / 2))
            print(f"  at half of that: p50 {half.wait_ms(0.5):.1f} ms, p99 {half.wait_ms(0.99):.1f} ms, "
                  f"p99.9 {half.wait_ms(0.999):.1f} ms, {half.syncs:.0f} commits a second", flush=True)
        return most


ours = peak("2 of 3, SSH certificates", "ssh-users")
single = peak("the same, each node with a single key", "ssh-users", folder="single-key")
peak("2 of 3, files", "files")
peak("3 of 5, SSH certificates", "ssh-users", 3, 5)
peak("3 of 5, files", "files", 3, 5)
for threads in (1, 2, 4, 8):
    if threads <= 2 * len(os.sched_getaffinity(0)):
        peak(f"2 of 3, SSH certificates, threads = {threads}", "ssh-users", setting=f"threads = {threads}")
print(f"service: {ours.rate:.0f} signatures a second, price of the threshold {ours.nodes_us() / single.nodes_us():.2f}")
