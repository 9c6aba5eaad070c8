"""`script/bench replicas`.

Three copies of one quorum take turns. Ratios are taken within each round, and the figures are medians. A node on PostgreSQL has one
replica and its own server, with default settings, on loopback, without TLS or a standby. RSA partials are counted and not combined.
"""

import concurrent.futures
import contextlib
import os
import statistics
import sys

from loaded_quorum import PEOPLE, Figures, measure_load
from options import parser_of
from replicated_quorum import REPLICAS, ReplicatedQuorum
from stock_servers import Postgres

parser = parser_of("replicas", 100_000)
parser.add_argument("--rounds", type=int, default=3)
parser.set_defaults(seconds=5)
OPTIONS = parser.parse_args()
SIGNERS = ("alpha", "bravo")  # with a third, the client would avoid the slowest
MOVED = {"SQLite": (), "one node on PostgreSQL": SIGNERS[:1], "both nodes on PostgreSQL": SIGNERS}
CORES = sorted(os.sched_getaffinity(0))
RSA = "rsa-2048"


def new_server(stack: contextlib.ExitStack) -> Postgres:
    """With PostgreSQL's own defaults."""
    return stack.enter_context(Postgres()).make(settings="")


def report(title: str, rates: list[float], base: list[float], goal: str = "") -> float:
    """A ratio is taken within each round, since the machine's speed changes between them."""
    ratio = statistics.median(rate / other for rate, other in zip(rates, base))
    each = ", ".join(f"{rate:.0f}" for rate in rates)
    print(f"  {title}: {statistics.median(rates):.0f} a second ({each})" + ("" if rates is base else f", {ratio:.2f} of the first{goal}"),
          flush=True)
    return ratio


def compare_databases(stack: contextlib.ExitStack) -> float:
    """The quorums are copies of one, so they have the same to prune. They never run at the same time."""
    quorums = {title: stack.enter_context(ReplicatedQuorum(OPTIONS.programs)) for title in MOVED}
    first, *others = quorums.values()
    first.prepare(2, 3, OPTIONS.verdicts, SIGNERS)
    for quorum in others:
        quorum.run(f"cp -a {first.folder}/q . && sed -i 's|{first.folder}|{quorum.folder}|' q/nodes/*/softhsm2.conf")
    for title, quorum in quorums.items():
        for name in MOVED[title]:
            server = new_server(stack)
            quorum.move(name, server)
            server.sql("VACUUM ANALYZE; CHECKPOINT", name)  # else the server does that during another quorum's turn
    rounds = [{title: quorum.measure("ssh-users", OPTIONS.seconds, names=SIGNERS) for title, quorum in quorums.items()}
              for _ in range(OPTIONS.rounds)]
    rates = {title: [one[title].rate for one in rounds] for title in MOVED}
    print(f"SSH certificates by two nodes that hold {OPTIONS.verdicts} verdicts each:")
    ratios = []
    for title, moved in MOVED.items():
        ratios.append(report(title, rates[title], rates["SQLite"], "; the goal is 0.7" if len(moved) == 1 else ""))
        costs = ", ".join(f"{name} {us:.0f}" for name, us in rounds[-1][title].cost_us.items())
        print(f"    processor us a signature, without PostgreSQL's: {costs}")
    return ratios[1]


def count_partials(quorum: ReplicatedQuorum, replicas: tuple[str, ...]) -> float:
    """Each has a core, and a load of its own. The server and the loads run wherever there is room."""
    def load(replica: str) -> Figures:
        words = [quorum.programs / "quorate-load", quorum.home_at(replica), RSA, 0, "--people", PEOPLE, "--nodes", "alpha",
                 "--answers", "partials"]
        return measure_load(words, {replica: quorum.running[replica].pid}, OPTIONS.seconds)
    for replica, core in zip(replicas, CORES):
        quorum.start(replica, within=("taskset", "--cpu-list", str(core)))
    quorum.await_word("ready", *replicas)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        rate = sum(figures.rate for figures in pool.map(load, replicas))
    quorum.stop(*replicas)
    return rate


def compare_replicas(stack: contextlib.ExitStack) -> float:
    server = new_server(stack)
    quorum = stack.enter_context(ReplicatedQuorum(OPTIONS.programs))
    quorum.prepare(2, 3)
    quorum.allow_servers(RSA)
    quorum.start(*quorum.names())
    quorum.create_ca(RSA, RSA)
    quorum.stop(*quorum.names())
    quorum.edit("node.toml", lambda text: "threads = 1\n" + text)
    quorum.move("alpha", server)
    quorum.add_replica()
    rounds = [(count_partials(quorum, REPLICAS[:1]), count_partials(quorum, REPLICAS)) for _ in range(OPTIONS.rounds)]
    one, two = map(list, zip(*rounds))
    print(f"partial signatures of one node, {RSA}, with each replica on a core of its own:")
    report("one replica", one, one)
    return report("two replicas", two, one, "; the goal is 1.7")


if len(CORES) < 2:
    sys.exit("this needs two cores")
with contextlib.ExitStack() as everything:
    of_sqlite = compare_databases(everything)
with contextlib.ExitStack() as everything:
    of_one = compare_replicas(everything)
print(f"replicas: {of_sqlite:.2f} of SQLite's rate with one node on PostgreSQL; two replicas make {of_one:.2f} times the partials of one")
