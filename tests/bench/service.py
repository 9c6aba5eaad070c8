"""`script/bench service`."""

import os

from loaded_quorum import Figures, LoadedQuorum
from options import parser_of

OPTIONS = parser_of("service", 1_000_000).parse_args()


def peak(quorum: LoadedQuorum, title: str, root: str = "ssh-users", answers: str = "brief", folder: str = "") -> Figures:
    most: Figures = quorum.measure(root, OPTIONS.seconds, programs=quorum.programs / folder, answers=answers)
    print(f"{title}, {answers} answers: {most.rate:.0f} a second, {most.brief:.0%} brief, {most.syncs:.0f} commits to disk a second")
    print(f"  processor us a signature: {most.costs()}", flush=True)
    return most


def peak_and_half(quorum: LoadedQuorum, title: str, root: str = "ssh-users", answers: str = "brief") -> Figures:
    most = peak(quorum, title, root, answers)
    half = quorum.measure(root, OPTIONS.seconds, int(most.rate / 2), answers=answers)
    print(f"  at half of that: p50 {half.wait_ms(0.5):.1f} ms, p99 {half.wait_ms(0.99):.1f} ms, "
          f"p99.9 {half.wait_ms(0.999):.1f} ms, {half.syncs:.0f} commits a second", flush=True)
    return most


with LoadedQuorum(OPTIONS.programs) as three:
    three.prepare(2, 3, OPTIONS.verdicts)
    brief = peak_and_half(three, "2 of 3, SSH certificates")
    full = peak_and_half(three, "2 of 3, SSH certificates", answers="full")
    single = peak(three, "the same, each node with a single key", answers="full", folder="single-key")
    peak_and_half(three, "2 of 3, files", "files")
    for threads in (1, 2, 4, 8):
        if threads <= 2 * len(os.sched_getaffinity(0)):
            three.edit("node.toml", lambda text: f"threads = {threads}\n{text}")
            peak(three, f"2 of 3, SSH certificates, threads = {threads}")
            three.edit("node.toml", lambda text: text.partition("\n")[2])
with LoadedQuorum(OPTIONS.programs) as five:
    five.prepare(3, 5, OPTIONS.verdicts)
    peak_and_half(five, "3 of 5, SSH certificates")
    peak_and_half(five, "3 of 5, SSH certificates", answers="full")
    peak_and_half(five, "3 of 5, files", "files")
print(f"service: {brief.rate:.0f} signatures a second with brief answers, {full.rate:.0f} with full ones, "
      f"price of the threshold {full.nodes_us() / single.nodes_us():.2f}")
