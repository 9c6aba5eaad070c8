"""Neither the rules in deploy/prometheus nor the manual name a metric, code or alert that does not exist."""

import re
import sys

from alerts_test import HERE, RULES

DOCS = HERE.parents[1] / "docs"


def main():
    rules = RULES.read_text()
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
