"""Lives a company's life with real processes, in a seeded random order, and checks the rules of model.py.

A walk that breaks a rule is shortened, and printed as the commands that were typed after Deployment.deploy().
"""

import argparse
import multiprocessing
import pathlib
import random
import sys
import tempfile
import traceback

sys.path += [str(pathlib.Path(__file__).parents[1] / folder) for folder in ("acme", "lifecycle", "replicas")]

from deployment import Broken, Deployment  # noqa: E402
from earlier_release import unpack_programs  # noqa: E402
from sharing import SHARING_KINDS, SharingDeployment, SharingLife  # noqa: E402
from steps import KINDS, Life, NotNow  # noqa: E402
from stock_servers import empty_cluster  # noqa: E402

STEPS = 30


def plan(seed):
    """With a random half of the kinds of step, so that rare ones meet. Some will make no sense when their turn comes."""
    draw = random.Random(seed)
    weights = {kind: KINDS[kind] for kind in draw.sample(sorted(KINDS), len(KINDS) // 2)} | (SHARING_KINDS if options.sharing else {})
    kinds = draw.choices(list(weights), weights.values(), k=4 * STEPS)
    if options.sharing:
        kinds.insert(draw.randrange(5), "share")
    return [(kind, f"{seed}/{place}") for place, kind in enumerate(kinds)]


def walk(steps, passed=None):
    """Returns what broke or None, the steps that were taken, and what was typed. With `passed`, what breaks is noted there."""
    def found(broken):
        if passed is None:
            raise broken
        passed.setdefault(broken.title, (broken, list(taken), list(deployment.typed)))
    taken = []
    with (SharingDeployment if options.sharing else Deployment)(options.programs, programs) as deployment:
        try:
            life = (SharingLife if options.sharing else Life)(deployment.deploy(), found)
            for step in steps:
                taken.append(step)
                try:
                    life.take(*step)
                except NotNow:
                    taken.pop()
                if len(taken) == STEPS:
                    break
            life.take("look_back", "")
        except Broken as broken:
            return broken, taken, list(deployment.typed)
        except Exception:
            return Broken(5, "the walk could not go on", traceback.format_exc()), taken, list(deployment.typed)
    return None, taken, []


def shorten(broken, steps, typed):
    """Leaves out ever smaller runs of steps, as long as the same rule breaks in the same way."""
    tries, size = options.shorten, len(steps)
    while size > 1:
        size, start = (size + 1) // 2, 0
        while start < len(steps) and tries > 0:
            tries -= 1
            shorter = walk(steps[:start] + steps[start + size:])
            if shorter[0] and shorter[0].title == broken.title:
                broken, steps, typed = shorter
            else:
                start += size
    return broken, steps, typed


def report(seed):
    """Empty if all rules hold."""
    passed = {}
    last = walk(plan(seed), passed if options.go_on else None)
    failures = [*passed.values()] + ([last if options.go_on else shorten(*last)] if last[0] else [])
    return "".join(f"seed {seed}: {broken}\nsteps: {' '.join(kind for kind, _ in steps)}\n" + "".join(f"  {line}\n" for line in typed)
                   for broken, steps, typed in failures)


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("programs", help="the folder bin/ of a build, with its tests")
parser.add_argument("--first", type=int, default=1, help="the first seed")
parser.add_argument("--seeds", type=int, default=1, help="how many")
parser.add_argument("--jobs", type=int, default=1, help="walks at a time")
parser.add_argument("--shorten", type=int, default=40, metavar="TRIES", help="walks to spend on shortening one that fails")
parser.add_argument("--go-on", action="store_true", help="go on after a rule is broken, and shorten nothing")
parser.add_argument("--release", metavar="COMMIT", help="walk with the programs of this earlier release")
parser.add_argument("--sharing", action="store_true", help="the operators soon share people and policy")
options = parser.parse_args()
with tempfile.TemporaryDirectory() as unpacked:
    programs = {None: unpack_programs(pathlib.Path(unpacked), options.release)} if options.release else {}
    empty_cluster()  # here, since this process removes it at its end
    failed = 0
    with multiprocessing.get_context("fork").Pool(options.jobs, maxtasksperchild=1) as pool:
        for text in filter(None, pool.imap_unordered(report, range(options.first, options.first + options.seeds))):
            failed += 1
            print(text, flush=True)
print(f"{options.seeds - failed} of {options.seeds} walks hold, from seed {options.first} on")
sys.exit(failed > 0)
