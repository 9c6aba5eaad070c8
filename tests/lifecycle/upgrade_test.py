"""A stored quorum is upgraded node by node while old and new clients sign, up to its first refresh.

    upgrade_test.py BIN OLD_BIN STORED.tar.xz...

OLD_BIN holds `quorate` and `quorate-node` of a release that speaks quorate/1 only; so ctest does not run this.
"""

import concurrent.futures
import pathlib
import sys
import threading

from local_quorum import Quorum, point_at_own_token

OLD = pathlib.Path(sys.argv[2]).resolve()


def keep_signing(quorum, program, home, is_over):
    count = 0
    while not is_over.is_set():
        quorum.run(f"date +%N >{home}.txt && {program} sign --home {home} --root files --namespace file --force {home}.txt && "
                   f"ssh-keygen -Y verify -f files.signers -I files -n file -s {home}.txt.sig <{home}.txt")
        count += 1
    return count


def upgrade(quorum):
    quorum.start(*quorum.names(), programs=OLD)
    key = quorum.json("root show files")["ssh"]
    quorum.signs("files", key)
    quorum.run("cp -a q/client old && cp -a q/client new")
    everybody = ",".join(quorum.names())
    is_over = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        loads = [pool.submit(keep_signing, quorum, *who, is_over) for who in ((OLD / "quorate", "old"), ("quorate", "new"))]
        try:
            for name in quorum.names():
                assert "older release" in quorum.run("quorate root refresh files", exit=3).stderr
                for turn, programs in enumerate((None, OLD, None)):  # and back, which it can until the first refresh
                    quorum.kill(name)
                    quorum.start(name, programs=programs)
                    quorum.create(f"by-new-{name}-{turn}", 2, everybody)
                quorum.run(f"{OLD}/quorate root create old-{name} --purpose file --algorithm ed25519 --threshold 2 --members {everybody}")
        finally:
            is_over.set()
        counts = [load.result() for load in loads]

    assert "behind: dev" in quorum.run("quorate root refresh files", exit=1).stderr
    quorum.run(f"quorate root import brought --purpose file --threshold 2 --members {everybody} --from q/client/approver --keep-key")
    quorum.run(f"{OLD}/quorate status --home old && {OLD}/quorate root show brought --home old")
    quorum.signs("files", key, "--home old", OLD / "quorate")
    quorum.run("quorate root refresh files --leave-behind dev")
    quorum.signs("files", key, "--home new")
    assert "epoch_ahead" in quorum.run(f"{OLD}/quorate sign --home old --root files --namespace file --force old.txt", None).stderr
    quorum.run("rm old/roots/files")
    quorum.signs("files", key, "--home old", OLD / "quorate")
    quorum.run(f"{OLD}/quorate audit pull --home old && {OLD}/quorate audit verify --home old")
    quorum.run("quorate audit pull && quorate audit verify")
    quorum.kill("alpha")
    assert "layout 3" in quorum.run(f"{OLD}/quorate-node run q/nodes/alpha", exit=2).stderr
    return counts


for archive in sys.argv[3:]:
    with Quorum(sys.argv[1]) as stored:
        stored.run(f"tar -xf {pathlib.Path(archive).resolve()}")
        for settings in stored.folder.glob("q/nodes/*/softhsm2.conf"):
            point_at_own_token(settings.parent)
        print("{}: {} signatures by the old client and {} by the new one meanwhile, none failed".format(archive, *upgrade(stored)))
