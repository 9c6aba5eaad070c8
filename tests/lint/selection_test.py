"""script/test --ci and --long together run each test of a build exactly once.

    selection_test.py BUILD

It takes the labels of this build's tests, and lets ctest choose by the options that script/test gives it.
"""

import json
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile

SCRIPT = (pathlib.Path(__file__).parents[2] / "script/test").read_text()


def chosen(options=""):
    with tempfile.TemporaryDirectory() as folder:  # so that the ctest which runs us keeps its log
        pathlib.Path(folder, "CTestTestfile.cmake").write_text(f"subdirs([=[{sys.argv[1]}]=])")
        listed = subprocess.check_output(["ctest", "--show-only=json-v1", *shlex.split(options)], cwd=folder)
    return [(test["name"], test.get("command", [])) for test in json.loads(listed)["tests"]]


everything = sorted(chosen())
assert len(everything) > 100
for preset in ("release", "dev"):
    runs = re.findall(rf"^  (?:part .* )?(?:run|with_heavy) {preset} (.*)", SCRIPT, re.M)
    assert sorted(test for options in runs for test in chosen(options)) == everything, runs
