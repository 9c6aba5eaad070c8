"""Old clients, auditors and gateways beside the upgraded nodes of a stored quorum, which issue and revoke certificates.

    upgrade_x509_test.py BIN OLD_BIN STORED.tar.xz...

OLD_BIN holds the programs of a release that speaks quorate/1 only; so ctest does not run this.
"""

import pathlib
import subprocess
import sys

from certificate_authority import MEMBERS, TERMS, allow_servers, issues
from local_quorum import Quorum, point_at_own_token

OLD = pathlib.Path(sys.argv[2]).resolve()


def old_gateway_admits(quorum):
    (quorum.folder / "policy.toml").write_text('[require]\nrule = "access"\n')
    (quorum.folder / "gateway.toml").write_text(f"""
        name = "https://gateway.dev"
        socket = "{quorum.folder}/socket"
        policy = "policy.toml"
        memory = "gateway.db"
        trust = {{ first = "{(quorum.home / 'trust/first').read_text().strip()}", folder = "trust" }}
        route = [{{ path = "/*", resource = "wiki/home", action = "read" }}]
        """)
    with subprocess.Popen([OLD / "quorate-gateway", "run", "gateway.toml"], cwd=quorum.folder, stdout=subprocess.DEVNULL) as gateway:
        try:
            answer = quorum.run(f"""set -e
                {OLD}/quorate attest --home old --policy policy.toml --aud https://gateway.dev --res wiki/home --act read -o wiki.json
                challenge=$(curl -fsS --retry 5 --retry-all-errors --unix-socket socket -X POST http://gateway/quorate/challenge)
                signature=$(printf '%s\\n' https://gateway.dev "$challenge" |
                    ssh-keygen -q -Y sign -n quorate-possession -f old/requester | grep -v -e ----- | tr -d '\\n')
                printf '{{"resource":"wiki/home","action":"read","challenge":"%s","signature":"%s","attestation":"%s"}}' \
                    "$challenge" "$signature" "$(basenc --base64url -w0 wiki.json | tr -d =)" |
                    curl -sS --unix-socket socket --json @- http://gateway/v1/decision""").stdout
        finally:
            gateway.kill()
    assert '"allow":true' in answer, answer


def play(quorum):
    quorum.run("cp -a q/client old")
    quorum.start("alpha", "bravo")
    quorum.start("charlie", programs=OLD)
    for command in ("deal", "create --timeout 3"):
        assert "older release" in quorum.run(f"quorate root {command} early {MEMBERS} {TERMS}", exit=3).stderr
    quorum.kill(*quorum.names())
    allow_servers(quorum, "rsa", "ed")
    quorum.start(*quorum.names())
    quorum.run(f"quorate root deal rsa {MEMBERS} {TERMS} --algorithm rsa-2048 && quorate root create ed {MEMBERS} {TERMS}")
    for root in ("rsa", "ed"):
        quorum.run(f"quorate root refresh {root}")
        issues(quorum, root)
        quorum.run("quorate revoke leaf.pem --stolen")
    quorum.run("quorate trust draft >trust.toml && quorate trust propose trust.toml")

    for home in ("old", "q/client"):  # the second has pinned the new roots
        for command in ("status", "root list", "trust update", "revoke --renew", "krl make", "audit pull", "audit verify"):
            quorum.run(f"{OLD}/quorate {command} --home {home}")
        quorum.signs("files", quorum.json("root show files")["ssh"], f"--home {home}", OLD / "quorate")
    quorum.run("quorate revoke --renew --to trust")
    assert "certificate revoked" in quorum.run("openssl verify -CAfile ed.pem -crl_check -CRLfile trust/ed.crl leaf.pem", 2).stderr
    old_gateway_admits(quorum)


for archive in sys.argv[3:]:
    with Quorum(sys.argv[1]) as stored:
        stored.run(f"tar -xf {pathlib.Path(archive).resolve()}")
        for settings in stored.folder.glob("q/nodes/*/softhsm2.conf"):
            point_at_own_token(settings.parent)
        play(stored)
        print(f"{archive}: the old client, auditor and gateway go on")
