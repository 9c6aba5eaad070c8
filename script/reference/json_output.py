"""docs/reference/json.md, from the examples that tests/reference/json_test.py compares with the programs."""

import pathlib
import tomllib

from reference.codes import link_pages, paragraph


def pages(root: pathlib.Path) -> dict[str, str]:
    def prose(text: str) -> list[str]:
        return [paragraph(link_pages(root, block)) for block in text.split("\n\n") if block]

    source = tomllib.loads((root / "tests/reference/json_examples.toml").read_text())
    blocks = ["# JSON output", *prose(source["introduction"])]
    for example in source["example"]:
        blocks += [f"## {example['title']}", f"```json\n{example['output'].strip()}\n```", *prose(example.get("notes", ""))]
    return {"docs/reference/json.md": "\n\n".join(blocks)}
