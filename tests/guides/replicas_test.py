"""docs/run/replicas.md, typed by alpha's operator.

    PYTHONPATH=tests/replicas:tests/lifecycle replicas_test.py BIN [STEP...]
"""

import sys

from company import OLGA
from pages import steps_of
from replicated_company import ReplicatedCompany
from steps import Steps, expect, same
from stock_servers import wait_for

GUIDE = "docs/run/replicas.md"
BOB = "bob@laptop"
BOTH_SERVE = {"alpha1": "serving", "alpha2": "serving"}

steps = Steps()
step = steps.step


def alpha_signs(c, place=BOB):
    c.settle()
    c.run(place, "quorate ssh-cert --nodes alpha,bravo --timeout 30")


def each_replica_signs(c, place=BOB):
    for other in BOTH_SERVE:
        c.settle()
        c.balancer.set_state(other, "drain")
        c.run(place, "quorate ssh-cert --nodes alpha,bravo --timeout 30")
        c.balancer.set_state(other, "ready")


def adds_a_standby(c):
    [shown] = [command for command in c.type_page(GUIDE, "3.") if "pg_stat_replication" in command.line]
    same(shown.output, "sync\n")


@step()
def the_servers_are_set_up(c):
    c.type_page(GUIDE, "1.", "2.")
    adds_a_standby(c)


@step()
def a_quorum_is_deployed(c):
    c.type_page("docs/start/deploy.md", "Set up")
    c.add_engineer(BOB, "bob")
    c.run(OLGA, "quorate audit pull")


@step(the_servers_are_set_up, a_quorum_is_deployed)
def the_node_moves(c):
    c.type_page(GUIDE, "4.")
    same(c.servers["db1"].sql("SELECT DISTINCT ssl FROM pg_stat_ssl JOIN pg_stat_activity USING (pid) WHERE usename = 'alpha'"), "t")
    assert c.path("alpha1", "var/lib/quorate/alpha/replica-alpha1.proof").exists()


@step(the_node_moves)
def a_certificate_of_another_server_is_refused(c):
    trusted = c.path("alpha1", "var/lib/quorate/alpha/database.crt")
    both = trusted.read_text()
    trusted.write_text((c.home("alpha1") / "db2.crt").read_text())
    try:
        expect("certificate", c.run("alpha1", "quorate-node database status /var/lib/quorate/alpha", 2).stderr)
    finally:
        trusted.write_text(both)


@step(the_node_moves)
def a_second_replica_joins(c):
    same(c.type_page(GUIDE, "5.")[-1].output.count("serving"), 2)
    expect("replicas: alpha1 serving, alpha2 serving", c.type_page(GUIDE, "6.")[-1].output)
    each_replica_signs(c)


@step(a_second_replica_joins)
def somebody_is_admitted_at_each_replica(c):
    c.add_engineer("dave@dell", "dave")
    each_replica_signs(c, "dave@dell")
    for replica in ("alpha1", "alpha2"):
        c.join_by_link("carol@home", "carol", to=replica)
    for command in c.type_page(GUIDE, "Change people"):
        expect("In force at alpha.", command.output)
    each_replica_signs(c, BOB)


@step(a_second_replica_joins)
def the_replicas_are_upgraded(c):
    c.type_page(GUIDE, "Upgrade")
    same(c.states(), BOTH_SERVE)
    each_replica_signs(c)


@step(a_second_replica_joins)
def the_standby_takes_over_and_gives_back(c):
    starts = c.starts.copy()
    for is_second in (False, True):
        c.exchanges_servers = is_second
        c.type_page(GUIDE, "Fail over")
        alpha_signs(c)
        c.exchanges_servers = not is_second
        adds_a_standby(c)
        alpha_signs(c)
    c.exchanges_servers = False
    same(c.starts, starts)


@step(the_standby_takes_over_and_gives_back)
def a_replica_is_removed(c):
    c.lose_machine("alpha2")
    wait_for("alpha2 to be silent", lambda: c.states()["alpha2"] == "silent")
    c.type_page(GUIDE, "Remove")
    c.servers["db1"].stop()
    c.servers["db1"].start()
    alpha_signs(c)
    same(c.states(), {"alpha1": "serving"})


@step(*(function for function, _ in steps.all.values()))
def the_ledger_is_whole_and_every_command_was_typed(c):
    c.run(OLGA, "quorate audit pull && quorate audit verify")
    same({(GUIDE, heading) for heading, kind, _ in steps_of(GUIDE) if kind == "type"} - c.seen, set())


if __name__ == "__main__":
    sys.exit(0 if steps.play(ReplicatedCompany(sys.argv[1]), sys.argv[2:]) else 1)
