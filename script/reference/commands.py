"""One page for each program, from the description that its --help and its man page are made of."""

import collections
import json
import os
import pathlib
import re
import subprocess
import textwrap
from collections.abc import Iterator
from typing import Any

PROGRAMS = ("quorate", "quorate-node", "quorate-gateway", "quorate-acme", "quorate-prober", "quorate-sim")
SHARED_FROM = 4  # an option that so many commands have alike is explained once

Row = tuple[str, str]  # a label and its meaning


def escaped(text: str) -> str:
    """Help is plain text, but for `code`. Flags become code too."""
    parts = re.split(r"(`[^`]*`)", text)
    parts[::2] = [re.sub(r"(?<![\w-])--[a-z][a-z0-9-]*", r"`\g<0>`", re.sub(r"[*\[\\]", r"\\\g<0>", part).replace("<", "&lt;"))
                  for part in parts[::2]]
    return "".join(parts)


def notes_of(command: Any) -> str:
    """Indented lines are examples."""
    parts = re.split(r"((?:^  .*\n)+)", re.sub(r"^Examples?:\n", "", command["notes"], flags=re.MULTILINE), flags=re.MULTILINE)
    return "".join(f"```\n{textwrap.dedent(part)}```\n\n" if part.startswith("  ") else escaped(part.strip()) + "\n\n"
                   for part in parts if part.strip())


def leaves_of(command: Any, name: str) -> Iterator[tuple[str, Any]]:
    if "commands" not in command:
        yield name, command
    for below in command.get("commands", []):
        yield from leaves_of(below, f"{name} {below['name']}")


def rows_of(command: Any) -> list[Row]:
    """Without the option that only the builds for tests have."""
    return [(label, meaning) for _, label, meaning in command.get("rows", []) if not label.startswith("--plant")]


def listed(rows: list[Row]) -> str:
    return "".join(f"- `{label}`: {escaped(meaning)}\n" for label, meaning in rows) + "\n" if rows else ""


def shared_rows(commands: list[Any]) -> list[Row]:
    """Of an option that has several meanings, the most frequent one."""
    shared: dict[str, Row] = {}
    for row, count in collections.Counter(row for command in commands for row in rows_of(command)).most_common():
        if count >= SHARED_FROM and row[0].startswith("--"):
            shared.setdefault(flag_of(row), row)
    return sorted(shared.values())


def flag_of(row: Row) -> str:
    return re.split("[ ,]", row[0])[0]


def section_of(name: str, command: Any, shared: list[Row]) -> str:
    rows = rows_of(command)
    text = f"{escaped(command['what']).rstrip('.')}.\n\n`{name}{command['usage']}`\n\n" + listed([row for row in rows if row not in shared])
    if flags := [f"`{flag_of(row)}`" for row in rows if row in shared]:
        text += f"[Shared options](#shared-options): {', '.join(flags)}.\n\n"
    return text + notes_of(command)


def page_of(program: Any) -> str:
    name = program["name"]
    if "commands" not in program:
        return f"# {name}\n\n" + section_of(name, program, [])
    leaves = dict(leaves_of(program, name))
    shared = shared_rows(list(leaves.values()))
    text = f"# {name}\n\n{program['what']}\n\n{notes_of(program)}"
    if shared:
        text += "## Shared options\n\n" + listed(shared)
    return text + "".join(f"## {typed}\n\n{section_of(typed, command, shared)}" for typed, command in leaves.items())


def pages(root: pathlib.Path) -> dict[str, str]:
    folder = root / os.environ.get("QUORATE_PROGRAMS", "build/release/bin")
    if missing := [name for name in PROGRAMS if not (folder / name).exists()]:
        raise SystemExit(f"script/docs: {folder / missing[0]} is missing; run script/build first")
    return {f"docs/reference/commands/{name}.md": page_of(json.loads(subprocess.check_output([folder / name, "--help-json"])))
            for name in PROGRAMS}
