"""grown_test.py PROGRAMS: what quorate-grow leaves in a node is what real verdicts leave, or the benchmarks measure something else."""

import json
import subprocess
import sys

import loaded_quorum
from loaded_quorum import LoadedQuorum

GROWN = 500
SIGNERS = ("alpha", "bravo")
loaded_quorum.PEOPLE = 10  # their names are all of one length


def sizes(quorum):
    """Of each table at alpha: its rows, and the bytes of each column. Numbers count as one: most are the larger the later they are."""
    found = {}
    for (table,) in quorum.select("alpha", "SELECT name FROM sqlite_master WHERE type = 'table'"):
        columns = [f'"{name}"' for (name,) in quorum.select("alpha", f"SELECT name FROM pragma_table_info('{table}')")]
        totals = "".join(f", total(iif(typeof({name}) = 'integer', 1, length({name})))" for name in columns)
        row = quorum.select("alpha", f'SELECT count(*){totals} FROM "{table}"')[0]
        found |= {f"{table} {name}": size for name, size in zip(["rows", *columns], row)}
    return found


def for_each_verdict(before, after):
    """Leaves out what grows by less than half a row or byte with each verdict, such as the record of a start."""
    verdicts = after["text rows"] - before["text rows"]
    return {name: each for name in after if (each := (after[name] - before[name]) / verdicts) >= 0.5}


def sign_really(quorum):
    """Each of the two nodes has a verdict for each signature."""
    words = [*quorum.load("ssh-users", 0, "brief"), "--clients", 2, "--nodes", ",".join(SIGNERS)]
    quorum.start(*SIGNERS)
    signed = 0
    while signed < GROWN:
        with subprocess.Popen(map(str, words), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as load:
            assert load.stdout.readline() == "ready\n"
            signed += len(json.loads(load.communicate()[0])["waits_ms"])
    quorum.kill(*SIGNERS)


def leaves_the_rows_of_real_verdicts():
    with LoadedQuorum(sys.argv[1]) as grown, LoadedQuorum(sys.argv[1]) as real:
        real.prepare(2, 3)
        empty = sizes(real)
        sign_really(real)
        grown.prepare(2, 3, GROWN, SIGNERS)
        expected, found = for_each_verdict(empty, sizes(real)), for_each_verdict(empty, sizes(grown))
        assert {"answer rows", "leaf rows", "live rows"} <= expected.keys(), expected
        assert expected.keys() == found.keys(), expected.keys() ^ found.keys()
        for name, size in expected.items():
            assert abs(found[name] / size - 1) < 0.03, f"{name}: {found[name]} for each grown verdict, {size} for each real one"
        serves_auditors(grown)


def serves_auditors(quorum):
    quorum.run("quorate-node ledger verify q/nodes/alpha")
    quorum.start(*quorum.names())
    quorum.run("quorate audit pull && quorate audit verify")
    assert "ssh-users:" in quorum.run("quorate certs --who load-7").stdout
    quorum.run("quorate revoke --yes load-7")
    assert "serial" in quorum.run("quorate revoke --list --json").stdout


def a_pull_that_goes_over_to_packed_answers_is_whole():
    verdicts = 5000  # ten answers, of which the first five may be plain
    with LoadedQuorum(sys.argv[1]) as quorum:
        quorum.prepare(2, 3, verdicts, SIGNERS)
        quorum.start(*quorum.names())
        quorum.run("quorate audit pull && quorate audit verify")
        assert (quorum.home / "audit/alpha.texts").read_bytes().count(b"\0\0\0\6load-") >= verdicts


leaves_the_rows_of_real_verdicts()
a_pull_that_goes_over_to_packed_answers_is_whole()
