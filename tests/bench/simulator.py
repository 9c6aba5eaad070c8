"""`script/bench simulator`. Each round has new seeds, and each build runs the same ones.

Mixed seeds spend most of their time on ceremonies and other work that is no request. Plain seeds are what `76be2d4a` ran without flags.
"""

import pathlib
import re
import resource
import subprocess

from options import folder, parser_of

parser = parser_of("simulator")
parser.add_argument("--seeds", type=int, default=100)
parser.add_argument("--rounds", type=int, default=3)
parser.add_argument("--beside", type=folder)
OPTIONS = parser.parse_args()


def children_s() -> float:
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def swarm(programs: pathlib.Path, flags: str, first: int) -> dict:
    before = children_s()
    words = [programs / "quorate-sim", "swarm", *flags.split(), "--jobs", 1, "--first", first, "--seeds", OPTIONS.seeds]
    # Earlier releases have the requests that got no signature only in the text.
    text = subprocess.check_output([str(word) for word in words], text=True)
    return {name: float(re.findall(rf"^  {name} +([\d,.]+)", text, re.MULTILINE)[0].replace(",", ""))
            for name in ("seeds", "events", "signatures", "requests refused or lost")} | {"seconds": children_s() - before}


swarms = [(OPTIONS.programs, ""), (OPTIONS.programs, "--only --no-epochs"), *([(OPTIONS.beside, "")] if OPTIONS.beside else [])]
reports: list[list[dict]] = [[] for _ in swarms]
for number in range(OPTIONS.rounds):
    for (programs, flags), rounds in zip(swarms, reports, strict=True):
        rounds.append(swarm(programs, flags, 1 + number * OPTIONS.seeds))
rates = []
for (programs, flags), rounds in zip(swarms, reports, strict=True):
    seeds, events, signed, unsigned, seconds = (sum(one[key] for one in rounds) for key in rounds[0])
    rates.append(60 * (signed + unsigned) / seconds)
    print(f"{programs} {flags}: {60 * seeds / seconds:.0f} seeds and {rates[-1]:.0f} requests a minute of one processor, "
          f"{events / seconds:.0f} events a second")
if OPTIONS.beside:
    print(f"times the other's requests: {rates[0] / rates[2]:.2f} with mixed seeds, {rates[1] / rates[2]:.2f} with plain ones")
