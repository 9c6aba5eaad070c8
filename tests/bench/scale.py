"""`script/bench scale`. With a hundredth and a tenth of the size too, so that growth shows.

In each quorum two nodes hold the verdicts of the same requests, and only those two sign. The quorums take turns for three rounds, and
the rate is the median. Memory is the most that a process had resident. One pull is killed halfway, and must go on.

A node's start grows with the packs of serials that it has not pruned, and not with its ledger. A first pull is limited by the node's
processor if its database is in the system's cache. Without packed answers, as for texts in the archive, it takes up to twice
as long.
"""

import contextlib
import pathlib
import signal
import statistics
import subprocess
import sys
import tempfile
import time

from loaded_quorum import BYTES_A_VERDICT, LoadedQuorum, need_room, peak_mb
from options import folder, parser_of

parser = parser_of("scale", 10_000_000)
parser.set_defaults(seconds=5)
parser.add_argument("--beside", type=folder)
OPTIONS = parser.parse_args()
FILLED = ("alpha", "bravo")  # enough to sign; a third would take half as much room again
BYTES_A_COPIED_RECORD = 1000
ROUNDS = 3
MOST_BESIDE = 1_000_000  # an earlier release takes an hour for ten times as many


def cost(quorum: LoadedQuorum, line: str, title: str = "", times: int = 1) -> float:
    """Returns the median of the seconds. One that fails is shown with its reason, so that the other figures of a long run are not lost."""
    seconds, kib, failure = [], 0, ""
    for _ in range(times):
        done = quorum.run(f"/usr/bin/time -o cost -f '%e %M' {line}", None, timeout_s=None)
        spent, memory = (quorum.folder / "cost").read_text().splitlines()[-1].split()
        seconds, kib = [*seconds, float(spent)], max(kib, int(memory))
        failure += f"; FAILED with {done.returncode}: {(done.stderr + done.stdout)[:500]}" if done.returncode else ""
    print(f"  {title or line}: {statistics.median(seconds)} s, {kib // 1024} MB, {len(done.stdout.splitlines())} lines{failure}")
    sys.stdout.flush()
    return statistics.median(seconds)


def compare(quorum: LoadedQuorum, words: str, times: int = 1, others: str = "") -> None:
    """With the client of --beside, in a home of its own."""
    seconds = cost(quorum, f"quorate {words}", times=times)
    if (quorum.folder / "beside").exists():
        other = cost(quorum, f"{OPTIONS.beside}/quorate {others or words} --home beside", "  beside it")
        print(f"    that is {seconds / other:.2f} of the other's time", flush=True)


def start_alpha(quorum: LoadedQuorum, programs: pathlib.Path | None = None) -> float:
    began = time.monotonic()
    quorum.start("alpha", programs=programs)
    seconds = time.monotonic() - began
    print(f"  {'beside it' if programs else 'the start of a node'}: {seconds:.2f} s, {peak_mb(quorum.running['alpha'].pid)} MB", flush=True)
    return seconds


def compare_starts(quorum: LoadedQuorum) -> None:
    """In turn on the same directory, each after `kill -9`."""
    ratios = []
    for _ in range(ROUNDS):
        seconds = []
        for programs in (None, OPTIONS.beside):
            seconds.append(start_alpha(quorum, programs))
            quorum.kill("alpha")
        ratios.append(seconds[0] / seconds[1])
    print(f"    that is {statistics.median(ratios):.2f} of the other's time", flush=True)


def compare_rates(quorums: dict[int, LoadedQuorum]) -> None:
    oldest = {size: quorum.oldest_answer("alpha") for size, quorum in quorums.items()}
    rounds = [{size: quorum.measure("ssh-users", OPTIONS.seconds, names=FILLED) for size, quorum in quorums.items()} for _ in range(ROUNDS)]
    rates = {size: statistics.median(one[size].rate for one in rounds) for size in quorums}
    for size, quorum in quorums.items():
        each = ", ".join(f"{one[size].rate:.0f}" for one in rounds)
        memory = max(max(one[size].peak_mb.values()) for one in rounds)
        print(f"{size} verdicts: {rates[size]:.0f} certificates a second ({each}), {rates[size] / rates[min(quorums)]:.2f} of the first; "
              f"a node has at most {memory} MB, and pruned {quorum.oldest_answer('alpha') - oldest[size]}", flush=True)


