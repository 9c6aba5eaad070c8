"""`script/bench peers`. The peers are built once, in build/peers.

FROST's figures are medians of seven runs. A partial signature includes decoding all commitments, and checking their order and the share.
A node checks its share only once for each batch: `partial_share_open` is the time without that.

loaded_quorum.py says how the quorum is loaded. step-ca has one Ed25519 key in a file, its usual log, and its usual database, which it
syncs. Its own package fills that with certificates and spent tokens. Its load signs a token for each request, and verifies nothing.
Once it has compacted its database, it is tried with 32, 120 and 240 connections, and the rounds use the best of these.

In each round every server is loaded for a short time: as fast as it goes, and then at 10 % and 50 % of step-ca's best rate, for which
step-ca has 32 connections. A request is timed from when it was due, whether or not the earlier ones have been answered. Ratios are
taken within a round, because the machine's speed drifts, and every other round has the reverse order.

Only one server runs at a time. step-ca is left to finish its background work, and is then suspended. Nodes are stopped, since they
would go on pruning. They are put back to their first state before they run out of verdicts to prune.
"""

import collections
import contextlib
import json
import os
import pathlib
import shutil
import signal
import socket
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator

from go_programs import BUILT, SOURCES, build, step_ca, step_ca_database
from loaded_quorum import CLIENTS, UNDER_WAY, Figures, LoadedQuorum, measure_load, need_room, processor_s
from options import folder, parser_of
from ratios import format_ratio

parser = parser_of("peers", 1_000_000)
parser.add_argument("--rounds", type=int, default=15)
parser.set_defaults(seconds=2)
parser.add_argument("--no-frost", action="store_true")
parser.add_argument("--beside", type=folder)
OPTIONS = parser.parse_args()
PROGRAMS = OPTIONS.programs
# The last is as many as quorate-load has under way. The best of them is what ours is compared with.
STEP_CA_CONNECTIONS = (32, 120, UNDER_WAY)
CONNECTING_S = 0.4  # the warm-up of a load whose servers are warm
ANSWERS = ("brief", "full")
Rounds = dict[tuple[str, int], list[Figures]]  # by server and offered rate; 0 is as fast as it goes


def output(*words: object) -> str:
    return subprocess.check_output([str(word) for word in words], text=True)


def compare_frost() -> None:
    shutil.copytree(SOURCES / "frost", BUILT / "frost", dirs_exist_ok=True)
    output("cargo", "build", "--quiet", "--release", "--manifest-path", BUILT / "frost/Cargo.toml", "--target-dir", BUILT)
    rows: dict[str, list[tuple[float, ...]]] = collections.defaultdict(list)
    for _ in range(7):
        theirs = dict(line.split() for line in output(BUILT / "release/frost-peer").splitlines())
        ours = output(PROGRAMS / "quorate-bench", "--benchmark_format=json", "--benchmark_min_time=0.1",
                      f"--benchmark_filter={'|'.join(theirs)}")
        for row in json.loads(ours)["benchmarks"]:
            name = row["name"].removesuffix("/manual_time")
            rows[name].append((row["real_time"], row["S"], row["V"], float(theirs[name])))
    for name, runs in rows.items():
        us, s, v, peer_us = map(statistics.median, zip(*runs))
        print(f"{name:29}{us:5.0f} us ({s:.2f} S, {v:.2f} V), frost-ed25519 {peer_us:4.0f} us: {us / peer_us:.2f} of its time", flush=True)


def await_idle(pid: int) -> None:
    used = -1.0
    while processor_s(pid) - used > 0.02:
        used = processor_s(pid)
        time.sleep(0.5)


class StepCa(tempfile.TemporaryDirectory):
    """With its usual database and log, and an Ed25519 key in a file."""

    def __enter__(self) -> "StepCa":
        self.folder, self.load = pathlib.Path(self.name), build("step_load", "step_token")
        subprocess.run("""set -e; new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
            $new -subj /CN=root -keyout root.key -out root.pem
            $new -subj /CN=issuing -keyout ca.key -out ca.pem -CA root.pem -CAkey root.key
            openssl genpkey -algorithm ed25519 -out ssh.key""", shell=True, check=True, cwd=self.folder, capture_output=True)
        shutil.copytree(step_ca_database(OPTIONS.verdicts), self.folder / "db")
        os.sync()
        return self

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        with socket.create_server(("127.0.0.1", 0)) as free:
            address = f"127.0.0.1:{free.getsockname()[1]}"
        key = {"kty": "OKP", "crv": "Ed25519", "kid": "load", "x": output(self.load).strip()}
        (self.folder / "ca.json").write_text(json.dumps({
            "root": "root.pem", "crt": "ca.pem", "key": "ca.key", "address": address, "dnsNames": ["127.0.0.1"],
            "ssh": {"userKey": "ssh.key"}, "logger": {"format": "text"}, "db": {"type": "badgerv2", "dataSource": "db"},
            "authority": {"provisioners": [{"type": "JWK", "name": "load", "key": key, "claims": {"enableSSHCA": True}}]}}))
        with open(self.folder / "log", "w") as log, subprocess.Popen([step_ca(), "ca.json"], cwd=self.folder, stdout=log, stderr=log,
                                                                     env=os.environ | {"STEPPATH": self.name}) as ca:
            try:
                while "Serving HTTPS" not in (said := pathlib.Path(log.name).read_text()):
                    assert ca.poll() is None, said
                    time.sleep(0.1)
                await_idle(ca.pid)  # at each start it compacts its database
                self.process, self.address = ca, address
                yield
            finally:
                ca.kill()

    def measure(self, connections: int, rate: int = 0) -> Figures:
        self.process.send_signal(signal.SIGCONT)
        words = [self.load, f"https://{self.address}", self.folder / "root.pem", connections, rate]
        figures = measure_load(words, {"step-ca": self.process.pid}, OPTIONS.seconds, CONNECTING_S)
        await_idle(self.process.pid)
        self.process.send_signal(signal.SIGSTOP)
        return figures

    def find_best(self) -> tuple[float, int]:
        """Its best rate, and the connections that give it."""
        rates = [[self.measure(connections).rate for connections in STEP_CA_CONNECTIONS] for _ in range(5)]
        return max(zip(map(statistics.median, zip(*rates)), STEP_CA_CONNECTIONS))


