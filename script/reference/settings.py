"""The pages of settings, from the commented examples in deploy/settings/.

In an example, `## Text` and `### Text` are headings, and what stands before the first is left out. A comment describes the keys right
below it, or is a paragraph if none follows. `#key = value` counts as a key. Keys without a comment only make the example load, and are
left out. tests/reference/settings_test.py compares the examples with the programs.
"""

import pathlib
import re

# The page's name: its title, the page that explains more, and its examples.
PAGES = {
    "node": ("Settings of a node", "[Files and environment](../files.md)", ["node.toml"]),
    "policy": ("Settings of a node's policy", "[Writing a policy](../policy.md)", ["policy.toml", "people.d/bob.toml"]),
    "gateway": ("Settings of a gateway", "[the gateway guide](../../use/gateway.md)", ["gateway.toml", "gateway-policy.toml"]),
    "acme": ("Settings of the ACME front end", "[the ACME guide](../../use/acme.md)", ["acme.toml"]),
    "client": ("Settings of a client", "[Files and environment](../files.md)", ["defaults.toml", "roster.toml", "trust.toml"]),
}
PART = re.compile(r"^(?P<level>#{2,3}) (?P<heading>.*)\n|^(?P<comment>(?:# .*\n)+)(?P<keys>(?:#?\w+ = .*\n)*)", re.MULTILINE)


def shown(line: str) -> str:
    """A key's line, with public keys and hashes cut short."""
    return "`" + re.sub(r"([A-Za-z0-9+/]{8})[A-Za-z0-9+/]{56,}", r"\1...", line.removeprefix("#")) + "`"


def markdown(example: str) -> str:
    blocks = []
    for part in PART.finditer(example, example.index("## ")):
        if part["heading"]:
            blocks.append(part["level"] + " " + re.sub(r"\[\S+\]", r"`\g<0>`", part["heading"]))
            continue
        lines = [line.removeprefix("# ") for line in part["comment"].splitlines()]
        if part["keys"]:
            blocks.append("- " + ",\n  ".join(map(shown, part["keys"].splitlines())) + ":\n  " + "\n  ".join(lines))
        else:
            blocks.append("\n".join(lines))
    return "\n\n".join(blocks)


def pages(root: pathlib.Path) -> dict[str, str]:
    result = {}
    for name, (title, more, examples) in PAGES.items():
        head = (f"# {title}\n\nThe [values](../files.md#values-in-toml-files) are examples. "
                f"An optional key without a default is empty or off.\nSee also {more}.")
        bodies = [markdown((root / "deploy/settings" / example).read_text(encoding="utf-8")) for example in examples]
        result[f"docs/reference/settings/{name}.md"] = "\n\n".join([head, *bodies]) + "\n"
    return result
