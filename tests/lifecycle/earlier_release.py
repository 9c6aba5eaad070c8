"""What an earlier release left behind: a stored quorum, and its programs.

The programs are not in this repository. For each released commit, $QUORATE_SHARED/compat/COMMIT holds
programs/NAME.xz and the stored quorums quorum-{file,pkcs11}.tar.xz.
"""

import lzma
import os
import pathlib
import re
import sys

from local_quorum import point_at_own_token
from ports import reserve_port

SKIPPED = 77
RELEASES = ("ea80cfe", "607dda6", "76be2d4a", "611317e7")  # the oldest first


def unpack_quorum(quorum, archive):
    """Gives its nodes free ports, because other tests may use the same archive at the same time."""
    quorum.run(f"tar -x --no-same-owner -f '{pathlib.Path(archive).resolve()}'")
    for settings in quorum.folder.glob("q/nodes/*/softhsm2.conf"):
        point_at_own_token(settings.parent)
    roster = quorum.home / "roster.toml"
    address = re.compile(r'"127\.0\.0\.1:\d+"')
    moved = {stored: f'"127.0.0.1:{reserve_port()}"' for stored in address.findall(roster.read_text())}
    for file in (*quorum.folder.glob("q/*/roster.*"), *quorum.folder.glob("q/nodes/*/node.toml")):
        file.write_text(address.sub(lambda found: moved.get(found[0], found[0]), file.read_text()))


def folder_of(commit):
    """Skips the test without it."""
    if not os.environ.get("QUORATE_SHARED"):
        print("skipped: QUORATE_SHARED is not set")
        sys.exit(SKIPPED)
    return pathlib.Path(os.environ["QUORATE_SHARED"]) / "compat" / commit


def unpack_release(quorum, commit, custody):
    """Unpacks the release's quorum and programs, and returns the folder of the programs."""
    unpack_quorum(quorum, folder_of(commit) / f"quorum-{custody}.tar.xz")
    return unpack_programs(quorum.folder, commit)


def unpack_programs(folder, commit):
    programs = folder / commit
    for packed in (folder_of(commit) / "programs").iterdir():
        # `quorate` looks for its reader of key files in ../libexec.
        program = (folder / "libexec/quorate" if packed.stem == "quorate-read-key" else programs) / packed.stem
        program.parent.mkdir(parents=True, exist_ok=True)
        program.write_bytes(lzma.decompress(packed.read_bytes()))
        program.chmod(0o755)
    return programs


def speaks_only_first_protocol(commit):
    """A release that speaks only quorate/1 knows neither epochs nor X.509."""
    return commit == "ea80cfe"


def is_at_least(commit, release):
    return RELEASES.index(commit) >= RELEASES.index(release)


def opens_todays_database(commit):
    """Other releases refuse layout 4, so a node goes back to them only after `database downgrade`."""
    return is_at_least(commit, "76be2d4a")


def knows_wider_statements(commit):
    """Kinds 30 to 48: more kinds of names in X.509, of user ids in OpenPGP, and more forms of releases."""
    return is_at_least(commit, "76be2d4a")


def knows_rsa_for_openpgp(commit):
    return is_at_least(commit, "76be2d4a")


def knows_handovers_and_batches(commit):
    return is_at_least(commit, "76be2d4a")


def knows_chains(commit):
    """Its nodes hold the certificates of an imported CA and of its parents."""
    return is_at_least(commit, "76be2d4a")


def resumes_audit_pulls(commit):
    return is_at_least(commit, "76be2d4a")


def knows_acme(commit):
    return is_at_least(commit, "76be2d4a")
