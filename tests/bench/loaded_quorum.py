"""A quorum of real processes with SoftHSM tokens, and quorate-load against it."""

import contextlib
import dataclasses
import json
import os
import pathlib
import subprocess
import time
from collections.abc import Iterator

from local_quorum import Quorum

WARM_UP_S = 2


def processor_s(pid: int) -> float:
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


@dataclasses.dataclass
class Figures:
    rate: float
    syncs: float  # a second, of all nodes
    waits_ms: list[float]  # ascending
    cost_us: dict[str, float]  # processor time a signature, by process

    def wait_ms(self, share: float) -> float:
        return self.waits_ms[int(share * len(self.waits_ms))]

    def nodes_us(self) -> float:
        return sum(self.cost_us.values()) - self.cost_us["client"]


class LoadedQuorum(Quorum):
    def prepare(self, threshold: int, nodes: int) -> None:
        """Leaves the nodes stopped."""
        self.make(nodes, threshold)
        keys = {f"load-{i}": key for i, key in enumerate(self.run("quorate-load").stdout.splitlines())}
        self.add_requesters(keys)

    def add_requesters(self, keys: dict[str, str]) -> None:
        people = "".join(f'\n[[person]]\nname = "{name}"\nkeys = ["{key}"]' for name, key in keys.items())
        self.edit("policy.toml", lambda text: text.replace('members = [', f"members = [{json.dumps(list(keys))[1:-1]}, ", 1) + people)

    @contextlib.contextmanager
    def flood(self, root: str) -> Iterator[None]:
        with subprocess.Popen([self.programs / "quorate-load", self.home, root, "0"], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, text=True) as load:
            assert load.stdout and load.stdout.readline() == "ready\n"
            yield
            assert json.loads(load.communicate()[0])["failed"] == 0

    def measure(self, root: str, seconds: float, rate: int = 0, programs: pathlib.Path | None = None, flooded: str = "") -> Figures:
        """At that rate, or as fast as it goes; perhaps while another root is flooded."""
        self.start(*self.names(), programs=programs)
        words = [(programs or self.programs) / "quorate-load", self.home, root, str(rate)]
        beside = self.flood(flooded) if flooded else contextlib.nullcontext()
        with beside, subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as load:
            assert load.stdin and load.stdout and load.stdout.readline() == "ready\n"
            pids = {name: process.pid for name, process in self.running.items()} | {"client": load.pid}
            time.sleep(WARM_UP_S)
            print(file=load.stdin, flush=True)
            before = {name: processor_s(pid) for name, pid in pids.items()}
            time.sleep(seconds)
            load.stdin.close()
            said = json.loads(load.stdout.readline())
            used = {name: processor_s(pid) - before[name] for name, pid in pids.items()}
        self.kill(*self.names())
        assert said["failed"] == 0, f"{said['failed']} requests failed"
        count = len(said["waits_ms"])
        return Figures(1000 * count / said["ms"], 1000 * said["syncs"] / said["ms"], sorted(said["waits_ms"]),
                       {name: 1e6 * spent / count for name, spent in used.items()})
