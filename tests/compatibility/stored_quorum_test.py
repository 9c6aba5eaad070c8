"""Opens a quorum that a release stored, with today's programs: it must show what it showed then, and go on working.

    PYTHONPATH=tests/lifecycle stored_quorum_test.py BIN STORED.tar.xz

An archive holds the folder q of a `quorate dev up` (nodes and client), artifacts that it signed, and what
commands printed of it as JSON. From 607dda6 on it also has an RSA root for TLS with a revoked certificate,
an OpenPGP root, an imported root, and refreshed epochs. From 76be2d4a on it has the home of bob, who was admitted by
his card. The archives age: lists in them become overdue, and certificates expire.
"""

import json
import pathlib
import sys
import time

from earlier_release import unpack_quorum
from local_quorum import Quorum

PROGRAMS, STORED = sys.argv[1:]
IS_FIRST_RELEASE = pathlib.Path(STORED).name.startswith("0.1.0-")
IS_BEFORE_CARDS = pathlib.Path(STORED).name.startswith(("0.1.0-", "607dda6-"))


def stored(quorum, name):
    return json.loads((quorum.folder / "q" / name).read_text(encoding="utf-8"))


def stored_root(quorum, name):
    return next(root for root in stored(quorum, "roots.json")["roots"] if root["name"] == name)


def shows_what_it_showed(quorum):
    roots, revoked, trust = (stored(quorum, name) for name in ("roots.json", "revoked.json", "trust.json"))
    if IS_FIRST_RELEASE:
        for root in roots["roots"]:
            root["imported"] = False  # a field that this release did not have
    revoked["overdue"] = trust["revocation"]["overdue"] = time.time() > revoked["next_update"]
    trust["expired"] = time.time() > trust["expires"]
    if trust["expired"]:  # an expired bundle vouches for no list
        trust["revocation"].update(number=0, overdue=False)
    stale = 1 if revoked["overdue"] else 0
    for command, expected, exit_code in (("root list", roots, 0), ("revoke --list", revoked, stale), ("trust show", trust, stale)):
        shown = quorum.json(command, exit_code)
        for root in shown["roots"] if command == "root list" else ():
            if root["purpose"] == "access" and "keyid" not in stored_root(quorum, root["name"]):
                assert root.pop("keyid")  # a field that 611317e7 did not have
            if root["algorithm"] != "ed25519" and "reshares_left" not in stored_root(quorum, root["name"]):
                assert root.pop("reshares_left") > 0  # a field that 607dda6 did not have
            if "terms" in root and "mutual_tls" not in stored_root(quorum, root["name"])["terms"]:
                assert root["terms"].pop("mutual_tls") is False  # a field that 611317e7 did not have
        assert shown == expected, f"`quorate {command}` shows\n{shown}\nand not\n{expected}"


def refresh(quorum, root):
    before = quorum.json(f"root show {root}")["epoch"]
    quorum.run(f"quorate root refresh {root}")
    assert quorum.json(f"root show {root}")["epoch"] > before


def signs_before_and_after_a_refresh(quorum, root, key):
    for nodes in ("alpha,bravo", "bravo,charlie"):  # so each stored share is used
        quorum.signs(root, key, f"--nodes {nodes}")
    refresh(quorum, root)
    quorum.signs(root, key)


def signs_files_and_ssh_certificates(quorum):
    signs_before_and_after_a_refresh(quorum, "files", stored_root(quorum, "files")["ssh"])
    quorum.run("ssh-keygen -Y verify -f files.signers -I files -n file -s q/f1.sig <q/f1")
    quorum.run("quorate ssh-cert --root ssh-users -I after -n alice -V +1h q/user.pub")
    shown = quorum.run("ssh-keygen -L -f q/user-cert.pub").stdout
    assert 'Key ID: "after"' in shown and stored_root(quorum, "ssh-users")["fingerprint"] in shown, shown
    quorum.run("quorate request show q/pending.request")


def person_with_a_card_still_signs(quorum):
    """His home has pinned an epoch that is over by now, and names his key where it was then."""
    quorum.signs("files", stored_root(quorum, "files")["ssh"], "--home q/bob --key q/bob-key")


