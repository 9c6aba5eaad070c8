"""script/test compiles nothing again that script/demo has compiled: the programs' commands are the same with tests and without."""

import pathlib
import subprocess
import tempfile

TREE = pathlib.Path(__file__).parents[2]


def commands(build, tests):
    subprocess.run(["cmake", "--preset", "release", "-B", build, f"-DQUORATE_TESTS={tests}"], cwd=TREE, check=True, capture_output=True)
    listed = subprocess.check_output(["ninja", "-C", build, "-t", "commands", "quorate", "quorate-node"], text=True)
    return {line for line in listed.splitlines() if " -c " in line}


with tempfile.TemporaryDirectory() as folder:
    of_demo, of_tests = commands(folder, "OFF"), commands(folder, "ON")
assert len(of_demo) > 50
assert of_demo == of_tests, f"{len(of_tests - of_demo)} commands change, such as:\n{min(of_tests ^ of_demo)}"
