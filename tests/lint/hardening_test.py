#!/usr/bin/env python3
"""hardening_test.py BUILD: the release in this folder has the checks of cmake/Hardening.cmake, and they stop an overflow."""

import json
import pathlib
import platform
import signal
import subprocess
import sys
import unittest

BUILD = pathlib.Path(sys.argv[1])
PROGRAMS = ("bin/quorate", "bin/quorate-node", "bin/quorate-gateway", "bin/quorate-acme", "bin/quorate-prober",
            "bin/quorate-sim", "libexec/quorate/quorate-read-key")
COMMANDS = [entry["command"].split() for entry in json.loads((BUILD / "compile_commands.json").read_text())
            if "/tests/" not in entry["file"].removeprefix(str(BUILD.parent))]
IS_GCC = not any("clang" in word for word in COMMANDS[0][:1])


class Hardening(unittest.TestCase):
    def test_an_overflow_ends_the_program_however_it_is_optimised(self):
        for program in ("overflow-usual", "overflow-cold"):
            for where, said in (("stack", "buffer overflow detected"), ("heap", "buffer overflow detected"), ("vector", "Assertion")):
                with self.subTest(program=program, where=where):
                    fits, overflows = (subprocess.run([BUILD / "bin" / program, where, size], capture_output=True, text=True, timeout=60)
                                       for size in ("16", "17"))
                    self.assertEqual((fits.returncode, fits.stdout), (0, "x" * 16))
                    self.assertEqual(overflows.returncode, -signal.SIGABRT)
                    self.assertIn(said, overflows.stderr)

    def test_every_unit_is_compiled_with_the_checks(self):
        wanted = {"-fstack-protector-strong", "-fstack-clash-protection", "-D_GLIBCXX_ASSERTIONS", "-D_FORTIFY_SOURCE=3",
                  {"x86_64": "-fcf-protection", "aarch64": "-mbranch-protection=standard"}[platform.machine()]}
        if IS_GCC:
            wanted.add("-ftrivial-auto-var-init=zero")
        self.assertGreater(len(COMMANDS), 50)
        for command in COMMANDS:
            self.assertEqual(wanted - set(command), set(), command[-1])

    def test_every_program_is_linked_with_them(self):
        for program in PROGRAMS:
            with self.subTest(program):
                shown = subprocess.run(["readelf", "-W", "--dynamic", "--segments", BUILD / program],
                                       capture_output=True, text=True, check=True).stdout
                self.assertIn("GNU_RELRO", shown)
                self.assertRegex(shown, r"FLAGS_1.* NOW PIE")
                self.assertRegex(shown, r"GNU_STACK.* RW ")

    def test_a_large_unit_brings_no_library_into_a_server_that_does_not_use_it(self):
        for program, unused in (("quorate-acme", "libcurl"), ("quorate-prober", "libtomlplusplus|libprotobuf|libsqlite3")):
            with self.subTest(program):
                needed = subprocess.check_output(["readelf", "--dynamic", BUILD / "bin" / program], text=True)
                self.assertIn("libssl", needed)
                self.assertNotRegex(needed, unused)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
