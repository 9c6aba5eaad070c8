"""docs/run/local-files.md: a company whose nodes keep people and policy in their own files.

    local_files_test.py BIN [STEP...]
"""

import sys

from company import ALICE, LOCAL_FILES, Company
from pages import Command
from steps import Steps, expect, same

BOB, DAVE = "bob@laptop", "dave@dell"
steps = Steps()
step = steps.step


def accept(c, cards):
    for node in c.members:
        c.type(Command(node, f"quorate-node accept /var/lib/quorate/{node} --all --key operator --wait 60 {cards}"))
        assert "UNKNOWN" not in c.typed[-1].output, c.typed[-1].output
    c.finish("desk")


@step()
def set_up(c):
    c.set_up_with_local_files()
    same(c.json(ALICE, "quorate doctor")["problems"], [])
    expect("quorate-node admit", c.run(ALICE, "quorate dismiss bob", 2).stderr)


@step(set_up)
def a_server_joins(c):
    c.run("web", "ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key")
    c.type_page(LOCAL_FILES, "Add a server")
    c.ssh(BOB, "bob")


@step(set_up)
def policies_drift(c):
    c.join(DAVE, "dave")
    expect("the nodes don't know this computer yet", c.run(DAVE, "quorate ssh-cert", None).stderr)
    c.admit("dave.card")
    try:
        c.admit("dave --group engineers", at=["alpha"])
        c.run(DAVE, "quorate ssh-cert", 1)  # a later audit must not mind this
        c.admit("dave --group engineers", at=["bravo"])
        expect("charlie: group engineers differs: lacks dave", c.run(ALICE, "quorate status").stdout)
    finally:
        c.admit("dave --group engineers")
    policy = c.path("charlie", "var/lib/quorate/charlie/policy.toml")
    agreed = policy.read_text()
    try:
        policy.write_text(agreed.replace('max_validity = "12h"', 'max_validity = "24h"'))
        c.run("charlie", "quorate-node reload /var/lib/quorate/charlie")
        expect("charlie: profile engineer-ssh differs", c.run(ALICE, "quorate status").stdout)
    finally:
        policy.write_text(agreed)
        c.run("charlie", "quorate-node reload /var/lib/quorate/charlie")
    same(c.json(ALICE, "quorate status")["differences"], [])


@step(policies_drift, a_server_joins)
def somebody_leaves(c):
    c.run(DAVE, "quorate ssh-cert")
    c.ssh(DAVE, "dave")
    expect("quorate-node dismiss", c.terminal(ALICE, "quorate revoke dave").finish())
    c.run_service("desk", "quorate-renew")
    c.run_service("web", "quorate-krl")
    expect("revoked", c.ssh(DAVE, "dave", is_let_in=False))
    c.run(ALICE, "quorate audit pull && quorate audit verify")


@step(set_up)
def the_administrators_key_is_replaced(c):
    [old] = c.fingerprints(ALICE, ".ssh/id_ed25519.pub")
    c.run(ALICE, "rm -r .config/quorate .ssh/id_ed25519* && quorate join alice --admin --roster corp-public/roster.toml -o alice.card")
    for node in c.members:
        c.carry(ALICE, "alice.card", node)
    c.admit("alice.card --replace")
    c.run(ALICE, f"quorate revoke {old} --issued && quorate root refresh releases && quorate trust renew")


@step(set_up)
def a_machine_burns(c):
    c.run("alpha", "quorate-node export /var/lib/quorate/alpha -o corp.export")
    c.carry("alpha", "corp.export", "delta")
    c.burn("charlie")
    c.members[2] = "delta"
    c.terminal("delta", "ssh-keygen -q -t ed25519 -f operator && quorate-node init /var/lib/quorate/delta --name delta --quorum corp"
                        " --operator ops-delta --operator-key operator.pub --listen delta.example:7201 --custody file"
                        " --adopt corp.export --card delta.card").finish()
    c.start_node("delta")
    c.carry("delta", "delta.card", ALICE)
    c.type(Command(ALICE, "quorate root reshare --all --replace charlie=delta.card --without-ledger charlie --wait"))
    accept(c, " ".join(f"--card {c.home(ALICE)}/{node}.card" for node in (*c.members, "charlie")))
    c.run(BOB, "quorate ssh-cert")
    c.stop_node("alpha")
    c.run(BOB, "quorate ssh-cert")


@step(set_up)
def a_root_is_replaced(c):
    old = c.signer_of(BOB)
    c.run(ALICE, "quorate root create ssh-users-2 --like ssh-users")
    for node in c.members:
        c.run(node, f"quorate-node replace-root /var/lib/quorate/{node} ssh-users ssh-users-2 --renewals-from now --yes")
    c.run(BOB, "quorate ssh-cert")
    assert c.signer_of(BOB) != old


if __name__ == "__main__":
    sys.exit(0 if steps.play(Company(sys.argv[1]), sys.argv[2:]) else 1)
