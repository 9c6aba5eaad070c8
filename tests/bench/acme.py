"""acme.py PROGRAMS SECONDS: `script/bench acme`.

An order is for one new name, and includes its authorization, http-01, finalizing and the download. The rate is for 32 orders at once,
and the time for one order on an idle server. Each figure is the median of three rounds, in which the servers take turns.

All processes run in a network namespace with loopback alone, where nsd answers for the names. One program plays 64 subscribers, each
with an address, an account and an open connection. It serves the proofs and verifies each certificate. It polls after 2 ms and then
less often, because Retry-After counts whole seconds. Processor time is that of all the server's processes, and includes registering
the accounts. The zone has no aliases and no DNSSEC, so the probers need no context of libunbound.

step-ca has its usual database and log, and validates once. Pebble stores nothing on disk, and its deliberate pauses and refusals are
off. It deadlocks under 32 orders at once, so its rate is not comparable. To stay within the nodes' default limits, each measurement
starts them anew, and ends before 6,000 orders.
"""

import collections
import functools
import json
import os
import pathlib
import resource
import shutil
import statistics
import sys
from collections.abc import Callable

import acme_store
import go_programs
import namespace
from acme_site import URL, AcmeQuorum
from loaded_quorum import processor_s

ROUNDS = 3
AT_ONCE = 32
SUBSCRIBERS = 64  # as in acme_load.go
# A node gives one front end 6,000 stamps and looks a minute, and is started anew for each two loads.
MOST_ORDERS = 2900
STORED = 100_000
DNS = "127.0.0.53"
HOST, PORT = "acme.corp.example", 8443
KEYS = {"ed25519": "ed25519", "rsa-2048": "rsa:2048"}  # our names, and OpenSSL's
NO_LIMIT = '"1000000/1s"'

Figures = dict[str, float]


def start_dns(q: AcmeQuorum) -> None:
    hosts = "".join(f"*.h{number} A 127.0.1.{number}\n" for number in range(1, SUBSCRIBERS + 1))
    q.write("zone", f"$ORIGIN corp.example.\n$TTL 60\n@ SOA ns ns 1 60 60 60 60\n@ NS ns\nns A {DNS}\n{hosts}")
    q.write("nsd.conf", f"""server:
        ip-address: {DNS}
        username: ""
        zonesdir: "{q.folder}"
        xfrdir: "{q.folder}"
        database: ""
        pidfile: ""
        xfrdfile: ""
        zonelistfile: "zones"
        rrl-ratelimit: 0
    remote-control:
        control-enable: no
    zone:
        name: corp.example
        zonefile: zone
""")
    q.spawn("nsd", "nsd", "-d", "-c", "nsd.conf")
    q.wait_until("nsd", lambda: "nsd started" in q.log("nsd"))
    # step-ca asks the system's resolver. These mounts exist in the namespace alone.
    q.write("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n")
    q.write("resolv.conf", f"nameserver {DNS}\n")
    q.run("umount /etc/nsswitch.conf && mount --bind nsswitch.conf /etc/nsswitch.conf && mount --bind resolv.conf /etc/resolv.conf")


def load(q: AcmeQuorum, directory: str, roots: str, at_once: int, seconds: float) -> dict[str, float]:
    return json.loads(q.run(f"{LOAD} {directory} {roots} {at_once} {seconds} {MOST_ORDERS}").stdout)


def measure(q: AcmeQuorum, directory: str, roots: str, parts: dict[str, list[str]], at_once: int = AT_ONCE) -> Figures:
    """`parts` has the processes whose processor time is added up under each name."""
    def spent() -> Figures:
        ended = resource.getrusage(resource.RUSAGE_CHILDREN)
        return ({part: sum(processor_s(q.running[name].pid) for name in names) for part, names in parts.items()}
                | {"load": ended.ru_utime + ended.ru_stime})
    alone = load(q, directory, roots, 1, SECONDS / 4)
    before = spent()
    busy = load(q, directory, roots, at_once, SECONDS)
    return ({"rate": busy["orders"] / busy["seconds"], "ms": alone["median_ms"]}
            | {part: 1000 * (after - before[part]) / busy["orders"] for part, after in spent().items()})


