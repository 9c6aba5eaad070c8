"""batch_counts.py PROGRAMS QUORATE-BATCHES: prints what signing costs a node that holds verdicts and prunes, for script/valgrind.

PROGRAMS only make that node, and may be of any build."""

import pathlib
import re
import sys

from loaded_quorum import PEOPLE, LoadedQuorum

VERDICTS = 30_000
BATCH = 24
UNDER_CALLGRIND = 20  # batches: too few for anything to become due for pruning
UNDER_STRACE = 1000
PAGE = 4096

with LoadedQuorum(sys.argv[1]) as quorum:
    quorum.prepare(2, 3, VERDICTS, ["alpha"])
    program = f"{pathlib.Path(sys.argv[2]).resolve()} {quorum.node('alpha')}"
    quorum.run("cp -a q/nodes/alpha grown")

    quorum.run(f"valgrind --quiet --tool=callgrind --instr-atstart=no --callgrind-out-file=dump {program} {UNDER_CALLGRIND} {PEOPLE}")
    instructions = int(re.findall(r"^totals: (\d+)", (quorum.folder / "dump.1").read_text(), re.MULTILINE)[0])
    print(f"instructions/batch {instructions // UNDER_CALLGRIND}")

    # How often threads wait and the heap grows is up to the machine.
    quorum.run("rm -r q/nodes/alpha && mv grown q/nodes/alpha")
    quorum.run(f"strace --follow-forks --output=calls --trace='!%memory,futex' {program} {UNDER_STRACE} {PEOPLE}")
    calls = (quorum.folder / "calls").read_text().split('write(1, "begin')[1].split('write(1, "end')[0]
    written = sum(map(int, re.findall(r"pwrite64.* = (\d+)$", calls, re.MULTILINE)))
    begun = len(re.findall(r"^\d+ +\w+\(", calls, re.MULTILINE))
    print(f"pages-written/1000-verdicts {1000 * written // (PAGE * UNDER_STRACE * BATCH)}")
    print(f"system-calls/1000-verdicts {1000 * begun // (UNDER_STRACE * BATCH)}")
