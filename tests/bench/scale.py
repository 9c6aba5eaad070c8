"""scale.py PROGRAMS RECORDS: `script/bench scale`. A tenth of the size first, so that growth shows."""

import os
import pathlib
import re
import subprocess
import sys
import time

from loaded_quorum import LoadedQuorum


def cost(quorum: LoadedQuorum, line: str, exit: int = 0) -> None:
    said = quorum.run(f"/usr/bin/time -f '%e %M' {line} >/dev/null", exit, timeout_s=None).stderr
    seconds, kib = said.splitlines()[-1].split()
    print(f"  {line}: {seconds} s, {int(kib) // 1024} MB" + (f"; {said.splitlines()[0]}" if exit else ""), flush=True)


def at_size(records: int) -> None:
    people, clients, lists = records // 100, records // 1000, min(records // 1_000_000, 10)
    print(f"{records} records at alpha, {people} people, {clients} clients, {400 * lists} revoked", flush=True)
    with LoadedQuorum(sys.argv[1]) as quorum:
        quorum.prepare(2, 3)
        quorum.start(*quorum.names())
        quorum.run("echo >file; quorate sign --root files --nodes alpha,bravo file")
        for number in range(lists):
            quorum.run(f"quorate revoke --yes --until 30d $(seq -f serial:ssh-users:{number + 1}%03.0f 400)")
        quorum.kill(*quorum.names())
        keys = [line.split(" ", 1) for line in quorum.run(f"quorate-grow {people}").stdout.splitlines()]
        quorum.add_requesters({f"person-{i}": key[1] for i, key in enumerate(keys)})
        entries = "".join(f'\n[[client]]\nname = "client-{i}"\nidentity = "{key[0]}"' for i, key in enumerate(keys[:clients]))
        quorum.edit("node.toml", lambda text: text + entries)
        subprocess.run([quorum.programs / "quorate-grow", str(records), quorum.node("alpha")], check=True)
        os.sync()

        began = time.monotonic()
        quorum.start("alpha")
        held = re.findall(r"VmRSS:\s*(\d+)", pathlib.Path(f"/proc/{quorum.running['alpha'].pid}/status").read_text())[0]
        print(f"  a node's start: {time.monotonic() - began:.2f} s, {int(held) // 1024} MB")
        quorum.start("bravo", "charlie")
        for line in ("quorate-node policy check q/nodes/alpha", "quorate status", "quorate sign --root files --nodes alpha,bravo -o - file",
                     "quorate audit pull", "quorate audit verify", "quorate audit trace file.sig"):
            cost(quorum, line)
        cost(quorum, "quorate revoke --yes --until 30d $(seq -f serial:ssh-users:%.0f 50000)", 1)
        quorum.kill(*quorum.names())
        most = quorum.measure("ssh-users", 5)
        print(f"  {most.rate:.0f} certificates a second, {most.nodes_us():.0f} us of the nodes each")


at_size(int(sys.argv[2]) // 10)
at_size(int(sys.argv[2]))
