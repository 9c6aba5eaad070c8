"""A database that is wrong, away or unsafe, and a replica with another policy or clock, are refused with the cause and the way out.
Nothing is signed meanwhile, and no restart is needed afterwards.

    bad_days_test.py BIN
"""

import contextlib
import re
import sys

from replicated_quorum import REPLICAS, ReplicatedQuorum, expect, step, with_key
from stock_servers import Pooler, Postgres, url_of, wait_for

WRONG_PASSWORD = "not-the-password"


@contextlib.contextmanager
def changed(replica, file, change):
    path = q.node(replica) / file
    before = path.read_text()
    path.write_text(change(before))
    yield
    path.write_text(before)


def does_not_start(*words, options=""):
    said = q.run(f"exec quorate-node run {q.node('alpha2')} {options}", exit=2, timeout_s=60).stderr
    for one in words:
        expect(one, said)
    assert server.password not in said and WRONG_PASSWORD not in said and "listening on" not in said, said


def does_not_start_with(url, *words):
    with changed("alpha2", "node.toml", lambda text: with_key(text, "database", url)):
        does_not_start(*words)


def mistakes_in_the_settings_end_a_start():
    own = url_of("alpha", server)
    does_not_start_with(own.replace("quorate@", f"quorate:{server.password}@"), "database_password_file")
    # Linux takes this address to the test's own server, but it is no loopback address.
    for weak in ("", "?sslmode=require"):
        does_not_start_with(own.replace("127.0.0.1", "0.0.0.0") + weak, "sslmode=verify-full")
    server.create_database("empty")
    does_not_start_with(url_of("empty", server), "is empty", "`database`")
    does_not_start_with(url_of("charlie", server), "another node", "charlie", "`database`")
    with changed("alpha2", "node.toml", lambda text: with_key(text, "database_password_file", "wrong")):
        q.run(f"umask 077 && echo {WRONG_PASSWORD} >{q.node('alpha2')}/wrong")
        does_not_start("password")
        checked = q.run(f"quorate-node check {q.node('alpha2')}", exit=None)
        assert checked.returncode != 0 and "password" in checked.stdout + checked.stderr, checked
    does_not_start("--record", options="--record recording")


def a_pooler_ends_a_start():
    for mode in ("session", "transaction"):
        with Pooler(server, mode) as pooler:
            does_not_start_with(url_of("alpha", pooler), "connection pooler", "connect directly")


def a_move_takes_only_an_empty_database():
    into_another = q.move_command("bravo", server).replace(url_of("bravo", server), url_of("charlie", server))
    refused = q.run(into_another.removesuffix(" --json"), exit=2).stderr
    expect("another node", refused)
    expect("can still run on node.db", refused)


def a_hosted_database_gets_advice_that_helps():
    server.create_database("bravo")
    server.sql("ALTER SCHEMA public OWNER TO pg_monitor; CREATE TABLE spatial_ref_sys (srid int);"
               " ALTER EXTENSION plpgsql ADD TABLE spatial_ref_sys", "bravo")
    server.run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=127.0.0.1",
               "-keyout", server.data / "server.key", "-out", server.data / "server.crt")
    server.set("ssl", "on")

    def move(parameter):
        url = url_of("bravo", server)
        return q.move_command("bravo", server).replace(url, f"'{url}?{parameter}'").removesuffix(" --json")
    expect("`schema`", q.run(move("schema=public"), exit=2).stderr)
    expect("verify failed", q.run(move("sslrootcert=system"), exit=None).stderr)
    trusting = f"SSL_CERT_FILE={server.data}/server.crt {move('sslrootcert=system')}"
    server.sql(re.search("GRANT .* TO quorate", q.run(trusting, exit=2).stderr)[0], "bravo")
    q.run(trusting)


def a_start_waits_for_the_server():
    server.stop()
    q.launch("alpha1")
    q.await_log("alpha1", "waiting")
    server.start()
    q.await_log("alpha1", "listening on")
    q.signs_at("alpha1")
    expect("another process", q.run(f"exec quorate-node run {q.node('alpha1')}", exit=2, timeout_s=60).stderr)


