"""deploy/prometheus, judged by promtool: the rules load, and each alert fires for what it is for.
script/docs checks that each alert has a remedy."""

import pathlib
import re
import shutil
import subprocess
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
RULES = HERE.parents[1] / "deploy/prometheus/quorate.rules.yml"


def check_firing(rules):
    """promtool compares all annotations, so it gets the rules without those that are constant."""
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, RULES.name).write_text(re.sub(r"(?m)^( +)(?:remedy|runbook_url):.*\n(?:\1 .*\n)*", "", rules))
        subprocess.run(["promtool", "test", "rules", shutil.copy(HERE / "rules_test.yml", folder)], check=True)


def main():
    for command in (["rules", RULES.name], ["config", "prometheus.yml"]):
        subprocess.run(["promtool", "check", *command], cwd=RULES.parent, check=True)
    check_firing(RULES.read_text())


if __name__ == "__main__":
    main()
