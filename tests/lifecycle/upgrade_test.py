"""A stored quorum is upgraded node by node while old and new clients sign, and is then refreshed.

    upgrade_test.py BIN COMMIT CUSTODY

earlier_release.py says where the programs and the quorum of that commit come from.
"""

import concurrent.futures
import sys
import threading

from earlier_release import opens_todays_database, speaks_only_first_protocol, unpack_release
from local_quorum import Quorum

PROGRAMS, COMMIT, CUSTODY = sys.argv[1:]
EVERYBODY = "alpha,bravo,charlie"


def keep_signing(quorum, program, home, is_over):
    count = 0
    while not is_over.is_set():
        quorum.run(f"date +%N >{home}.txt && {program} sign --home {home} --root files --namespace file --force {home}.txt && "
                   f"ssh-keygen -Y verify -f files.signers -I files -n file -s {home}.txt.sig <{home}.txt")
        count += 1
    return count


def downgrade(quorum, name):
    if not opens_todays_database(COMMIT):
        quorum.run(f"quorate-node database downgrade q/nodes/{name}")


def upgrade_node(quorum, old, name):
    if speaks_only_first_protocol(COMMIT):
        assert "older release" in quorum.run("quorate root refresh files", exit=3).stderr
    for turn, programs in enumerate((None, old, None)):  # the operator may go back, and forward again
        quorum.kill(name)
        if programs:
            downgrade(quorum, name)
        quorum.start(name, programs=programs)
        quorum.create(f"by-new-{name}-{turn}", 2, EVERYBODY)
    quorum.run(f"{old}/quorate root create old-{name} --purpose file --algorithm ed25519 --threshold 2 --members {EVERYBODY}")


def upgrade_under_load(quorum, old):
    is_over = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        loads = [pool.submit(keep_signing, quorum, *who, is_over) for who in ((old / "quorate", "old"), ("quorate", "new"))]
        try:
            for name in quorum.names():
                upgrade_node(quorum, old, name)
        finally:
            is_over.set()
        counts = [load.result() for load in loads]
    assert all(counts), counts
    print("During the upgrade the old client got {} signatures and the new one {}; none failed.".format(*counts))


def old_client_uses_imported_root(quorum, old):
    quorum.run(f"quorate root import brought --purpose file --threshold 2 --members {EVERYBODY} --from q/client/approver --keep-key")
    quorum.run(f"{old}/quorate status --home old && {old}/quorate root show brought --home old")


def refresh_leaves_old_release_behind(quorum, old, key):
    assert "behind: dev" in quorum.run("quorate root refresh files", exit=1).stderr
    old_client_uses_imported_root(quorum, old)
    quorum.signs("files", key, "--home old", old / "quorate")
    quorum.run("quorate root refresh files --leave-behind dev")
    quorum.signs("files", key, "--home new")
    assert "epoch_ahead" in quorum.run(f"{old}/quorate sign --home old --root files --namespace file --force old.txt", None).stderr
    quorum.run("rm old/roots/files")
    quorum.signs("files", key, "--home old", old / "quorate")
    quorum.kill("alpha")
    downgrade(quorum, "alpha")
    assert "layout 3" in quorum.run(f"{old}/quorate-node run q/nodes/alpha", exit=2).stderr
    quorum.start("alpha")


def old_release_follows_refreshes(quorum, old, key):
    # The stored list and bundle age, and `quorate status` minds that.
    quorum.run("quorate revoke --renew && quorate trust draft >trust.toml && quorate trust propose trust.toml")
    old_client_uses_imported_root(quorum, old)
    quorum.run("quorate root refresh files")
    quorum.kill("alpha")
    downgrade(quorum, "alpha")
    quorum.start("alpha", programs=old)  # with a share that the new release stored
    quorum.signs("files", key, "--home old --nodes alpha,bravo", old / "quorate")
    for leader in ("quorate", f"{old}/quorate"):
        quorum.run(f"{leader} root refresh files")
    quorum.signs("files", key, "--home old --nodes alpha,charlie", old / "quorate")
    quorum.signs("files", key, "--home new --nodes alpha,bravo")


def allow_coming_roots(quorum):
    """From 76be2d4a on, `quorate status` fails for a root that has no profile."""
    quorum.allow_files("brought")
    for name in quorum.names():
        for root in (f"old-{name}", *(f"by-new-{name}-{turn}" for turn in range(3))):
            quorum.allow_files(root)


def play(quorum, old):
    allow_coming_roots(quorum)
    quorum.start(*quorum.names(), programs=old)
    key = quorum.json("root show files")["ssh"]
    quorum.signs("files", key)
    quorum.run("cp -a q/client old && cp -a q/client new")
    upgrade_under_load(quorum, old)
    if speaks_only_first_protocol(COMMIT):
        refresh_leaves_old_release_behind(quorum, old, key)
    else:
        old_release_follows_refreshes(quorum, old, key)
    quorum.run(f"{old}/quorate audit pull --home old && {old}/quorate audit verify --home old")
    quorum.run("quorate audit pull && quorate audit verify")


with Quorum(PROGRAMS) as stored:
    play(stored, unpack_release(stored, COMMIT, CUSTODY))