@contextlib.contextmanager
def refused_until_put_right(*words):
    """Yields what checks the refusal. The same process signs the same request afterwards."""
    request = q.new_request()
    yield lambda: q.refuses_at("alpha1", request, "database_unavailable", "ledger_unavailable", *words)
    q.signs_at("alpha1", request=request)


def the_server_goes_away_and_comes_back():
    with refused_until_put_right(str(server.port)) as check:
        server.crash()
        check()
        server.start()


def the_password_is_changed():
    with refused_until_put_right("password") as check:
        server.password = "another-one"
        server.sql(f"ALTER ROLE quorate PASSWORD '{server.password}'")
        server.end_sessions("alpha")
        check()
        for replica in REPLICAS:  # as an editor on Windows saves it
            (q.node(replica) / "database-password").write_text(f"{server.password}\r\n")


def the_server_becomes_unsafe_or_read_only():
    for name, bad, good, words in (("fsync", "off", "on", "fsync"), ("full_page_writes", "off", "on", "full_page_writes"),
                                   ("synchronous_commit", "local", "on", "synchronous_commit"),
                                   ("default_transaction_read_only", "on", "off", "read-only")):
        with refused_until_put_right(words) as check:
            server.set(name, bad)
            check()
            if name == "fsync":
                does_not_start("fsync")
            server.set(name, good)


def a_replica_has_another_policy():
    def with_more(text):
        return text.replace('principals = ["alice", "deploy"]', 'principals = ["alice", "deploy", "root"]')
    request = q.new_request()
    q.edit("policy.toml", with_more, ["alpha2"])
    q.start("alpha2")
    q.refuses_at("alpha2", request, "settings_differ", "busy", "policy", "reload")
    q.signs_at("alpha1")
    wait_for("alpha1 to warn of alpha2", lambda: "replica_down" in [fault["code"] for fault in q.alpha_by("alpha1")["faults"]])
    assert q.states() == {"alpha1": "serving", "alpha2": "other_settings"}

    q.edit("policy.toml", with_more, ["alpha1"])
    q.run(f"quorate-node reload {q.node('alpha1')}")
    q.signs_at(*REPLICAS, request=request)
    expect('replica="alpha2"', q.page("alpha1", "metrics"))
    expect("alpha2", q.page("alpha1", ""))


def a_replica_has_another_clock():
    def set_clock(ahead_s):
        q.run(f"echo {ahead_s} >clock.new && mv clock.new clock")
    request = q.new_request()
    set_clock(600)
    q.stop("alpha2")
    q.start("alpha2", environment={"LD_PRELOAD": q.shim("moved_clock"), "QUORATE_TEST_CLOCK": str(q.folder / "clock")})
    q.refuses_at("alpha2", request, "clock_off", "busy", "clock", "server")
    q.signs_at("alpha1")  # no record has the wrong time
    set_clock(0)
    q.signs_at("alpha2", request=request)


def there_is_no_way_back():
    q.stop(*REPLICAS)
    q.run(f"quorate-node database downgrade {q.node('alpha1')}", exit=2)
    q.edit("node.toml", lambda text: "".join(line for line in text.splitlines(True) if not line.startswith(("database", "replica "))),
           ["alpha1"])
    expect("PostgreSQL", q.run(f"exec quorate-node run {q.node('alpha1')}", exit=2, timeout_s=60).stderr)


with Postgres() as server, ReplicatedQuorum(sys.argv[1]) as q:
    q.unpack()
    q.move("alpha", server.make())
    q.move("charlie", server)
    q.add_replica()
    a_move_takes_only_an_empty_database()
    q.start("bravo")
    for play in (mistakes_in_the_settings_end_a_start, a_pooler_ends_a_start, a_start_waits_for_the_server,
                 the_server_goes_away_and_comes_back, the_password_is_changed, the_server_becomes_unsafe_or_read_only,
                 a_replica_has_another_policy, a_replica_has_another_clock, there_is_no_way_back):
        with step(play.__name__):
            play()
    q.stop("bravo")
    a_hosted_database_gets_advice_that_helps()
