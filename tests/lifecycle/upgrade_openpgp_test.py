"""OpenPGP roots beside nodes and clients of an earlier release.

    upgrade_openpgp_test.py BIN COMMIT

earlier_release.py says where the programs and the quorum of that commit come from.
"""

import sys

from earlier_release import knows_rsa_for_openpgp, knows_wider_statements, unpack_release
from local_quorum import Quorum

PROGRAMS, COMMIT = sys.argv[1:]


def both_clients_show(quorum, old, root, user_id):
    """gpg drops a user id whose self-signature is wrong."""
    quorum.run(f"quorate root show {root} --format openpgp >{root}.asc")
    quorum.run(f"{old}/quorate root show {root} --format openpgp | cmp {root}.asc")
    shown = quorum.run(f"gpg --batch --no-autostart --with-colons --show-keys {root}.asc").stdout
    assert f":{user_id}:" in shown, shown


def play(quorum, old):
    quorum.environment["GNUPGHOME"] = str(quorum.folder / "gnupg")
    quorum.run("""set -e; mkdir -m700 gnupg; trap 'gpgconf --kill all' EXIT; cp -a q/client old
        gpg --batch --passphrase '' --quick-gen-key RSA rsa2048 sign never; gpg --export-secret-keys >secret""")
    quorum.start("alpha", "bravo")
    quorum.start("charlie", programs=old)
    bring = "quorate root import pgp-rsa --purpose sums --threshold 2 --from secret --destroy-key --members alpha,bravo"
    reshare = "quorate root reshare pgp-rsa --threshold 2 --members"
    if knows_rsa_for_openpgp(COMMIT):
        quorum.run(f"{bring},charlie && {reshare} alpha,charlie && quorate root certify pgp-rsa -V +3y")
        both_clients_show(quorum, old, "pgp-rsa", "RSA")
    else:
        assert "upgrade charlie" in quorum.run(f"{bring},charlie", exit=3).stderr
        quorum.run(f"{bring} && quorate root certify pgp-rsa -V +3y")
        assert "upgrade charlie" in quorum.run(f"{reshare} alpha,bravo,charlie", exit=3).stderr

    for root in ("pgp-plain", "pgp-wide"):
        quorum.run(f"quorate root create {root} --purpose sums --threshold 2 --members alpha,charlie")
    quorum.run("quorate root certify pgp-plain 'Example, Inc. <a@example.org>' && quorate root certify pgp-plain -V +3y")
    if knows_wider_statements(COMMIT):
        quorum.run("quorate root certify pgp-wide Müller")
        both_clients_show(quorum, old, "pgp-wide", "Müller")
    else:
        refused = quorum.run("quorate root certify pgp-wide Müller", exit=None)
        assert refused.returncode != 0 and "charlie" in refused.stderr and "upgrade" in refused.stderr, refused.stderr

    for home in ("old", "q/client"):  # the second has pinned the RSA root
        for command in ("root list", "root show pgp-plain --format openpgp", "audit pull", "audit verify"):
            quorum.run(f"{old}/quorate {command} --home {home}")


with Quorum(PROGRAMS) as stored:
    play(stored, unpack_release(stored, COMMIT, "file"))