def prepare_quorum(q: AcmeQuorum) -> None:
    """For each algorithm a root and a front end's folder, which are named after it. Leaves the nodes stopped."""
    q.make(3)
    for root in KEYS:
        made = json.loads(q.run(f"quorate-acme init {root} --url {URL} --listen 127.0.0.1:{PORT} --roster q/client/roster.toml"
                                f" --root {root} --name front-{root} --profile acme-{root} --json").stdout)
        q.edit("node.toml", lambda text: f"{text}\n{made['node_client']}")
        q.add_policy(f"{made['policy_front']}\n{made['policy_acme']}limits = {{ per_profile = {NO_LIMIT} }}")
        with open(q.folder / root / "acme.toml", "a") as settings:
            settings.write(f"\n[limits]\naccounts = {NO_LIMIT}\norders = {NO_LIMIT}\ncertificates = {NO_LIMIT}\n")
    for name in q.names():
        q.edit("node.toml", lambda text: f'{text}\n[validation]\nresolvers = ["{DNS}"]\nreach = ["127.0.1.0/24"]\n'
               f'prober = "{q.folder}/{name}.sock"\n', [name])
    q.start(*q.names())
    for root in KEYS:
        q.create_root(root, root)
    start_front_end(q, "ed25519")
    load(q, f"{URL}/directory", "ed25519.pem", 1, 0.1)
    q.kill("front", *q.names())
    shutil.copytree(q.folder / "ed25519", q.folder / "full")
    acme_store.fill(q.folder / "full/acme.db", STORED)
    os.sync()


def start_front_end(q: AcmeQuorum, folder: str) -> None:
    q.write("front.log", "")
    q.spawn("front", "quorate-acme", "run", folder)
    q.wait_until("front", lambda: "the directory is" in q.log("front"))


def quorate(q: AcmeQuorum, root: str, is_full: bool = False) -> Figures:
    q.run(f"rm -f {root}/acme.db*")
    q.start(*q.names())
    start_front_end(q, "full" if is_full else root)
    parts = {"front end": ["front"], "nodes": q.names(), "probers": [f"{name}-prober" for name in q.names()]}
    figures = measure(q, f"{URL}/directory", f"{root}.pem", parts)
    q.kill("front", *q.names())
    return figures


def start_peer(q: AcmeQuorum, name: str, *command: object, **environment: str) -> None:
    q.spawn(name, *command, environment=environment)
    q.wait_until(name, lambda: namespace.is_listening(("127.0.0.1", PORT)))


def step_ca(q: AcmeQuorum, algorithm: str) -> Figures:
    """With its usual database and log, and its key in a file."""
    q.run(f"""set -e; rm -rf step; mkdir step; cd step; new='openssl req -x509 -newkey {KEYS[algorithm]} -nodes'
        $new -subj /CN=root -keyout root.key -out root.pem
        $new -subj /CN=issuing -keyout ca.key -out ca.pem -CA root.pem -CAkey root.key""")
    folder = q.folder / "step"
    settings = q.write("step/ca.json", json.dumps({
        "root": f"{folder}/root.pem", "crt": f"{folder}/ca.pem", "key": f"{folder}/ca.key", "address": f"127.0.0.1:{PORT}",
        "dnsNames": [HOST], "logger": {"format": "text"}, "db": {"type": "badgerv2", "dataSource": f"{folder}/db"},
        "authority": {"provisioners": [{"type": "ACME", "name": "acme"}]}}))
    start_peer(q, "step-ca", STEP_CA, settings, STEPPATH=str(folder))
    figures = measure(q, f"{URL}/acme/acme/directory", "step/root.pem", {"server": ["step-ca"]})
    q.kill("step-ca")
    return figures


