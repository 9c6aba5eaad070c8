#!/usr/bin/env python3
"""Holds the pages together: what they and the comments name exists, and docs/README.md names every page."""

import os
import re
import unittest
from collections.abc import Iterator

ROOT = os.path.realpath(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", ".."))
TOPS = ("client", "cmake", "crypto", "deploy", "docs", "node", "platform", "proto", "script", "sim", "tests")
INDEX = "docs/README.md"
CODE_BLOCK = re.compile(r"^```.*?^```", re.DOTALL | re.MULTILINE)
LINK = re.compile(r"\]\(([^)\s]+)\)")
# A path in backticks that begins with a folder of ours: `node/core/core.h`, `tests/fuzz/`.
PATH = re.compile(r"`((?:" + "|".join(TOPS) + r")/[a-z0-9_./-]*)`")
PAGE = re.compile(r"(?<![\w./-])[\w./-]+\.md\b")
WITH_COMMENTS = (".h", ".cpp", ".py", ".proto", ".toml", ".json", ".txt", ".cmake")


def files() -> Iterator[str]:
    yield from (name for name in sorted(os.listdir(ROOT)) if os.path.isfile(os.path.join(ROOT, name)))
    for top in TOPS:
        for folder, below, names in os.walk(os.path.join(ROOT, top)):
            below[:] = sorted(set(below) - {"corpus", "__pycache__"})
            yield from (os.path.relpath(os.path.join(folder, name), ROOT) for name in sorted(names))


def pages() -> list[str]:
    return [path for path in files() if path.endswith(".md")]


def read(path: str) -> str:
    with open(os.path.join(ROOT, path), encoding="utf-8", errors="replace") as file:
        return file.read()


def exists(path: str) -> bool:
    return os.path.exists(os.path.join(ROOT, path))


def anchors(page: str) -> set[str]:
    """As GitHub makes them of headings."""
    headings = re.findall(r"^#+ (.*)$", CODE_BLOCK.sub("", read(page)), re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


class Pages(unittest.TestCase):
    def test_links_lead_somewhere(self) -> None:
        for page in pages():
            for link in LINK.findall(CODE_BLOCK.sub("", read(page))):
                if re.match(r"[a-z]+:", link):
                    continue
                target, _, anchor = link.partition("#")
                path = os.path.normpath(os.path.join(os.path.dirname(page), target)) if target else page
                with self.subTest(page=page, link=link):
                    self.assertTrue(exists(path))
                    if anchor:
                        self.assertIn(anchor, anchors(path))

    def test_files_that_pages_name_exist(self) -> None:
        for page in pages():
            for path in PATH.findall(CODE_BLOCK.sub("", read(page))):
                with self.subTest(page=page, path=path):
                    self.assertTrue(exists(path))

    def test_pages_that_files_name_exist(self) -> None:
        names = {f"/{page}" for page in pages()}
        for path in files():
            if not path.endswith(WITH_COMMENTS) and not path.startswith(("deploy/", "script/")):
                continue
            for page in PAGE.findall(read(path)):
                with self.subTest(path=path, page=page):
                    ending = "/" + page.rpartition("share/doc/quorate/")[2].lstrip("./")
                    self.assertTrue(any(name.endswith(ending) for name in names))

    def test_index_names_every_page(self) -> None:
        self.assertIn(INDEX, LINK.findall(read("README.md")))
        linked = {f"{folder}/{link}" for folder in ("docs", "docs/protocol") for link in LINK.findall(read(f"{folder}/README.md"))}
        found = {page for page in pages() if page.startswith("docs/")} - {INDEX}
        self.assertGreater(len(found), 10)
        self.assertEqual(found - linked, set())


if __name__ == "__main__":
    unittest.main()
