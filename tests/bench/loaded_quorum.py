"""A quorum of real processes with SoftHSM tokens, and quorate-load against it.

quorate-grow fills the nodes with the node's own code for storing. Up to 500,000 verdicts came a day ago in a rush of 2,000 a second,
and the others at ten a second. So a node prunes 2,000 to 4,000 a second while it is measured. Their serials are not due for a week.

Four clients, each with its own identity and connections, ask for 1,000 people. One thread runs them, with up to 240 requests under way.
It signs each request with its person's key, and verifies each certificate. The rate is measured after 2 seconds of warming up. Latency
is measured at a lower rate, from when each request was due, whether or not the earlier ones have been answered.

Batches are small at half of the rate, and each costs a sync, an unsealing and two signatures. So two cores stay nearly busy, and one
slow second of the machine makes a queue that decides p99.
"""

import concurrent.futures
import contextlib
import dataclasses
import json
import os
import pathlib
import shutil
import sqlite3
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence

from local_quorum import Quorum

WARM_UP_S = 2
PEOPLE = 1000
CLIENTS = 4
UNDER_WAY = 60 * CLIENTS
BYTES_A_VERDICT = 1000


def processor_s(pid: int) -> float:
    """From the clock that clock_getcpuclockid() names. /proc counts in hundredths of a second, which is too coarse for short rounds."""
    return time.clock_gettime(~pid << 3 | 2)


def peak_mb(pid: int) -> int:
    return int(pathlib.Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0]) // 1024


def need_room(folder: pathlib.Path, size: float) -> None:
    if (free := shutil.disk_usage(folder).free) < size:
        sys.exit(f"this needs {size / 1e9:.0f} GB in {folder}, which has {free / 1e9:.0f}; TMPDIR may name another disk")


@dataclasses.dataclass
class Figures:
    rate: float
    syncs: float  # a second, of all nodes
    waits_ms: list[float]  # ascending
    cost_us: dict[str, float]  # processor time a signature, by process
    peak_mb: dict[str, int]
    brief: float  # the share of signatures whose answers all were

    def wait_ms(self, share: float) -> float:
        return self.waits_ms[int(share * len(self.waits_ms))]

    def nodes_us(self) -> float:
        return sum(self.cost_us.values()) - self.cost_us["client"]

    def busiest_us(self) -> float:
        return max(us for name, us in self.cost_us.items() if name != "client")

    def costs(self) -> str:
        """And how busy they kept the processors."""
        busy = sum(self.cost_us.values()) * self.rate / 1e6 / len(os.sched_getaffinity(0))
        return ", ".join(f"{name} {us:.0f}" for name, us in self.cost_us.items()) + f"; {busy:.0%} busy"


