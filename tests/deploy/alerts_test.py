"""deploy/prometheus, judged by promtool: the rules load, each alert fires for what it is for, and neither the rules nor the
manual name a metric, code or alert that does not exist. script/docs checks that each alert has a remedy."""

import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
DOCS = HERE.parents[1] / "docs"
RULES = HERE.parents[1] / "deploy/prometheus/quorate.rules.yml"


def check_firing(rules):
    """promtool compares all annotations, so it gets the rules without those that are constant."""
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, RULES.name).write_text(re.sub(r"(?m)^( +)(?:remedy|runbook_url):.*\n(?:\1 .*\n)*", "", rules))
        subprocess.run(["promtool", "test", "rules", shutil.copy(HERE / "rules_test.yml", folder)], check=True)


def main():
    for command in (["rules", RULES.name], ["config", "prometheus.yml"]):
        subprocess.run(["promtool", "check", *command], cwd=RULES.parent, check=True)
    rules = RULES.read_text()
    check_firing(rules)
    guides = "".join(page.read_text() for part in ("start", "use", "run") for page in (DOCS / part).glob("*.md"))
    alerts = set(re.findall(r"alert: (\w+)", rules))
    told = set(re.findall(r"(?m)^## (\w+)", (DOCS / "reference/alerts.md").read_text()))
    metrics = set(re.findall(r"(?m)^- `(\w+)`", (DOCS / "reference/metrics.md").read_text()))
    codes = set(re.findall(r"(?m)^### (\w+)", (DOCS / "reference/codes.md").read_text()))
    about_metrics = (DOCS / "run/routine.md").read_text() + (DOCS / "use/acme.md").read_text()
    named = set(re.findall(r"\bquorate_\w+", rules)) | set(re.findall(r"`(quorate_\w+)", about_metrics))
    matched = {code for choice in re.findall(r'\bcode[=!~]+"([^"]+)"', rules) for code in choice.split("|")}
    wrong = [f"the page and the rules differ in {alert}" for alert in alerts ^ told]
    wrong += [f"there is no alert {alert}" for alert in set(re.findall(r"`(Quorate\w+)`", guides)) - alerts]
    wrong += [f"there is no metric {name}" for name in named - metrics]
    wrong += [f"there is no code {code}" for code in matched - codes]
    print("\n".join(wrong))
    return 1 if wrong or not alerts else 0


if __name__ == "__main__":
    sys.exit(main())
