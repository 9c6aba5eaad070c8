"""What shared people cost: one admission among few and among many, and a node's start beside one with as many local people."""

import argparse
import pathlib
import statistics
import sys
import time

sys.path += [str(pathlib.Path(__file__).parents[1] / folder) for folder in ("walk", "acme", "lifecycle", "replicas")]

from sharing import SharingDeployment  # noqa: E402

ROUNDS = 9
OTHERS = 8  # the people whom a deployment has anyway


def seconds_of(act):
    began = time.monotonic()
    act()
    return time.monotonic() - began


def share(d, people):
    """From a copy of a node's files, which saves moving them aside at each node."""
    d.deploy().run("alpha", "cp -a alpha copy")
    d.share()
    d.add_staff(range(people - OTHERS), ["copy"])
    d.run("alpha", "quorate-node export copy --shared -o staff")
    print(f"admitting {people} people at once: {seconds_of(lambda: d.agree('admit --export staff --yes')):.0f} s", flush=True)


def admission(d, number):
    name = f"new{number}"
    d.run(name, f"mkdir ~ && quorate join {name} -o {name}.card")
    return seconds_of(lambda: d.agree(f"admit {name}.card --group engineers --yes"))


def start(d, _):
    d.kill("alpha")
    return seconds_of(lambda: d.start("alpha"))


def compare(title, measure, first, second):
    """They take turns, since a machine's speed drifts."""
    rounds = [(measure(first, number), measure(second, number)) for number in range(ROUNDS)]
    one, other = map(statistics.median, zip(*rounds))
    ratios = [b / a for a, b in rounds]
    print(f"{title}: {one:.3f} s and {other:.3f} s; ratio {other / one:.2f}, from {min(ratios):.2f} to {max(ratios):.2f} in single rounds")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--programs", required=True, help="the folder bin/ of a build, with its tests")
    parser.add_argument("--people", type=int, default=20000)
    options = parser.parse_args()
    few, many, local = (SharingDeployment(options.programs) for _ in range(3))
    with few, many, local:
        share(few, 200)
        share(many, options.people)
        local.deploy().add_staff(range(options.people - OTHERS), ["alpha"])
        compare(f"`admit` and `approve` among 200 and {options.people}", admission, few, many)
        compare("a node's start with local and with shared people", start, local, many)


main()
