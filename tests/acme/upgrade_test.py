"""Clients and auditors of an earlier release go on beside its upgraded nodes, which issue and revoke by ACME.

    upgrade_test.py BIN COMMIT

../lifecycle/earlier_release.py says where the programs and the quorum of that commit come from.
"""

import sys

import namespace
from acme_site import URL, Site, refusal
from earlier_release import knows_acme, speaks_only_first_protocol, unpack_release

PROGRAMS, COMMIT = sys.argv[1:]


def issue_and_revoke(site):
    """Returns the certificate that is revoked."""
    client = site.client()
    many = [f"{'n' * 60}{number}.corp.example" for number in range(40)]  # more evidence than any ID token was
    client.obtain(many, site.host.dns_01)
    refusal(client.order, ["web.elsewhere.example"])
    certificate = client.obtain(["web.corp.example"], site.host.http_01)
    client.revoke(certificate)
    site.renew_lists()
    site.q.run(f"quorate revoke ACME:{client.key.thumb}")
    return certificate


def old_timer_enters_a_revocation(site, old):
    client = site.client()
    certificate = client.obtain(["late.corp.example"], site.host.http_01)
    client.revoke(certificate)
    assert not site.is_revoked(certificate.chain)
    site.q.run(f"{old} revoke --renew --home old --acme {URL} --gap 0s --to trust")
    assert site.is_revoked(certificate.chain)


def play(site, q):
    old = unpack_release(q, COMMIT, "pkcs11") / "quorate"
    q.run("cp -a q/client old")
    site.prepare()
    q.allow_servers("web")
    site.start()
    q.run(f"{old} audit pull --home old")
    revoked = issue_and_revoke(site)
    q.run("quorate trust draft >trust.toml && quorate trust propose trust.toml")

    for home in ("old", "q/client"):  # the second has pinned the new root
        for command in ("status", "root list", "trust update", "revoke --renew", "krl make", "audit pull", "audit verify", "audit show"):
            q.run(f"{old} {command} --home {home}")
        q.signs("files", q.json("root show files")["ssh"], f"--home {home}", old)
    q.run(f"ssh-keygen -q -t ed25519 -N '' -f login && {old} ssh-cert --home old --root ssh-users -I alice -n alice -V +1h login.pub")
    if not speaks_only_first_protocol(COMMIT):
        q.run(f"{old} x509-cert --home old --root web --name old.corp.example -V +1d -o old.pem && openssl verify -CAfile web.pem old.pem")
        q.write("by-acme.pem", revoked.chain)
        q.run(f"openssl x509 -in by-acme.pem -out alone.pem && {old} audit trace --home old alone.pem")
    if knows_acme(COMMIT):
        old_timer_enters_a_revocation(site, old)
    q.run("quorate revoke --renew --to trust && quorate audit pull && quorate audit verify")
    assert site.is_revoked(revoked.chain)


namespace.enter()
with Site(PROGRAMS, "web") as upgraded:  # a stored quorum has `tls` already, for other names
    play(upgraded, upgraded.q)