def measure_load(words: Sequence[object], servers: dict[str, int], seconds: float, warm_up_s: float = WARM_UP_S,
                 under_way: int = 0) -> Figures:
    """Runs quorate-load or step_load against these processes. `under_way` requests end after the time, and don't count for the rate."""
    with subprocess.Popen([str(word) for word in words], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as load:
        assert load.stdin and load.stdout and load.stdout.readline() == "ready\n"
        pids = servers | {"client": load.pid}
        time.sleep(warm_up_s)
        print(file=load.stdin, flush=True)
        began = time.monotonic()
        before = {name: processor_s(pid) for name, pid in pids.items()}
        time.sleep(seconds)
        used = {name: processor_s(pid) - before[name] for name, pid in pids.items()}
        load.stdin.close()
        seconds = time.monotonic() - began
        said = json.loads(load.stdout.readline())
    assert said["failed"] == 0, f"{said['failed']} requests failed"
    count = len(said["waits_ms"])
    rate = (count - under_way) / seconds if under_way else 1000 * count / said["ms"]
    return Figures(rate, 1000 * said.get("syncs", 0) / said["ms"], sorted(said["waits_ms"]),
                   {name: 1e6 * spent / (rate * seconds) for name, spent in used.items()},
                   {name: peak_mb(pid) for name, pid in servers.items()}, said.get("brief", 0) / count)


class LoadedQuorum(Quorum):
    def prepare(self, threshold: int, nodes: int, verdicts: int = 0, filled: Sequence[str] = ()) -> None:
        """With so many verdicts at each node, or at those that are named. Leaves the nodes stopped."""
        need_room(self.folder, verdicts * BYTES_A_VERDICT * (len(filled) or nodes))
        with self.in_the_past(int(self.run(f"quorate-grow --seconds {verdicts}").stdout) + 3600 if verdicts else 0):
            self.make(nodes, threshold)
            self.admit(PEOPLE, CLIENTS)
            self.start(*self.names())  # the ledgers name the people before their verdicts
            self.kill(*self.names())
        if verdicts:
            self.grow(verdicts, filled or self.names())

    @contextlib.contextmanager
    def in_the_past(self, seconds: int) -> Iterator[None]:
        """A ledger's times must not go back, so a quorum is made before the verdicts that it is given."""
        usual = self.environment
        if seconds:
            (self.folder / "clock").write_text(str(-seconds))
            shim = (self.programs / "../tests/lifecycle/libquorate_moved_clock.so").resolve(strict=True)
            self.environment = usual | {"LD_PRELOAD": str(shim), "QUORATE_TEST_CLOCK": str(self.folder / "clock")}
        yield
        self.environment = usual

    def grow(self, verdicts: int, names: Sequence[str]) -> None:
        end = int(time.time())
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda name: self.run(f"quorate-grow {self.node(name)} {verdicts} {PEOPLE} {end}", timeout_s=None), names))
        os.sync()

    def admit(self, people: int, clients: int) -> None:
        """Those of quorate-load."""
        keys = {f"load-{i}": key for i, key in enumerate(self.run(f"quorate-load --people {people}").stdout.splitlines())}
        persons = "".join(f'\n[[person]]\nname = "{name}"\nkeys = ["{key}"]' for name, key in keys.items())
        self.edit("policy.toml", lambda text: text.replace('members = [', f"members = [{json.dumps(list(keys))[1:-1]}, ", 1) + persons)
        identities = self.run(f"quorate-load --clients {clients}").stdout.split()
        entries = "".join(f'\n[[client]]\nname = "load-{i}"\nidentity = "{key}"' for i, key in enumerate(identities))
        self.edit("node.toml", lambda text: text + entries)

    def select(self, name: str, sql: str) -> list[tuple]:
        """From the database of a stopped node."""
        with contextlib.closing(sqlite3.connect(self.node(name) / "node.db")) as database:
            return database.execute(sql).fetchall()

    def oldest_answer(self, name: str) -> int:
        """Its leaf, which pruning raises; 0 in a release that prunes nothing."""
        has_table = self.select(name, "SELECT 1 FROM sqlite_master WHERE name = 'answer'")
        return (self.select(name, "SELECT min(leaf) FROM answer")[0][0] or 0) if has_table else 0

    def load(self, root: str, rate: int, answers: str, programs: pathlib.Path | None = None) -> list[object]:
        return [(programs or self.programs) / "quorate-load", self.home, root, rate, "--people", PEOPLE, "--answers", answers]

    @contextlib.contextmanager
    def flood(self, root: str) -> Iterator[None]:
        with subprocess.Popen(map(str, self.load(root, 0, "full")), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as load:
            assert load.stdout and load.stdout.readline() == "ready\n"
            yield
            assert json.loads(load.communicate()[0])["failed"] == 0

    def measure(self, root: str, seconds: float, rate: int = 0, programs: pathlib.Path | None = None, flooded: str = "",
                answers: str = "brief", names: Sequence[str] = ()) -> Figures:
        """At that rate, or as fast as it goes; perhaps while another root is flooded, or of some nodes only."""
        names = names or self.names()
        self.start(*names, programs=programs)
        words = [*self.load(root, rate, answers, programs), "--clients", CLIENTS, "--nodes", ",".join(names)]
        with self.flood(flooded) if flooded else contextlib.nullcontext():
            figures = measure_load(words, {name: process.pid for name, process in self.running.items()}, seconds)
        self.kill(*names)
        return figures
