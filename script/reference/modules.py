"""The page of modules. A module's job is the first sentence of its CMakeLists.txt, and script/lint-modules names the drivers."""

import ast
import pathlib
import re

SIDES = {
    "crypto": "The mathematics. It has no I/O, clock, threads or protobuf, and randomness is an argument.",
    "platform": "What any program needs of its machine. It knows nothing of Quorate.",
    "proto": "One reader and one writer for each format, used by nodes, clients and tests alike.",
    "node": "What holds a share and signs.",
    "client": "What asks the nodes.",
    "sim": "[The simulator](simulator.md). It may use all other modules, and only tests use it.",
}


def drivers(root: pathlib.Path) -> list[str]:
    for statement in ast.parse((root / "script/lint-modules").read_text(encoding="utf-8")).body:
        if isinstance(statement, ast.Assign) and ast.unparse(statement.targets[0]) == "DRIVERS":
            return list(ast.literal_eval(statement.value))
    raise ValueError("script/lint-modules has no DRIVERS")


def job(module: str, cmake: str) -> str:
    comment = re.match(r"(?:#.*\n)+", cmake)
    if not comment:
        raise ValueError(f"{module}/CMakeLists.txt must begin with a comment that says the module's job")
    text = " ".join(line.lstrip("# ") for line in comment[0].splitlines())
    return re.split(r"(?<=\.) ", text)[0]


def pages(root: pathlib.Path) -> dict[str, str]:
    with_io = drivers(root)
    lines = ["# Modules", "", "[Architecture](architecture.md) says how the modules fit together, and what a driver is."]
    for side, about in SIDES.items():
        lines += ["", f"## {side}", "", about, "", "| module | job |", "|---|---|"]
        for file in sorted((root / side).rglob("CMakeLists.txt")):
            cmake = file.read_text(encoding="utf-8")
            if re.search(r"^\s*quorate_(module|program)\(", cmake, re.MULTILINE):
                module = file.parent.relative_to(root)
                mark = " (driver)" if any(module.is_relative_to(driver) for driver in with_io) else ""
                lines.append(f"| `{module}`{mark} | {job(str(module), cmake)} |")
    return {"docs/contributing/modules.md": "\n".join(lines)}
