"""The front end and the probers of one release work beside the nodes of the other, whichever is upgraded first.

    side_by_side_test.py BIN COMMIT

../lifecycle/earlier_release.py says where the programs and the quorum of that commit come from.
"""

import pathlib
import sys

import namespace
from acme_site import Site, refusal
from earlier_release import unpack_release

PROGRAMS, COMMIT = sys.argv[1:]
NODES = ("quorate-node",)
FRONT_END_AND_PROBERS = ("quorate-acme", "quorate-prober")


def running_programs(q):
    return {pathlib.Path(f"/proc/{process.pid}/exe").resolve() for process in q.running.values()}


def upgrade(site, old, names):
    q = site.q
    expected = {(q.programs / program.name).resolve() if program.name in names else program for program in running_programs(q)}
    q.kill(*q.running)
    for name in names:
        (old / name).unlink()
    q.start(*q.names())
    site.start_front_end()
    assert running_programs(q) == expected, running_programs(q)


def goes_on(site, key, order, certificate):
    """With what was begun before the upgrade: the account of that key, an order that is ready, and a certificate."""
    client = site.stranger(key).register(onlyReturnExisting=True)
    site.verify(client.finalize(order).chain, order.names[0], site.root)
    for way in (site.host.http_01, site.host.tls_alpn_01, site.host.dns_01):
        kept = client.obtain(["web.corp.example"], way)
        site.verify(kept.chain, "web.corp.example", site.root)
    wrong = site.host.answering(lambda path, proof: b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nwrong")
    assert refusal(client.obtain, ["web.corp.example"], wrong).kind == "incorrectResponse"
    assert refusal(client.order, ["web.elsewhere.example"]).kind == "rejectedIdentifier"
    client.revoke(certificate)
    site.renew_lists()
    assert site.is_revoked(certificate.chain) and not site.is_revoked(kept.chain)


def play(site, steps):
    q = site.q
    old = unpack_release(q, COMMIT, "file")
    (old / "quorate").unlink()  # the administrator's client and the timer are today's
    q.environment["PATH"] = f"{old}:{q.environment['PATH']}"
    site.prepare()
    site.start()
    assert running_programs(q) == {(old / name).resolve() for name in NODES + FRONT_END_AND_PROBERS}
    key = site.client().key
    for names in steps:
        client = site.client(key)
        certificate = client.obtain(["before.corp.example"], site.host.http_01)
        order = client.order(["begun.corp.example"])
        client.prove(order, site.host.http_01)
        upgrade(site, old, names)
        goes_on(site, key, order, certificate)
    q.run("quorate audit pull && quorate audit verify")


namespace.enter()
for in_turn in ((NODES, FRONT_END_AND_PROBERS), (FRONT_END_AND_PROBERS, NODES)):
    with Site(PROGRAMS, "web") as mixed:  # a stored quorum has `tls` already, for other names
        play(mixed, in_turn)