class PruningQuorum(LoadedQuorum):
    def fill(self) -> None:
        self.prepare(2, 3, OPTIONS.verdicts)
        need_room(self.folder, 3 * (self.node("alpha") / "node.db").stat().st_size)
        self.run("cp -a q/nodes filled && sync")
        self.pruned_a_second: list[float] = []

    def run_round(self, title: str, rates: list[int], rounds: Rounds) -> None:
        if self.oldest_answer("alpha") > 0.4 * OPTIONS.verdicts:
            self.run("rm -r q/nodes && cp -a filled q/nodes && sync")
        oldest, began = self.oldest_answer("alpha"), time.monotonic()
        self.start(*self.names())
        self.measure_running(0, "brief")  # the warm-up
        for rate in rates:
            for answers in ANSWERS:
                rounds[f"{title}, {answers} answers", rate].append(self.measure_running(rate, answers))
        self.kill(*self.names())
        self.pruned_a_second.append((self.oldest_answer("alpha") - oldest) / (time.monotonic() - began))

    def measure_running(self, rate: int, answers: str) -> Figures:
        pids = {name: process.pid for name, process in self.running.items()}
        words = [*self.load("ssh-users", rate, answers), "--clients", CLIENTS]
        return measure_load(words, pids, OPTIONS.seconds, CONNECTING_S, 0 if rate else UNDER_WAY)


def print_ratio(title: str, ours: list[Figures], theirs: list[Figures], figure: Callable[[Figures], float]) -> None:
    if ours is not theirs:
        print(f"  {title}: {format_ratio(map(figure, ours), map(figure, theirs))}")


def report(rounds: Rounds) -> None:
    print(f"SSH certificates with {OPTIONS.verdicts} behind them, the medians of {OPTIONS.rounds} rounds:")
    for (title, rate), ours in sorted(rounds.items(), key=lambda item: item[0][1]):
        theirs = rounds["step-ca", rate]
        if rate:
            p50, p99 = (statistics.median(one.wait_ms(share) for one in ours) for share in (0.5, 0.99))
            print(f"{title}, at {rate} a second: p50 {p50:.1f} ms, p99 {p99:.1f} ms")
            print_ratio("p99 over step-ca's", ours, theirs, lambda one: one.wait_ms(0.99))
            continue
        middle = sorted(ours, key=lambda one: one.rate)[len(ours) // 2]
        print(f"{title}: {middle.rate:.0f} a second, at most {max(max(one.peak_mb.values()) for one in ours)} MB")
        print(f"  processor us a certificate: {middle.costs()}")
        if ours is not theirs:
            print(f"  {middle.brief:.0%} brief, {middle.syncs:.0f} commits a second")
        print_ratio("rate over step-ca's", ours, theirs, lambda one: one.rate)
        print_ratio("rate over that beside it", ours, rounds.get((title.replace("2 of 3", "beside"), 0), ours), lambda one: one.rate)
        print_ratio("the busiest node's processor time over step-ca's", ours, theirs, Figures.busiest_us)


def compare_step_ca() -> None:
    rounds: Rounds = collections.defaultdict(list)
    with contextlib.ExitStack() as stack:
        builds = {"2 of 3": PROGRAMS} | ({"beside": OPTIONS.beside} if OPTIONS.beside else {})
        quorums = {title: stack.enter_context(PruningQuorum(programs)) for title, programs in builds.items()}
        for quorum in quorums.values():
            quorum.fill()
        peer = stack.enter_context(StepCa())
        stack.enter_context(peer.running())
        best, connections = peer.find_best()
        print(f"step-ca does best with {connections} connections: {best:.0f} a second", flush=True)
        for rates in ([0], [round(0.1 * best), round(0.5 * best)]):
            order = ["step-ca", *quorums] if rates == [0] else ["step-ca", "2 of 3"]
            for number in range(1, OPTIONS.rounds + 1):
                print(f"round {number} of the {'rates' if rates == [0] else 'latencies'}", flush=True)
                for title in order:
                    if title in quorums:
                        quorums[title].run_round(title, rates, rounds)
                        continue
                    for rate in rates:
                        rounds[title, rate].append(peer.measure(STEP_CA_CONNECTIONS[0] if rate else connections, rate))
                order.reverse()
        report(rounds)
        for title, quorum in quorums.items():
            print(f"{title}: alpha pruned {min(quorum.pruned_a_second):.0f} to {max(quorum.pruned_a_second):.0f} verdicts a second")


for tool, name, compare in (("cargo", "frost-ed25519", compare_frost), ("go", "step-ca", compare_step_ca)):
    if not shutil.which(tool):
        print(f"{name} is left out: there is no {tool} in PATH")
    elif compare is not compare_frost or not OPTIONS.no_frost:
        compare()
