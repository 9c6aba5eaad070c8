#!/usr/bin/env python3
"""Holds the chapters of docs/protocol/ to what they describe: their examples are the vectors, their codes the code's."""

import hashlib
import json
import os
import re
import subprocess
import unittest

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..")


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        return file.read()


def vector(words):
    file, *keys = words.split()
    value = json.loads(read("tests/vectors/" + file))
    for key in keys:
        value = value[key]
    return value


def examples(page):
    """(what the comment above says, the bytes) of every block of bytes."""
    for says, block in re.findall(r"<!-- (.+?) -->\n```bytes\n(.*?)```", page, re.DOTALL):
        digits = ""
        for line in block.splitlines():
            # Hex first, and from two blanks on words.
            digits += re.split(r" {2,}", line)[0].replace(" ", "")
        yield says, digits


class ProtocolPage(unittest.TestCase):
    chapters = sorted(name for name in os.listdir(os.path.join(ROOT, "docs/protocol")) if name.endswith(".md"))
    page = "\n".join(read("docs/protocol/" + name) for name in chapters)

    def test_shows_the_vectors(self):
        shown = list(examples(self.page))
        self.assertEqual(len(shown), self.page.count("```bytes"))
        self.assertGreaterEqual(len(shown), 6)
        for says, digits in shown:
            kind, _, what = says.partition(": ")
            with self.subTest(says):
                if kind == "vector":
                    self.assertEqual(digits, vector(what))
                elif kind == "preimage of":
                    self.assertEqual(hashlib.sha256(bytes.fromhex(digits)).hexdigest(), vector(what))
                else:
                    self.assertEqual(kind, "message")
                    self.check_frame(what, bytes.fromhex(digits))

    def check_frame(self, message, frame):
        self.assertEqual(int.from_bytes(frame[:4], "big"), len(frame) - 4)
        decoded = subprocess.run(["protoc", f"--decode={message}", "proto/wire/quorate.proto"], cwd=ROOT,
                                 input=frame[4:], capture_output=True, check=True).stdout.decode()
        self.assertEqual(re.sub(r"\s+", " ", re.sub(r'"[^"]*"', "…", decoded)).strip(),
                         "id: 1 commit { root: … epoch: 1 count: 2 }")

    def test_names_the_hashes_of_its_statement(self):
        for name in ("request_id", "document"):
            self.assertIn(vector(f"requests.json statements file {name}"), self.page)

    def test_gives_codes_their_numbers(self):
        code = dict(re.findall(r"^QUORATE_CODE\((\w+), (\d+)\)", read("crypto/base/codes.inc"), re.MULTILINE))
        named = re.findall(r"`([a-z_]+)`\s\((\d{3})\)", self.page)
        self.assertGreater(len(named), 30)
        for name, number in named:
            self.assertEqual(code.get(name), number, name)

    def test_shows_a_profile_with_the_hash_that_nodes_compute(self):
        shown, profile = re.search(r"has the hash `(\w+)…`:\n\n```json\n(.*?)```", self.page, re.DOTALL).groups()
        digest = hashlib.sha256(profile.replace("\n", "").encode()).hexdigest()
        self.assertTrue(digest.startswith(shown))
        self.assertIn(digest, read("tests/node/policy/hash_test.cpp"))

    def test_entry_lists_every_chapter(self):
        linked = set(re.findall(r"\]\(([\w-]+\.md)\)", read("docs/protocol/README.md")))
        self.assertEqual(set(self.chapters) - linked, {"README.md"})


if __name__ == "__main__":
    unittest.main()
