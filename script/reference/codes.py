"""docs/reference/codes.md: every stable code, with its meaning and its remedy.

Each family of codes has one table beside its C++. Numbered codes and a gateway's are explained by comments. The others are
explained in a TOML file, and FAMILIES names their enums. A code that means the same in several families needs one entry.
"""

import dataclasses
import pathlib
import posixpath
import re
import textwrap
import tomllib

INTRODUCTION = """# Codes and their remedies

Search this page for the code from a message, a log or an alert. If you have none, run `quorate doctor`, or start from the symptom in
docs/run/incidents.md. `DIR` stands for a node's folder in `quorate-node` commands, and for a trust folder after `--to`.

Names and numbers are stable, so programs should compare those and never the message. A refusal from 100 to 399 recurs until the rules
change or time passes. One from 400 to 499 is about the node, and the same request may succeed later. To see which line of a policy
refuses a request, write it to a file with `--save`, and have an operator run `quorate-node policy explain DIR FILE`."""


@dataclasses.dataclass
class Entry:
    code: str
    meaning: str
    remedy: str
    number: str = ""


@dataclasses.dataclass
class Family:
    title: str
    table: str
    introduction: str = ""
    context: str = ""  # begins an entry that stands under another family's heading
    enums: tuple[tuple[str, str], ...] = ()  # the header and the name of each enum that defines the codes


NUMBERED = "crypto/base/codes.inc"
GATEWAY = Family("Refusals of a gateway", "proto/attestation/decision.h",
                 "The caller gets status 403 and the code in `Quorate-Reason`. The gateway's log has the details in `why`.", "At a gateway")
FAMILIES = (
    Family("Errors of the client", "client/operations/base/errors.toml",
           "These stand in `error.code` under `--json`, or after a node's name.", "From the client",
           (("client/operations/base/error.h", "CommandCode"), ("client/signing/report.h", "SignerStatus"),
            ("client/ceremony/leader.h", "ParticipantStatus"))),
    Family("Faults of a node", "proto/status/faults.toml",
           "`quorate status` shows these under \"needs attention\". The node still signs, unless the entry says otherwise.", "As a fault",
           (("proto/wire/health.h", "FaultCode"),)),
    Family("Notices about a root", "proto/status/notices.toml", "`quorate status` shows these with the root that they concern.",
           "As a notice", (("proto/status/overview.h", "NoticeCode"),)),
    Family("Findings of quorate doctor", "client/status/checks.toml", "`quorate doctor` also reports faults and notices.",
           "From `quorate doctor`", (("client/status/doctor_checks.h", "CheckCode"),)),
    Family("Findings of an audit", "client/audit/findings.toml",
           "If a finding proves harmless, run `quorate audit explain ID --reason TEXT`. Later audits still list it, and pass.",
           "In an audit", (("client/audit/finding.h", "Kind"),)),
    Family("States of a replica", "node/replication/states.toml", "`quorate status` and `quorate-node database status` show these.",
           "As a replica's state", (("proto/wire/states.h", "ReplicaState"),)),
)


def paragraph(text: str) -> str:
    """Wraps the text, but not within code or links."""
    kept = re.sub(r"`[^`]+`|\[[^]]+\]\(", lambda span: span[0].replace(" ", "\0"), " ".join(text.split()))
    return textwrap.fill(kept, 140, break_long_words=False, break_on_hyphens=False).replace("\0", " ")


def link_pages(root: pathlib.Path, text: str) -> str:
    """Makes a link of each docs/run/incidents.md, for a page in docs/reference."""
    def link(page: re.Match[str]) -> str:
        if not (root / page[0]).exists():
            raise SystemExit(f"script/docs: there is no {page[0]}, which this text names: {text}")
        title = re.findall(r"^# (.*)", (root / page[0]).read_text(), re.MULTILINE)[0]
        return f"[{title}]({posixpath.relpath(page[0], 'docs/reference')})"
    return re.sub(r"\bdocs/[\w/-]+\.md", link, text)


