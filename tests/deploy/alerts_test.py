"""deploy/prometheus and the page about it, judged by promtool: the rules load, each alert fires for what it is
for, and docs/run/routine.md and acme.md name the same, and no metric that there is not."""

import os
import re
import subprocess
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
REPOSITORY = os.path.join(HERE, "..", "..")
RULES = os.path.join(REPOSITORY, "deploy", "prometheus")


def read(*path):
    with open(os.path.join(REPOSITORY, *path), encoding="utf-8") as file:
        return file.read()


def main():
    for command in (["check", "rules", "quorate.rules.yml"], ["check", "config", "prometheus.yml"],
                    ["test", "rules", os.path.join(HERE, "rules_test.yml")]):
        subprocess.run(["promtool", *command], cwd=RULES, check=True)
    rules = read("deploy", "prometheus", "quorate.rules.yml")
    page = read("docs", "run", "routine.md") + read("docs", "use", "acme.md")
    alerts = set(re.findall(r"alert: (\w+)", rules))
    told = set(re.findall(r"`(Quorate\w+)`", page))
    metrics = set(re.findall(r'families.begin\("(\w+)"', read("proto", "status", "metrics.cpp")))
    of_front_end = re.findall(r'begin_figure\(\s*extras,\s*"(\w+)"', read("client", "acme", "extras.cpp"))
    metrics |= {f"quorate_acme_{name}" for name in of_front_end}
    metrics |= set(re.findall(r"# TYPE (quorate_\w+)", read("client", "revocation", "metrics.cpp")))
    metrics |= set(re.findall(r'gauge\(\s*"(\w+)"', read("node", "server", "storage.cpp")))
    named = set(re.findall(r"\bquorate_\w+", rules)) | set(re.findall(r"`(quorate_\w+)", page))
    wrong = [f"the page and the rules differ in {alert}" for alert in alerts ^ told]
    wrong += [f"there is no metric {name}" for name in named - metrics]
    wrong += [f"no page has {name}" for name in metrics - named]
    print("\n".join(wrong))
    return 1 if wrong or not alerts else 0


if __name__ == "__main__":
    sys.exit(main())
