"""`script/bench simulator`. Each round has new seeds, and each build runs the same ones."""

import json
import pathlib
import subprocess

from options import folder, parser_of

parser = parser_of("simulator")
parser.add_argument("--seeds", type=int, default=100)
parser.add_argument("--rounds", type=int, default=3)
parser.add_argument("--beside", type=folder)
OPTIONS = parser.parse_args()


def swarm(programs: pathlib.Path, first: int) -> dict:
    words = [programs / "quorate-sim", "swarm", "--no-epochs", "--jobs", 1, "--json", "--first", first, "--seeds", OPTIONS.seeds]
    return json.loads(subprocess.check_output([str(word) for word in words]))


reports: dict[pathlib.Path, list[dict]] = {programs: [] for programs in (OPTIONS.programs, OPTIONS.beside) if programs}
for number in range(OPTIONS.rounds):
    for programs, rounds in reports.items():
        rounds.append(swarm(programs, 1 + number * OPTIONS.seeds))
rates = []
for programs, rounds in reports.items():
    seeds, events, signatures, seconds = (sum(one[key] for one in rounds) for key in ("seeds", "events", "signatures", "cpu_seconds"))
    rates.append(60 * seeds / seconds)
    print(f"{programs}: {rates[-1]:.0f} seeds a minute of one processor, "
          f"{events / seconds:.0f} events and {signatures / seconds:.0f} signatures a second")
if len(rates) == 2:
    print(f"{rates[0] / rates[1]:.2f} times the other's rate")
