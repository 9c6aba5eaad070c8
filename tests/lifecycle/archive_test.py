"""With the archive on, this client and that of an earlier release pull, trace, read statements and revoke as before.

    archive_test.py BIN COMMIT

earlier_release.py says where the programs and the quorum of that commit come from.
"""

import contextlib
import importlib
import pathlib
import re
import sqlite3
import sys
import time

from earlier_release import unpack_release
from local_quorum import Quorum

sys.path.append(str(pathlib.Path(__file__).parents[1] / "acme"))
wait_for = importlib.import_module("namespace").wait_for

PROGRAMS, COMMIT = sys.argv[1:]
SIGNERS = ("alpha", "bravo")
TWO = "--nodes alpha,bravo"
DAYS = 10


def new_auditor(program):
    """The command of a client that has no copy of a ledger."""
    q.run("rm -rf fresh && cp -a q/client fresh && rm -r fresh/audit")
    return f"QUORATE_HOME=fresh {program}"


def request_of(traced):
    return re.findall(r"request +([0-9a-f]{64})", traced)[0]


def what_is_told(program):
    client = new_auditor(program)
    q.run(f"{client} audit pull && {client} audit verify")
    traces = {file: q.run(f"{client} audit trace {file}").stdout for file in ("laptop-cert.pub", "first.pem", "second.pem")}
    statements = {file: q.run(f"{client} audit statement {request_of(traced)} {TWO}").stdout for file, traced in traces.items()}
    return traces, statements, set(q.run(f"{client} audit export").stdout.splitlines())


def database_of(name):
    return contextlib.closing(sqlite3.connect(q.node(name) / "node.db"))


def let_days_pass():
    """For every program from here on. The horizon is as it would be had the nodes run all that time."""
    q.kill(*q.names())
    for name in q.names():
        with database_of(name) as database, database:
            horizon_ms = int(time.time() + DAYS * 86400) * 1000
            assert database.execute("UPDATE fact SET value = ? WHERE name = 'horizon'", (horizon_ms.to_bytes(8, "big"),)).rowcount == 1
    (q.folder / "clock").write_text(str(DAYS * 86400))
    q.environment |= {"LD_PRELOAD": str(q.programs / "../tests/lifecycle/libquorate_moved_clock.so"),
                      "QUORATE_TEST_CLOCK": str(q.folder / "clock")}


def count_leaves(name):
    with database_of(name) as database:
        return database.execute("SELECT count(*) FROM leaf").fetchone()[0]


def faults_of(name):
    return [fault["code"] for node in q.json("status", exit=None)["nodes"] if node["name"] == name for fault in node["faults"]]


def revokes(program, file, request):
    client = new_auditor(program)
    q.run(f"{client} revoke request:{request} --to served && cp -a fresh/trust q/client")
    serial = q.run(f"openssl x509 -in {file} -noout -serial").stdout.strip().split("=")[1]
    assert serial in q.run("openssl crl -in served/tls.crl -noout -text").stdout, file


def a_lost_segment_stops_no_signing():
    segment = q.node("alpha") / "archive/0.leaves"
    segment.rename(q.folder / "aside")
    wait_for("status to name the lost file", lambda: "archive_damaged" in faults_of("alpha"))
    assert "0.leaves" in q.run("quorate status", exit=None).stdout
    q.run(f"quorate sign --root files --namespace file --force {TWO} laptop.pub")
    (q.folder / "aside").rename(segment)
    wait_for("the file to be found again", lambda: "archive_damaged" not in faults_of("alpha"))


with Quorum(PROGRAMS) as q:
    clients = (unpack_release(q, COMMIT, "file") / "quorate", "quorate")
    q.start(*q.names())
    q.run(f"ssh-keygen -q -t ed25519 -N '' -f laptop && quorate ssh-cert --root ssh-users -I laptop -n alice -V +1h {TWO} laptop.pub")
    for name in ("first", "second"):
        q.run(f"quorate x509-cert --root tls --name {name}.corp.test -V +90d -o {name}.pem {TWO}")
    q.kill(*SIGNERS)
    last_segments = {name: (count_leaves(name) - 1) // 16 for name in SIGNERS}
    q.start(*SIGNERS)
    # Enough to fill those segments, and the newest records, which stay.
    q.run(f"for n in $(seq 32); do echo $n >filler; quorate sign --root files --namespace file --force {TWO} filler || exit; done")
    before = [what_is_told(client) for client in clients]

    let_days_pass()
    q.edit("node.toml", lambda text: 'archive_after = "9d"\n' + text)
    q.start(*q.names(), options=["--small-segments"])
    for name, last in last_segments.items():
        wait_for(f"{name} to archive the certificates", (q.node(name) / f"archive/{last}.leaves").exists)

    for client, (traces, statements, records) in zip(clients, before):
        after = what_is_told(client)
        assert after[:2] == (traces, statements), f"{after[:2]}\nwas\n{traces, statements}"
        assert after[2] > records, records - after[2]
    for client, file in zip(clients, ("first.pem", "second.pem")):
        revokes(client, file, request_of(before[0][0][file]))
    a_lost_segment_stops_no_signing()

    q.kill(*q.names())
    for name in SIGNERS:
        q.run(f"quorate-node ledger verify {q.node(name)}")
        with database_of(name) as stored:
            assert stored.execute("SELECT min(number) FROM leaf").fetchone()[0] >= 16 * (last_segments[name] + 1)
