"""Puts a test into namespaces of its own, where loopback is the only interface and /etc/hosts the only name service.

So every address and port is free, and a client that forgot its directory reaches no public CA.
"""

import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import time

SKIPPED = 77
PATIENCE_S = 90
HOSTS = "127.0.0.1 localhost acme.corp.example\n"
WAYS = (["unshare", "--map-root-user", "--mount", "--net"], ["unshare", "--mount", "--net"])
MARK = "QUORATE_TEST_HAS_NAMESPACE"


def skip(reason):
    print(f"skipped: {reason}")
    sys.exit(SKIPPED)


def enter(hosts=HOSTS, ways=WAYS):
    """Starts this program anew, with the same arguments. Call it before anything else."""
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    if not os.environ.pop(MARK, None):
        for way in ways:
            if subprocess.run(["env", *way, "ip", "link", "set", "lo", "up"], capture_output=True, check=False).returncode == 0:
                os.execvpe("unshare", [*way, sys.executable, "-B", *sys.argv], os.environ | {MARK: "1"})
        skip("this user can't make a network namespace (`unshare --map-root-user --mount --net` fails)")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    for name in [name for name in os.environ if name.lower().endswith("_proxy") or name.startswith("XDG_")]:
        del os.environ[name]
    with tempfile.TemporaryDirectory() as folder:
        for name, text in (("hosts", hosts), ("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n")):
            pathlib.Path(folder, name).write_text(text)
            subprocess.run(["mount", "--bind", f"{folder}/{name}", f"/etc/{name}"], check=True)


def wait_for(what, condition):
    """Returns the first true value of the condition. The pauses grow, so that many who wait take no processor."""
    start = time.monotonic()
    while not (value := condition()):
        waited_s = time.monotonic() - start
        assert waited_s < PATIENCE_S, f"waited in vain for {what}"
        time.sleep(0.01 + min(waited_s / 8, 1))
    return value


def is_listening(address):
    """A pair of host and port, or the path of a Unix socket."""
    with socket.socket(socket.AF_INET if isinstance(address, tuple) else socket.AF_UNIX) as probe:
        return probe.connect_ex(address if isinstance(address, tuple) else str(address)) == 0
