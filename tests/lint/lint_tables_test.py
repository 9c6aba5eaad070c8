#!/usr/bin/env python3
"""Joins rows of tables in comments, as a formatter does, and sees script/lint-tables find them."""

import os
import subprocess
import tempfile
import unittest

from small_tree import run, write

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..")

TABLE = """\
// What a call may fail with:
//
//   malformed            the bytes are no message, or one of a version that this program does not know
//   too_large            more than the limit
//   busy, later, never   ask again after a while, after a long while, or somebody else who knows better
//                        than we do
//
//   auto house = House::open(street, number, [&](const Visitor& visitor) { bell.ring(visitor, now()); });
//   house->close();
//
"""

JOINED = [
    ("//   malformed     the bytes are no message, or they are one of a version that nobody knew before,\n"
     "//   or later too_large     more than the limit\n"),
    ("//   malformed     the bytes are no message, or they are one of a version that is not known to this\n"
     "//   program\n"),
    ("//   auto house = House::open(street, number, [&](const Visitor& visitor) { bell.ring(visitor,\n"
     "//   now()); });\n"),
]


class LintTables(unittest.TestCase):
    def test_finds_rows_that_were_joined(self):
        for text in JOINED:
            with self.subTest(text), tempfile.TemporaryDirectory() as root:
                write(root, {"node/core/core.h": TABLE + text})
                result = run("lint-tables", root)
                self.assertEqual((result.returncode, result.stderr), (1, ""))
                self.assertRegex(result.stdout, r"\Anode/core/core\.h:11: [^\n]*\n\Z")

    def test_says_nothing_about_a_table(self):
        with tempfile.TemporaryDirectory() as root:
            write(root, {"node/core/core.h": TABLE})
            result = run("lint-tables", root)
            self.assertEqual((result.returncode, result.stdout, result.stderr), (0, "", ""))

    def test_the_formatter_leaves_tables_alone(self):
        formatted = subprocess.run(["clang-format-22", "--style=file", "--assume-filename=core.h"], cwd=ROOT,
                                   input=TABLE, capture_output=True, text=True, check=True).stdout
        self.assertEqual(formatted, TABLE)


if __name__ == "__main__":
    unittest.main()
