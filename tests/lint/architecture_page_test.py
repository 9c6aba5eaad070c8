#!/usr/bin/env python3
"""Holds docs/contributing/modules.md to the tree: every module has its line there, and the drivers are those of lint-modules."""

import importlib.machinery
import importlib.util
import os
import re
import sys
import unittest

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..")
SIDES = ("crypto", "platform", "proto", "node", "client", "sim")


def modules():
    for side in SIDES:
        for folder, _, names in os.walk(os.path.join(ROOT, side)):
            if "CMakeLists.txt" in names:
                with open(os.path.join(folder, "CMakeLists.txt"), encoding="utf-8") as file:
                    if re.search(r"^\s*quorate_(module|program)\(", file.read(), re.MULTILINE):
                        yield os.path.relpath(folder, ROOT)


def drivers():
    """Those that script/lint-modules lets do I/O."""
    sys.dont_write_bytecode = True
    loader = importlib.machinery.SourceFileLoader("lint_modules", os.path.join(ROOT, "script/lint-modules"))
    module = importlib.util.module_from_spec(importlib.util.spec_from_loader("lint_modules", loader))
    loader.exec_module(module)
    return set(module.DRIVERS)


def shown():
    """Each module of the page's tables, and whether its line says that it is a driver."""
    with open(os.path.join(ROOT, "docs/contributing/modules.md"), encoding="utf-8") as file:
        for line in file:
            if line.startswith("| `"):
                cell = line.split("|")[1]
                yield cell.split("`")[1], "(driver)" in cell


class ArchitecturePage(unittest.TestCase):
    def test_says_each_modules_job(self):
        found = set(modules())
        self.assertGreater(len(found), 10)
        named = {name for name, _ in shown()}
        self.assertEqual(found - named, set(), "docs/contributing/modules.md has no line for these modules; run script/docs")
        gone = {name for name in named if not os.path.isdir(os.path.join(ROOT, name))}
        self.assertEqual(gone, set(), "docs/contributing/modules.md has lines for modules that are gone")

    def test_says_which_modules_are_drivers(self):
        below_drivers = {name for name in modules() if any(f"{name}/".startswith(f"{driver}/") for driver in drivers())}
        self.assertEqual({name for name, is_driver in shown() if is_driver}, below_drivers)


if __name__ == "__main__":
    unittest.main()
