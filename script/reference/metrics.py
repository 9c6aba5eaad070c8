"""docs/reference/metrics.md, from the names, help texts and labels in the C++ that exports them."""

import dataclasses
import pathlib
import re

from reference.codes import paragraph

INTRODUCTION = """# Metrics

Nodes, gateways and ACME front ends serve `/metrics` on their status address, in Prometheus' text format. `quorate status --metrics FILE`
writes a client's view. The [alerts](alerts.md) are built on these metrics.

Names that end in `_total` are counters, and the others gauges unless noted. A metric without a value is left out. Labels hold only
[stable codes](codes.md) and the names of nodes, replicas, releases, roots, profiles, requesters and certified servers.
An outsider can't choose their values. Each metric's labels stand in parentheses."""

WRITTEN = r'writer\.begin\( ?"(\w+)", (?:text::)?MetricType::\w+, "([^"]+)"'
# The title, the file, the prefix of its names, and a pattern for a name and its help text.
SOURCES = (
    ("Nodes, gateways and clients", "proto/status/metrics.cpp", "", WRITTEN),
    ("A node's storage", "node/server/status_page.cpp", "", r'\bgauge\( ?"(\w+)", "([^"]+)"'),
    ("ACME front ends", "client/acme/status.cpp", "quorate_acme_", r'begin_figure\( ?extras, "(\w+)", "([^"]+)"'),
    ("Written by quorate certs --metrics", "client/revocation/inventory.cpp", "", WRITTEN),
)

# What somebody who writes a query must know beyond the help text.
NOTES = {
    "quorate_root_spare_nodes": "Nodes don't export it, because each knows only its own state.",
    "quorate_root_redundancy": "Only nodes export it.",
    "quorate_root_info": "The state is `active`, `drill`, `retiring`, `retired` or, at a node, `removed`.",
    "quorate_certificate_start_timestamp_seconds": "It covers servers and issuing CAs, but not ACME or revoked certificates.",
    "quorate_certificate_expiry_timestamp_seconds": "Take `max by (root, name)`. Nodes don't know whether it was installed.",
    "quorate_node_fault": "`refuses` is `false` for a warning.",
    "quorate_replica_heard_timestamp_seconds": "0 means never.",
    "quorate_document_valid_until_timestamp_seconds": "The document is a gateway's `bundle` or `revocation`.",
    "quorate_connections": "The kind is `client` or `guest`.",
    "quorate_decisions_total": "The outcome is `allowed`, `refused` or `waiting`.",
    "quorate_decision_duration_seconds": "This histogram includes waits for the disk and the HSM.",
    "quorate_acme_looks_total": "A successful validation has the code `seen`.",
    "quorate_database_bytes": "The file may be larger, because it never shrinks.",
    "quorate_acme_root_ready": "A root with `leave_by` has no value, or 0 if a profile has no other root.",
    "quorate_acme_orders_total": "That is `issued` or `failed`, or at their opening `refused` or `unavailable`.",
}


@dataclasses.dataclass
class Metric:
    name: str
    help: str
    labels: list[str]


def read_source(file: pathlib.Path, prefix: str, pattern: str) -> list[Metric]:
    """A metric's labels are those set before the next metric or the function's end, also through a lambda."""
    metrics = []
    lambdas = re.compile(r"^  const auto (\w+) = \[&\][^\n]*\{\n(.*?)^  \};", re.MULTILINE | re.DOTALL)
    for function in file.read_text().split("\n}\n"):
        text = lambdas.sub("", function)
        for name, body in lambdas.findall(function):
            text = text.replace(f" {name}(", body)
        text = " ".join(re.sub(r'"\n\s*"', "", text).split())
        parts = re.split(pattern, text)
        for name, help_text, rest in zip(parts[1::3], parts[2::3], parts[3::3]):
            labels = re.findall(r'(?:\{|\}, )\{"(\w+)",', rest)
            metrics.append(Metric(prefix + name, help_text, list(dict.fromkeys(labels))))
    return metrics


def read_metrics(root: pathlib.Path) -> dict[str, list[Metric]]:
    sections = {title: read_source(root / file, prefix, pattern) for title, file, prefix, pattern in SOURCES}
    named = {name for top in ("client", "node", "proto") for file in (root / top).rglob("*.cpp")
             for name in re.findall(r'"(quorate_\w*[a-z])"', file.read_text())}
    if missed := (named | NOTES.keys()) - {metric.name for metrics in sections.values() for metric in metrics}:
        raise SystemExit(f"script/reference/metrics.py: SOURCES finds no help text for {', '.join(sorted(missed))}")
    return sections


def item(metric: Metric) -> str:
    labels = f" ({', '.join(metric.labels)})" if metric.labels else ""
    return paragraph(f"- `{metric.name}`{labels}: {metric.help}. {NOTES.get(metric.name, '')}").replace("\n", "\n  ")


def pages(root: pathlib.Path) -> dict[str, str]:
    blocks = [INTRODUCTION]
    for title, metrics in read_metrics(root).items():
        blocks += [f"## {title}", "\n".join(map(item, metrics))]
    return {"docs/reference/metrics.md": "\n\n".join(blocks)}