def read_comments(text: str, definition: str) -> list[Entry]:
    """`definition` matches the line that defines a code, with groups for its name and perhaps its number."""
    entries = []
    for comment, code, *number in re.findall(rf"((?:^ *//.*\n)*)^ *{definition}", text, re.MULTILINE):
        meaning, _, remedy = re.sub(r"(?m)^ *//", "", comment).partition("Remedy:")
        entries.append(Entry(code, meaning.strip(), remedy.strip(), *number))
    return entries


def read_tables(root: pathlib.Path) -> list[tuple[Family, list[Entry]]]:
    parts = ["Other codes", *re.split(r"(?m)^// == (.*)", (root / NUMBERED).read_text())]
    numbered = [(Family(title, NUMBERED), entries) for title, text in zip(parts[::2], parts[1::2])
                if (entries := read_comments(text, r"QUORATE_CODE\((\w+), (\d+)\)"))]
    numbered.sort(key=lambda table: int(table[1][0].number) < 100)  # people meet refusals most
    reasons = (root / GATEWAY.table).read_text().split("enum class Reason")[1].split("};")[0]
    tables = [*numbered, (GATEWAY, read_comments(reasons, r"(\w+)"))]
    for family in FAMILIES:
        rows = tomllib.loads((root / family.table).read_text())
        tables.append((family, [Entry(code, row.get("meaning", ""), row.get("remedy", "")) for code, row in rows.items()]))
    return tables


def find_codes(root: pathlib.Path, header: str, enum: str) -> set[str]:
    text = re.sub(r"//.*", "", (root / header).read_text())
    definition = re.search(rf"QUORATE_NAMED_ENUM\({enum},([^)]*)|enum class {enum}\b[^{{;]*\{{([^}}]*)", text)
    if not definition:
        raise SystemExit(f"script/docs: {header} does not define {enum}")
    return set(re.findall(r"\w+", definition[1] or definition[2]))


def check(root: pathlib.Path, tables: list[tuple[Family, list[Entry]]]) -> None:
    # The status `not_asked` is printed with a space.
    explained = {entry.code.replace(" ", "_") for _, entries in tables for entry in entries}
    mistakes = []
    for family, entries in tables:
        mistakes += [f"{family.table}: {one.code} needs a meaning and a remedy" for one in entries if not (one.meaning and one.remedy)]
        if family.enums:
            used = {code for header, enum in family.enums for code in find_codes(root, header, enum)}
            mistakes += [f"{family.table}: add {code}, which the C++ has" for code in sorted(used - explained)]
            mistakes += [f"{family.table}: the C++ lacks {one.code}"
                         for one in entries if one.code.replace(" ", "_") not in used]
    if mistakes:
        raise SystemExit("\n".join(mistakes))


def pages(root: pathlib.Path) -> dict[str, str]:
    tables = read_tables(root)
    check(root, tables)
    by_code: dict[str, list[tuple[Family, Entry]]] = {}
    for family, entries in tables:
        for entry in entries:
            by_code.setdefault(entry.code, []).append((family, entry))

    def explain(entry: Entry, context: str = "") -> str:
        remedy = re.sub(r"`(\w+)`", lambda name: f"[{name[0]}](#{name[1]})" if name[1] in by_code else name[0], entry.remedy)
        start = f"*{context}:*" if context else f"({entry.number})" if entry.number else ""
        return paragraph(link_pages(root, f"{start} {entry.meaning} **Remedy:** {remedy}"))

    blocks = [paragraph(block) for block in link_pages(root, INTRODUCTION).split("\n\n")]
    for family, entries in tables:
        blocks += [f"## {family.title}", family.introduction]
        for entry in entries:
            (_, first), *others = by_code[entry.code]
            if entry is first:
                blocks += [f"### {entry.code}", explain(entry), *(explain(other, its.context) for its, other in others)]
    return {"docs/reference/codes.md": "\n\n".join(filter(None, blocks))}
