"""Old clients, auditors and gateways beside the upgraded nodes of a stored quorum, which issue and revoke certificates.

    upgrade_x509_test.py BIN COMMIT CUSTODY

earlier_release.py says where the programs and the quorum of that commit come from.
"""

import subprocess
import sys

from certificate_authority import MEMBERS, TERMS, allow_servers, issues
from earlier_release import knows_wider_statements, speaks_only_first_protocol, unpack_release
from local_quorum import Quorum

PROGRAMS, COMMIT, CUSTODY = sys.argv[1:]
USUAL_DNS = 'dns = ["*.corp.example"]'
WIDE_DNS = USUAL_DNS + ", underscores = true"


def old_gateway_admits(quorum, old):
    (quorum.folder / "policy.toml").write_text('[require]\nrule = "access"\n')
    (quorum.folder / "gateway.toml").write_text(f"""
        name = "https://gateway.dev"
        socket = "{quorum.folder}/socket"
        policy = "policy.toml"
        memory = "gateway.db"
        trust = {{ first = "{(quorum.home / 'trust/first').read_text().strip()}", folder = "trust" }}
        route = [{{ path = "/*", resource = "wiki/home", action = "read" }}]
        """)
    with subprocess.Popen([old / "quorate-gateway", "run", "gateway.toml"], cwd=quorum.folder, stdout=subprocess.DEVNULL) as gateway:
        try:
            answer = quorum.run(f"""set -e
                {old}/quorate attest --home old --policy policy.toml --aud https://gateway.dev --res wiki/home --act read -o wiki.json
                challenge=$(curl -fsS --retry 5 --retry-all-errors --unix-socket socket -X POST http://gateway/quorate/challenge)
                signature=$(printf '%s\\n' https://gateway.dev "$challenge" |
                    ssh-keygen -q -Y sign -n quorate-possession -f old/requester | grep -v -e ----- | tr -d '\\n')
                printf '{{"resource":"wiki/home","action":"read","challenge":"%s","signature":"%s","attestation":"%s"}}' \
                    "$challenge" "$signature" "$(basenc --base64url -w0 wiki.json | tr -d =)" |
                    curl -sS --unix-socket socket --json @- http://gateway/v1/decision""").stdout
        finally:
            gateway.kill()
    assert '"allow":true' in answer, answer


def old_node_holds_up_x509_roots(quorum, old):
    quorum.start("alpha", "bravo")
    quorum.start("charlie", programs=old)
    for command in ("deal", "create --timeout 3"):
        assert "older release" in quorum.run(f"quorate root {command} early {MEMBERS} {TERMS}", exit=3).stderr
    quorum.kill(*quorum.names())


def old_client_issues(quorum, old, root):
    quorum.run(f"{old}/quorate x509-cert --home old --root {root} --nodes alpha,charlie --name old.corp.example -V +1d -o old-{root}.pem"
               f" && openssl verify -CAfile {root}.pem -purpose sslserver old-{root}.pem")


def change_dns_of_new_nodes(quorum, before, after):
    quorum.kill("alpha", "bravo")
    quorum.edit("policy.toml", lambda text: text.replace(before, after), ["alpha", "bravo"])
    quorum.start("alpha", "bravo")


def new_names_take_new_nodes(quorum):
    """charlie runs the old release."""
    change_dns_of_new_nodes(quorum, USUAL_DNS, WIDE_DNS)
    for root in ("rsa", "ed"):
        ask = f"quorate x509-cert --root {root} --name my_app.corp.example -V +1d -o wide-{root}.pem"
        assert "charlie must be upgraded" in quorum.run(f"{ask} --nodes bravo,charlie", exit=None).stderr
        quorum.run(f"{ask} && openssl verify -CAfile {root}.pem -purpose sslserver -verify_hostname my_app.corp.example wide-{root}.pem")
        quorum.run(f"quorate audit pull && quorate audit trace wide-{root}.pem")
    change_dns_of_new_nodes(quorum, WIDE_DNS, USUAL_DNS)


def old_release_signs_new_names(quorum, old):
    """charlie runs the old release."""
    quorum.kill(*quorum.names())
    quorum.edit("policy.toml", lambda text: text.replace(USUAL_DNS, WIDE_DNS))
    quorum.start("alpha", "bravo")
    quorum.start("charlie", programs=old)
    for root in ("rsa", "ed"):
        for by, program in (("new", "quorate"), ("old", old / "quorate")):
            file = f"wide-{root}-{by}.pem"
            quorum.run(f"{program} x509-cert --root {root} --name my_app.corp.example -V +1d -o {file} --nodes bravo,charlie && "
                       f"openssl verify -CAfile {root}.pem -purpose sslserver -verify_hostname my_app.corp.example {file}")
            quorum.run(f"quorate audit pull && quorate audit trace {file} && {old}/quorate audit trace {file}")


def play(quorum, old):
    quorum.run("cp -a q/client old")
    old_knows_x509 = not speaks_only_first_protocol(COMMIT)
    if not old_knows_x509:
        old_node_holds_up_x509_roots(quorum, old)
    allow_servers(quorum, "rsa", "ed")
    quorum.start("alpha", "bravo")
    quorum.start("charlie", programs=old if old_knows_x509 else None)
    quorum.run(f"quorate root deal rsa {MEMBERS} {TERMS} --algorithm rsa-2048 && quorate root create ed {MEMBERS} {TERMS}")
    for root in ("rsa", "ed"):
        quorum.run(f"quorate root refresh {root}")
        issues(quorum, root, options="--nodes bravo,charlie")
        quorum.run("quorate revoke leaf.pem --stolen")
        if old_knows_x509:
            old_client_issues(quorum, old, root)
    if knows_wider_statements(COMMIT):
        old_release_signs_new_names(quorum, old)
    elif old_knows_x509:
        new_names_take_new_nodes(quorum)
    quorum.run("quorate trust draft >trust.toml && quorate trust propose trust.toml")

    for home in ("old", "q/client"):  # the second has pinned the new roots
        for command in ("status", "root list", "trust update", "revoke --renew", "krl make", "audit pull", "audit verify"):
            quorum.run(f"{old}/quorate {command} --home {home}")
        quorum.signs("files", quorum.json("root show files")["ssh"], f"--home {home}", old / "quorate")
    quorum.run("quorate revoke --renew --to trust")
    assert "certificate revoked" in quorum.run("openssl verify -CAfile ed.pem -crl_check -CRLfile trust/ed.crl leaf.pem", 2).stderr
    old_gateway_admits(quorum, old)


with Quorum(PROGRAMS) as stored:
    play(stored, unpack_release(stored, COMMIT, CUSTODY))