def imported_root_keeps_its_key(quorum):
    signs_before_and_after_a_refresh(quorum, "legacy", (quorum.folder / "q/old.pub").read_text().strip())
    assert quorum.json("root show legacy")["imported"] is True


def openpgp_root_signs_for_its_old_certificate(quorum):
    assert quorum.run("quorate root show downloads --format openpgp").stdout == (quorum.folder / "q/downloads.asc").read_text()
    quorum.run("cd q && quorate sign --root downloads f1 && sha256sum --check SHA256SUMS")
    gpg = "gpg --homedir . --batch --no-autostart"
    quorum.run(f"{gpg} --import q/downloads.asc && {gpg} --verify q/SHA256SUMS.asc q/SHA256SUMS")


def is_revoked(quorum, certificate):
    """OpenSSL's verdict under the stored root certificate and the newest CRL, whether or not the certificate has expired."""
    done = quorum.run(f"openssl verify -no_check_time -CAfile q/tls.pem -crl_check -CRLfile trust/tls.crl {certificate}", None)
    assert done.returncode == 0 or "certificate revoked" in done.stderr, done.stderr
    return done.returncode != 0


def crl_number(quorum, file):
    return int(quorum.run(f"openssl crl -in {file} -noout -crlnumber").stdout.split("=")[1], 16)


def rsa_root_issues_and_revokes(quorum):
    def issue(name, nodes):
        quorum.run(f"quorate x509-cert --root tls --nodes {nodes} --name {name}.corp.test -V +1d -o {name}.pem && "
                   f"openssl verify -CAfile q/tls.pem -verify_hostname {name}.corp.test -purpose sslserver {name}.pem")

    assert quorum.run("quorate root show tls --format x509").stdout == (quorum.folder / "q/tls.pem").read_text()
    issue("kept", "alpha,bravo")
    issue("stolen", "bravo,charlie")
    stored_number = crl_number(quorum, "q/client/trust/tls.crl")
    refresh(quorum, "tls")
    issue("refreshed", "alpha,charlie")
    quorum.run("quorate revoke stolen.pem --stolen --to trust")
    assert crl_number(quorum, "trust/tls.crl") > stored_number
    assert is_revoked(quorum, "stolen.pem")
    assert not any(is_revoked(quorum, good) for good in ("q/web.pem", "kept.pem", "refreshed.pem"))
    entry = next(entry for entry in stored(quorum, "revoked.json")["entries"] if entry["value"].startswith("X509:"))
    if time.time() < entry["until"]:  # later the list may drop it, since the certificate has expired
        assert is_revoked(quorum, "q/gone.pem")


def list_and_bundle_get_successors(quorum):
    quorum.run("quorate revoke person:eve --yes && quorate trust draft >trust.toml && quorate trust propose trust.toml")
    before, after = stored(quorum, "revoked.json"), quorum.json("revoke --list")
    assert after["number"] > before["number"] and not after["overdue"], after
    assert all(entry in after["entries"] for entry in before["entries"] if time.time() < entry["until"]), after
    assert quorum.json("trust show")["version"] == stored(quorum, "trust.json")["version"] + 1


def ledgers_lost_nothing(quorum):
    quorum.run("quorate audit pull && quorate audit verify")
    before, after = stored(quorum, "records.json")["records"], quorum.json("audit show")["records"]
    assert before and all(record in after for record in before), "the ledgers lost something"


def judge(quorum):
    shows_what_it_showed(quorum)
    signs_files_and_ssh_certificates(quorum)
    if not IS_BEFORE_CARDS:
        person_with_a_card_still_signs(quorum)
    if not IS_FIRST_RELEASE:
        imported_root_keeps_its_key(quorum)
        openpgp_root_signs_for_its_old_certificate(quorum)
        rsa_root_issues_and_revokes(quorum)
    list_and_bundle_get_successors(quorum)
    ledgers_lost_nothing(quorum)


with Quorum(PROGRAMS) as opened:
    unpack_quorum(opened, STORED)
    try:
        opened.run("quorate dev up --dir q")
        judge(opened)
    finally:
        opened.run("quorate dev down --dir q")