def pebble(q: AcmeQuorum) -> Figures:
    """Without the pauses and refused nonces by which it tests clients. It makes a new RSA-2048 root at each start."""
    q.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble"
          f" -addext subjectAltName=DNS:{HOST} -keyout pebble.key -out pebble.pem")
    settings = q.write("pebble.json", json.dumps({"pebble": {
        "listenAddress": f"127.0.0.1:{PORT}", "managementListenAddress": f"127.0.0.1:{PORT + 1}", "certificate": "pebble.pem",
        "privateKey": "pebble.key", "httpPort": 80, "tlsPort": 443}}))
    start_peer(q, "pebble", "pebble", "-config", settings, PEBBLE_VA_NOSLEEP="1", PEBBLE_WFE_NONCEREJECT="0", PEBBLE_AUTHZREUSE="0")
    q.wait_until("pebble", lambda: namespace.is_listening(("127.0.0.1", PORT + 1)))
    q.run(f"cp pebble.pem both.pem && curl -fsS --cacert pebble.pem https://{HOST}:{PORT + 1}/roots/0 >>both.pem")
    figures = measure(q, f"{URL}/dir", "both.pem", {"server": ["pebble"]}, at_once=1)  # with 32, version 2.4.0 deadlocks
    q.kill("pebble")
    return figures


def medians(servers: dict[str, Callable[[], Figures]]) -> dict[str, Figures]:
    """The servers take turns, so that a machine that slows down does so for all."""
    runs = collections.defaultdict(list)
    for number in range(1, ROUNDS + 1):
        for name, run in servers.items():
            runs[name].append(run())
        print(f"round {number} of {ROUNDS}, orders a second:", *(f"{done[-1]['rate']:.0f}" for done in runs.values()), flush=True)
    return {name: {key: statistics.median(one[key] for one in done) for key in done[0]} for name, done in runs.items()}


def compare(q: AcmeQuorum) -> None:
    full = f"Quorate, ed25519, {STORED:,} stored"
    found = medians({"Quorate, ed25519": functools.partial(quorate, q, "ed25519"),
                     full: functools.partial(quorate, q, "ed25519", is_full=True),
                     "step-ca, ed25519": functools.partial(step_ca, q, "ed25519"),
                     "Quorate, rsa-2048": functools.partial(quorate, q, "rsa-2048"),
                     "step-ca, rsa-2048": functools.partial(step_ca, q, "rsa-2048"),
                     "Pebble, rsa-2048, one at a time": functools.partial(pebble, q)})
    for name, figures in found.items():
        costs = ", ".join(f"{part} {ms:.1f}" for part, ms in figures.items() if part not in ("rate", "ms"))
        print(f"{name:33}{figures['rate']:5.0f} orders a second, one alone in {figures['ms']:5.1f} ms; processor ms each: {costs}")
    for one, other in (*((f"Quorate, {root}", f"step-ca, {root}") for root in KEYS), (full, "Quorate, ed25519")):
        rate, ms = (found[one][key] / found[other][key] for key in ("rate", "ms"))
        print(f"{one} against {other}: {rate:.2f} times the rate, {ms:.2f} times the time")


if __name__ == "__main__":
    SECONDS = float(sys.argv[2])
    if not shutil.which("go"):
        sys.exit("script/bench acme needs go in PATH")
    STEP_CA, LOAD = go_programs.step_ca(), go_programs.build("acme_load")  # while there is a network
    namespace.enter()
    with AcmeQuorum(pathlib.Path(sys.argv[1])) as quorum:
        try:
            start_dns(quorum)
            prepare_quorum(quorum)
            compare(quorum)
        finally:
            if dns := quorum.running.pop("nsd", None):  # SIGKILL would leave its children behind
                dns.terminate()
                dns.wait()
