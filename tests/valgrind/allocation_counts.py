"""allocation_counts.py PROGRAMS COUNTER: prints how often a client and a node allocate for one SSH certificate, for script/valgrind.

COUNTER is the library of allocation_counter.cpp. The processes are real, so sockets, TLS and SQLite count too. One request is under way
at a time, since the size of larger batches would depend on the machine's speed."""

import json
import os
import pathlib
import subprocess
import sys
import time

from loaded_quorum import LoadedQuorum

THRESHOLD = 2
WARM_UP = 400_000  # of the client's allocations: about 2,000 requests
MEASURED = 400_000

with LoadedQuorum(sys.argv[1]) as quorum:
    def counting(name):
        (quorum.folder / f"{name}.count").write_bytes(bytes(8))
        return {"LD_PRELOAD": str(pathlib.Path(sys.argv[2]).resolve(strict=True)),
                "QUORATE_TEST_ALLOCATIONS": str(quorum.folder / f"{name}.count")}

    def count(*names):
        return sum(int.from_bytes((quorum.folder / f"{name}.count").read_bytes(), sys.byteorder) for name in names)

    def await_client(allocations):
        while count("client") < allocations:
            assert load.poll() is None, "quorate-load has ended"
            time.sleep(0.01)

    quorum.prepare(THRESHOLD, 3)
    nodes = quorum.names()
    for node in nodes:
        quorum.start(node, environment=counting(node))
    words = map(str, [*quorum.load("ssh-users", 0, "full"), "--at-once", 1])
    with subprocess.Popen(words, env=os.environ | counting("client"), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as load:
        assert load.stdout.readline() == "ready\n"
        await_client(WARM_UP)
        client_before, nodes_before = count("client"), count(*nodes)
        print(file=load.stdin, flush=True)
        await_client(client_before + MEASURED)
        figures = json.loads(load.communicate()[0])
    assert figures["failed"] == 0
    certificates = len(figures["waits_ms"])
    print(f"allocations/client {(count('client') - client_before) // certificates}")
    print(f"allocations/node {(count(*nodes) - nodes_before) // (THRESHOLD * certificates)}")
