"""Pieces of a policy.toml. Each begins and ends with a line feed, so that they can be added to any policy."""

import json

SERVERS = 'x509 = { usages = ["server"], dns = ["*.corp.example"], max_validity = "90d" }'
PEOPLE = 'x509 = { usages = ["client"], common_name = "{person}", max_validity = "90d" }'


def group(name, *members):
    return f'\n[[group]]\nname = "{name}"\nmembers = {json.dumps(members)}\n'


def profile(name, root, statement, *rules, groups=("requesters",)):
    """Each rule is a line. A profile for ACME has no groups."""
    requester = [f"requester = {{ groups = {json.dumps(groups)} }}"] if groups else []
    return "\n".join(["\n[[profile]]", f'name = "{name}"', f'root = "{root}"', f'statement = "{statement}"', *requester, *rules, ""])
