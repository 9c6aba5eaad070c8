"""40 people and 20 servers are admitted, and five are dismissed, while two others get one certificate after another. No node restarts,
and no request fails.

    crowd_test.py BIN [STEP...]
"""

import concurrent.futures
import contextlib
import sys
import threading

from company import ALICE, Company
from steps import Steps, expect, same
from terminal import PATIENCE_S

PEOPLE = [f"person-{number}" for number in range(40)]
SERVERS = [f"server-{number}" for number in range(20)]
LEAVERS = PEOPLE[::10] + SERVERS[:1]
CARDS_AT_ONCE = 4
REGULARS = (ALICE, "bob@laptop")

steps = Steps()
step = steps.step


def place_of(name):
    """The machines of people are of no interest here, so they share one."""
    return f"{name}@office"


def for_each(function, names):
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        return list(pool.map(function, names))


def ask(c, name, exit=0):
    return c.run(place_of(name), "quorate ssh-cert" + (f" --host -n {name}.corp.example host.pub" if name in SERVERS else ""), exit)


@contextlib.contextmanager
def signing_goes_on(c):
    """Yields a function that returns once another certificate has been signed. Each of the regulars asks only two nodes, so that no
    spare node hides a failure."""
    is_over, signed, failures = threading.Event(), threading.Semaphore(0), []
    counts = dict.fromkeys(REGULARS, 0)

    def keep_asking(place):
        while not is_over.is_set():
            nodes = ",".join(node for node in c.members if node != c.members[counts[place] % 3])
            try:
                c.run(place, f"quorate ssh-cert --nodes {nodes}")
            except Exception as failure:
                failures.append(str(failure))
            counts[place] += 1
            signed.release()

    def await_one():
        while signed.acquire(blocking=False):
            pass
        assert signed.acquire(timeout=PATIENCE_S), "signing has stopped"

    threads = [threading.Thread(target=keep_asking, args=(place,)) for place in REGULARS]
    for thread in threads:
        thread.start()
    try:
        yield await_one
    finally:
        is_over.set()
        for thread in threads:
            thread.join()
    print(f"  {sum(counts.values())} requests meanwhile, of which {len(failures)} failed")
    assert not failures, "\n".join(failures[:5])
    same(dict(c.starts), dict.fromkeys(c.members, 1))


@step()
def set_up(c):
    c.set_up_with_local_files()


@step(set_up)
def sixty_make_their_cards(c):
    c.path("office")
    for_each(lambda name: c.join(place_of(name), name, "--server" if name in SERVERS else ""), PEOPLE + SERVERS)
    for name in SERVERS:
        c.run(place_of(name), "ssh-keygen -q -t ed25519 -N '' -f host")


@step(sixty_make_their_cards)
def they_are_admitted_while_signing_goes_on(c):
    with signing_goes_on(c) as await_one:
        for group, names in (("engineers", PEOPLE), ("servers", SERVERS)):
            for first in range(0, len(names), CARDS_AT_ONCE):
                c.admit("".join(f"{name}.card " for name in names[first:first + CARDS_AT_ONCE]) + f"--group {group}")
                await_one()
    same(c.json(ALICE, "quorate status")["differences"], [])


@step(they_are_admitted_while_signing_goes_on)
def each_gets_a_certificate_in_their_own_name(c):
    for_each(lambda name: ask(c, name), PEOPLE + SERVERS)
    for name in PEOPLE + SERVERS:
        file, principal = ("host-cert.pub", f"{name}.corp.example") if name in SERVERS else (".ssh/id_ed25519-cert.pub", name)
        shown = c.run(place_of(name), f"ssh-keygen -L -f {file}").stdout
        same(shown.split("Principals:")[1].split("Critical")[0].split(), [principal])
    listed = {one["who"] for one in c.json(ALICE, "quorate certs")["certificates"]}
    same(listed, {"alice", "bob", *PEOPLE, *SERVERS})


@step(they_are_admitted_while_signing_goes_on)
def five_are_dismissed_while_signing_goes_on(c):
    with signing_goes_on(c) as await_one:
        for name in LEAVERS:
            for node in c.members:
                expect(f"In force at {node}.", c.run(node, f"quorate-node dismiss /var/lib/quorate/{node} {name}").stdout)
            await_one()
    for name in LEAVERS:
        refused = ask(c, name, None)
        assert refused.returncode != 0, refused
        expect("know this computer", refused.stderr)
    ask(c, PEOPLE[1])
    ask(c, SERVERS[1])
    for node in c.members:
        known = {one["name"] for one in c.json(node, f"quorate-node people /var/lib/quorate/{node}")["people"]}
        same(known, {"alice", "bob", "timer", f"ops-{node}", *PEOPLE, *SERVERS} - set(LEAVERS))


if __name__ == "__main__":
    sys.exit(0 if steps.play(Company(sys.argv[1], has_tls=False), sys.argv[2:]) else 1)
