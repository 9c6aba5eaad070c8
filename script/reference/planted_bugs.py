"""The page of planted bugs: names from plant.cpp, descriptions from mutants.h, and what catches each from mutants.cpp."""

import collections
import pathlib
import re

SIDES = ("crypto", "platform", "proto", "node", "client", "sim")
INTRODUCTION = """\
# Planted bugs

These deliberate bugs show that [the simulator](simulator.md#planted-bugs) finds what it should. No release contains them.
`quorate-sim mutants` checks that each breaks one of the properties in the last column, unless that column names a test.
Where a bug has a number, commands take that too. There is also `canary`, which fails after an hour of virtual time, to prove that
failures are reported.

| name | the bug, and where it is | caught by |
|---|---|---|"""


def places(root: pathlib.Path) -> dict[str, list[str]]:
    found = collections.defaultdict(list)
    for side in SIDES:
        for file in sorted((root / side).rglob("*")):
            if file.suffix in (".h", ".cpp") and file.stem != "plant":
                for bug in set(re.findall(r"QUORATE_(?:IF_)?PLANTED\((\w+)", file.read_text(encoding="utf-8"))):
                    found[bug].append(f"`{file.relative_to(root)}`")
    return found


def descriptions(root: pathlib.Path) -> dict[str, str]:
    unwrapped = (root / "sim/cli/run/mutants.h").read_text(encoding="utf-8").replace("\n//   ", " ")
    return dict(re.findall(r"^// - (\w+): (.*)$", unwrapped, re.MULTILINE))


def catchers(root: pathlib.Path) -> dict[str, str]:
    rows = re.findall(r'\{Bug::(\w+),\s*\{([^}]*)\},\s*"(\w*)"', (root / "sim/cli/run/mutants.cpp").read_text(encoding="utf-8"))
    return {bug: f"`{test}`" if test else properties.replace('"', "") for bug, properties, test in rows}


def pages(root: pathlib.Path) -> dict[str, str]:
    where, what, caught = places(root), descriptions(root), catchers(root)
    lines = [INTRODUCTION]
    for bug, number in re.findall(r'\{Bug::\w+,\s*"(\w+)"(?:,\s*"(\w+)")?', (root / "crypto/base/plant.cpp").read_text(encoding="utf-8")):
        if bug == "canary":
            continue
        if bug not in what or bug not in caught:
            raise ValueError(f"the planted bug {bug} needs a line in both sim/cli/run/mutants.h and mutants.cpp")
        name = f"`{bug}` ({number})" if number else f"`{bug}`"
        lines.append(f"| {name} | {what[bug]} ({', '.join(where[bug])}) | {caught[bug]} |")
    return {"docs/contributing/planted-bugs.md": "\n".join(lines)}
