"""`script/bench peers`. The peers are built once, in build/peers.

FROST's figures are medians of seven runs. A partial signature includes decoding all commitments, and checking their order and the share.
A node checks its share only once for each batch: `partial_share_open` is the time without that.

loaded_quorum.py says how the quorum is loaded. step-ca has one Ed25519 key in a file, its usual log, and its usual database, which it
syncs. Its own package fills that with certificates and spent tokens. Its load signs a token for each request, and verifies nothing.
It is measured once it has compacted its database, with 32, 120 and 240 connections, and the best rate counts.

For latency, all are then offered 10 % and 50 % of that rate, in turn. A request is timed from when it was due, whether or not the
earlier ones have been answered. step-ca has 32 connections for that.
"""

import collections
import contextlib
import json
import os
import pathlib
import shutil
import socket
import statistics
import subprocess
import tempfile
import time

from go_programs import BUILT, SOURCES, build, step_ca, step_ca_database
from loaded_quorum import Figures, LoadedQuorum, measure_load, processor_s
from options import folder, parser_of

parser = parser_of("peers", 1_000_000)
parser.add_argument("--rounds", type=int, default=3)
parser.add_argument("--no-frost", action="store_true")
parser.add_argument("--beside", type=folder)
OPTIONS = parser.parse_args()
PROGRAMS = OPTIONS.programs
# The last is as many as quorate-load has under way. The best of them is what ours is compared with.
STEP_CA_CONNECTIONS = (32, 120, 240)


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

    def measure(self, connections: int, rate: int = 0) -> Figures:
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
                words = [self.load, f"https://{address}", self.folder / "root.pem", connections, rate]
                return measure_load(words, {"step-ca": ca.pid}, OPTIONS.seconds)
            finally:
                ca.terminate()  # it closes its database, which the next round goes on with


def median_round(rounds: list[Figures]) -> Figures:
    return sorted(rounds, key=lambda one: one.rate)[len(rounds) // 2]


def report_rates(theirs: dict[str, list[Figures]], ours: dict[str, list[Figures]]) -> float:
    """Returns step-ca's best."""
    best = max(median_round(rounds).rate for rounds in theirs.values())
    print(f"SSH certificates with {OPTIONS.verdicts} behind them, the median of {OPTIONS.rounds} rounds:")
    for title, rounds in (theirs | ours).items():
        most = median_round(rounds)
        print(f"{title}: {most.rate:.0f} a second, {most.rate / best:.2f} times step-ca's best")
        print(f"  processor us a certificate: {most.costs()}; {max(most.peak_mb.values())} MB")
        if title in ours:
            print(f"  the busiest node {most.busiest_us():.0f} us; {most.brief:.0%} brief, {most.syncs:.0f} commits a second", flush=True)
    return best


def compare_latency(peer: StepCa, rows: dict[str, tuple[LoadedQuorum, str]], rate: int) -> None:
    found = collections.defaultdict(list)
    for _ in range(OPTIONS.rounds):
        found["step-ca"].append(peer.measure(STEP_CA_CONNECTIONS[0], rate))
        for title, (quorum, answers) in rows.items():
            found[title].append(quorum.measure("ssh-users", OPTIONS.seconds, rate, answers=answers))
    print(f"Latency at {rate} a second, the median of {OPTIONS.rounds} rounds:")
    theirs = statistics.median(one.wait_ms(0.99) for one in found["step-ca"])
    for title, rounds in found.items():
        p50, p99 = (statistics.median(one.wait_ms(share) for one in rounds) for share in (0.5, 0.99))
        each = ", ".join(f"{one.wait_ms(0.99):.1f}" for one in rounds)
        print(f"{title}: p50 {p50:.1f} ms, p99 {p99:.1f} ms ({each}), {p99 / theirs:.2f} times step-ca's", flush=True)


def compare_step_ca() -> None:
    theirs, peaks = (collections.defaultdict(list) for _ in range(2))
    with contextlib.ExitStack() as stack:
        peer = stack.enter_context(StepCa())

        def full_quorum(programs: pathlib.Path) -> LoadedQuorum:
            quorum = stack.enter_context(LoadedQuorum(programs))
            quorum.prepare(2, 3, OPTIONS.verdicts)
            return quorum

        ours = full_quorum(PROGRAMS)
        rows = {f"2 of 3, {answers} answers": (ours, answers) for answers in ("brief", "full")}
        if OPTIONS.beside:
            rows[f"2 of 3, full answers, {OPTIONS.beside}"] = (full_quorum(OPTIONS.beside), "full")
        oldest = ours.oldest_answer("alpha")
        for number in range(1, OPTIONS.rounds + 1):
            for connections in STEP_CA_CONNECTIONS:
                theirs[title := f"step-ca, {connections} connections"].append(most := peer.measure(connections))
                print(f"round {number}, {title}: {most.rate:.0f} a second", flush=True)
            for title, (quorum, answers) in rows.items():
                peaks[title].append(most := quorum.measure("ssh-users", OPTIONS.seconds, answers=answers))
                print(f"round {number}, {title}: {most.rate:.0f} a second", flush=True)
        best = report_rates(theirs, peaks)
        for share in (0.1, 0.5):
            compare_latency(peer, rows, round(share * best))
        print(f"alpha pruned {ours.oldest_answer('alpha') - oldest} verdicts meanwhile")


for tool, name, compare in (("cargo", "frost-ed25519", compare_frost), ("go", "step-ca", compare_step_ca)):
    if not shutil.which(tool):
        print(f"{name} is left out: there is no {tool} in PATH")
    elif compare is not compare_frost or not OPTIONS.no_frost:
        compare()