def kill_a_pull(quorum: LoadedQuorum) -> None:
    """That of bravo, when it has half of what alpha's copy has."""
    half = (quorum.home / "audit/alpha.leaves").stat().st_size // 2
    copy = quorum.home / "audit/bravo.leaves"
    with subprocess.Popen([quorum.programs / "quorate", "audit", "pull", "--nodes", "bravo"], env=quorum.environment,
                          stdout=subprocess.DEVNULL) as pull:
        while pull.poll() is None and not (copy.exists() and copy.stat().st_size >= half):
            time.sleep(0.01)
        pull.kill()
    assert pull.returncode == -signal.SIGKILL, "the pull ended before it could be killed"


def shut_out(quorum: LoadedQuorum) -> None:
    """Revokes `requester`, who goes on asking meanwhile."""
    began = time.monotonic()
    with subprocess.Popen([quorum.programs / "quorate", "revoke", "--yes", "requester", "--key", quorum.home / "admin"],
                          env=quorum.environment, stdout=subprocess.DEVNULL) as revoking:
        while "revoked" not in quorum.run("quorate ssh-cert --root ssh-users -I me -n alice -V +1h key.pub", None).stderr:
            assert revoking.poll() is None, "revoke has ended, and she is not refused"
        print(f"  from the start of `revoke PERSON` to her first refusal: {time.monotonic() - began:.2f} s", flush=True)
        revoking.kill()


def audit(size: int, quorum: LoadedQuorum) -> None:
    print(f"{size} verdicts at each of two nodes, whose database has {(quorum.node('alpha') / 'node.db').stat().st_size / 1e9:.2f} GB:")
    if OPTIONS.beside:
        compare_starts(quorum)
    start_alpha(quorum)
    quorum.start("bravo", "charlie")
    quorum.run("ssh-keygen -q -t ed25519 -N '' -f key && quorate ssh-cert --root ssh-users -I me -n deploy -V +1h key.pub")
    if OPTIONS.beside and size <= MOST_BESIDE:
        quorum.run(f"cp -a {quorum.home} beside")
    compare(quorum, "audit pull --nodes alpha")
    kill_a_pull(quorum)
    cost(quorum, "quorate audit pull --nodes bravo", "the rest of a pull that was killed halfway")
    compare(quorum, "audit pull")
    compare(quorum, "audit verify")
    cost(quorum, "quorate certs")
    for words in ("audit trace key-cert.pub", "certs --who load-7", "certs --name deploy", "audit show --who load-7 --since 1h"):
        compare(quorum, words, times=5)
    compare(quorum, "revoke --yes load-7", others="revoke --yes load-8")
    print(f"    the list then has {len(quorum.run('quorate revoke --list').stdout.splitlines())} lines")
    shut_out(quorum)
    print(f"  the node that was pulled had at most {peak_mb(quorum.running['alpha'].pid)} MB")


def crowded(people: int, clients: int) -> None:
    print(f"{people} people and {clients} clients, without verdicts:")
    with LoadedQuorum(OPTIONS.programs) as quorum:
        quorum.make(3)
        quorum.admit(people, clients)
        start_alpha(quorum)
        quorum.start("bravo", "charlie")
        quorum.run("echo >file")
        for line in ("quorate-node policy check q/nodes/alpha", "quorate status", "quorate sign --root files file"):
            cost(quorum, line)


def main() -> None:
    sizes = [OPTIONS.verdicts // 100, OPTIONS.verdicts // 10, OPTIONS.verdicts]
    room = len(FILLED) * OPTIONS.verdicts * (BYTES_A_VERDICT + BYTES_A_COPIED_RECORD)
    print(f"This takes up to {room / 1e9:.0f} GB in {tempfile.gettempdir()}.", flush=True)
    need_room(pathlib.Path(tempfile.gettempdir()), room)
    with contextlib.ExitStack() as everything:
        stacks = {size: everything.enter_context(contextlib.ExitStack()) for size in sizes}
        quorums = {size: stacks[size].enter_context(LoadedQuorum(OPTIONS.programs)) for size in sizes}
        for size, quorum in quorums.items():
            began = time.monotonic()
            quorum.prepare(2, 3, size, FILLED)
            print(f"{size} verdicts were written in {time.monotonic() - began:.0f} s", flush=True)
        if OPTIONS.seconds:
            compare_rates(quorums)
        for size, quorum in quorums.items():
            with stacks[size]:  # its room is free for the next one's copies
                audit(size, quorum)
    if OPTIONS.seconds:
        crowded(OPTIONS.verdicts // 200, max(OPTIONS.verdicts // 1000, 2))


main()
