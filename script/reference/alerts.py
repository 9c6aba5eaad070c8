"""docs/reference/alerts.md, from the annotations in deploy/prometheus/quorate.rules.yml."""

import pathlib
import re

import yaml  # type: ignore[import]

from reference.codes import link_pages, paragraph

RULES = "deploy/prometheus/quorate.rules.yml"
PAGE = "docs/reference/alerts.md"
INTRODUCTION = """# Alerts

`quorate setup alerts` writes these Prometheus rules to `quorate.rules.yml`, where you can read their exact conditions. Wake somebody up
for a **page**; a **ticket** can wait until morning. To receive them, see docs/run/deliver-alerts.md.

The rules expect the scrape jobs `quorate-node`, `quorate-gateway` and `quorate-acme`, but need no gateway. They count only the failures
of nodes that Prometheus scrapes, and only a client can see a rewritten ledger. To cover both gaps, run `quorate status --metrics FILE`
every minute for node_exporter's textfile collector."""


def without_templates(summary: str) -> str:
    """Labels become placeholders such as NODE, and a choice becomes its last branch."""
    summary = re.sub(r"\{\{ with .*\{\{-? else \}\}", "", summary)
    summary = re.sub(r"\{\{ with (\S+) \}\}(.*?)\{\{ \. \}\}", r"\2{{ \1 }}", summary).replace("{{ end }}", "")
    summary = re.sub(r"\{\{ \$labels\.(\w+) \}\}", lambda label: label[1].upper(), summary)
    summary = summary.replace("{{ $value | humanizeDuration }}", "TIME")
    if "{{" in summary:
        raise SystemExit(f"{RULES}: script/reference/alerts.py can't show this template: {summary}")
    return re.sub(r"(?<=: )quorate (?!.* says ).*", r"`\g<0>`", summary)


def pages(root: pathlib.Path) -> dict[str, str]:
    alerts: dict[str, list[str]] = {}
    for group in yaml.safe_load((root / RULES).read_text())["groups"]:
        for rule in group["rules"]:
            if "alert" not in rule:
                continue
            name, annotations = rule["alert"], rule["annotations"]
            url = f"file:///usr/share/doc/quorate/{PAGE}#{name.lower()}"
            if not annotations.get("remedy") or annotations.get("runbook_url") != url:
                raise SystemExit(f"{RULES}: {name} needs the annotations `remedy` and `runbook_url: {url}`")
            when = rule["labels"]["severity"].capitalize() + (f" after {rule['for']}" if "for" in rule else "")
            alerts.setdefault(name, []).extend(
                [f"*{when}:* {without_templates(annotations['summary'])}.", f"**Remedy:** {annotations['remedy']}"])
    blocks = INTRODUCTION.split("\n\n") + [block for name in sorted(alerts) for block in (f"## {name}", *alerts[name])]
    return {PAGE: "\n\n".join(paragraph(link_pages(root, block)) for block in blocks)}
