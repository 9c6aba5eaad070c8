"""script/parts decides how CI ends: no failure may get lost in it."""

import pathlib
import subprocess
import unittest

PARTS = pathlib.Path(__file__).parents[2] / "script/parts"


def run(lines):
    script = f'set -eu; . "$0"; breaks() {{ false; echo "went on"; }}; {lines}; finish_parts'
    return subprocess.run(["bash", "-c", script, PARTS], capture_output=True, text=True, check=False)


class Parts(unittest.TestCase):
    def test_parts_that_pass_end_with_0(self):
        self.assertEqual(run("start_part first true; part second true").returncode, 0)

    def test_a_part_ends_at_its_first_failure_and_the_next_one_still_runs(self):
        for how in ("part", "start_part"):
            with self.subTest(how):
                done = run(f"{how} 'the first' breaks; wait_for_parts; part second echo ran")
                self.assertEqual(done.returncode, 1)
                self.assertNotIn("went on", done.stdout)
                self.assertIn("ran\n", done.stdout)
                self.assertTrue(done.stderr.endswith("== failed: the first\n"), done.stderr)


unittest.main()
