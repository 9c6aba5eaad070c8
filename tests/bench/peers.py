"""peers.py PROGRAMS SECONDS: `script/bench peers`. The peers are built once, in build/peers."""

import collections
import json
import os
import pathlib
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time

from go_programs import BUILT, SOURCES, build, step_ca
from loaded_quorum import LoadedQuorum

PROGRAMS = pathlib.Path(sys.argv[1]).resolve()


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


def step_ca_rate() -> float:
    """With its usual database and log, and an Ed25519 key in a file."""
    with tempfile.TemporaryDirectory() as folder, open(f"{folder}/log", "w") as log:
        subprocess.run("""set -e; new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
            $new -subj /CN=root -keyout root.key -out root.pem
            $new -subj /CN=issuing -keyout ca.key -out ca.pem -CA root.pem -CAkey root.key
            openssl genpkey -algorithm ed25519 -out ssh.key""", shell=True, check=True, cwd=folder, stderr=log)
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        key = {"kty": "OKP", "crv": "Ed25519", "kid": "load", "x": output(BUILT / "step_load").strip()}
        pathlib.Path(folder, "ca.json").write_text(json.dumps({
            "root": "root.pem", "crt": "ca.pem", "key": "ca.key", "address": f"127.0.0.1:{port}", "dnsNames": ["127.0.0.1"],
            "ssh": {"userKey": "ssh.key"}, "logger": {"format": "text"}, "db": {"type": "badgerv2", "dataSource": "db"},
            "authority": {"provisioners": [{"type": "JWK", "name": "load", "key": key, "claims": {"enableSSHCA": True}}]}}))
        with subprocess.Popen([step_ca(), "ca.json"], cwd=folder, stdout=log, stderr=log,
                              env=os.environ | {"STEPPATH": folder}) as ca:
            try:
                while "Serving HTTPS" not in (said := pathlib.Path(log.name).read_text()):
                    assert ca.poll() is None, said
                    time.sleep(0.1)
                return float(output(BUILT / "step_load", f"https://127.0.0.1:{port}", f"{folder}/root.pem", sys.argv[2]))
            finally:
                ca.kill()


def our_rate() -> float:
    with LoadedQuorum(PROGRAMS) as quorum:
        quorum.prepare(2, 3)
        return float(quorum.measure("ssh-users", float(sys.argv[2])).rate)


def compare_step_ca() -> None:
    build("step_load")
    theirs, ours = map(statistics.median, zip(*[(step_ca_rate(), our_rate()) for _ in range(3)]))
    print(f"SSH certificates a second: 2 of 3 {ours:.0f}, step-ca {theirs:.0f}: {ours / theirs:.2f} times its rate")


for tool, peer, compare in (("cargo", "frost-ed25519", compare_frost), ("go", "step-ca", compare_step_ca)):
    if shutil.which(tool):
        compare()
    else:
        print(f"{peer} is left out: there is no {tool} in PATH")
