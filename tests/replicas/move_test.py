"""All nodes of a stored quorum move to PostgreSQL with their whole ledgers, and pass the test of stored quorums there.

    move_test.py BIN STORED
"""

import json
import subprocess
import sys

from replicated_quorum import ReplicatedQuorum
from stock_servers import REPOSITORY, Postgres

PROGRAMS, STORED = sys.argv[1:]

# One server is enough for a test. In earnest, two nodes never share one.
with Postgres() as server, ReplicatedQuorum(PROGRAMS) as q:
    server.make()
    q.unpack(STORED)
    ledgers = {name: q.leaves_in_file(name) for name in q.names()}
    for name, leaves in ledgers.items():
        assert q.move(name, server)["records"] == len(leaves)
        assert server.leaves(name) == leaves
        q.has_no_data_in_its_folder(name, leaves)
    assert json.loads(q.run(q.move_command("alpha", server)).stdout)["result"] == "unchanged"

    q.run(f"tar -c -f {STORED}.tar q")
    subprocess.run([sys.executable, "-B", REPOSITORY / "tests/compatibility/stored_quorum_test.py", PROGRAMS, q.folder / f"{STORED}.tar"],
                   check=True)

    for name, leaves in ledgers.items():
        now = server.leaves(name)
        assert len(now) > len(leaves) and now[:len(leaves)] == leaves, f"{name} has not gone on with its ledger"
        q.run(f"quorate-node ledger verify {q.node(name)}")
