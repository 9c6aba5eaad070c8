"""A Debian that has nothing else, in a folder of this machine. Needs root, mmdebstrap and a Debian mirror."""

import contextlib
import os
import subprocess
import tempfile

# What every machine has. All that was started in it ends with the command.
ENTER = """
mount --bind "$0" "$0" && mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" && mount -t tmpfs -o mode=755 tmpfs "$0/run" &&
  chroot "$0" "$@"
"""
ENVIRONMENT = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root",
               "LANG": "C.UTF-8", "DEBIAN_FRONTEND": "noninteractive"}


class Debian:
    """An installation in a folder. What a command prints is shown."""

    def __init__(self, root: str, suite: str = "bookworm") -> None:
        self.root = root
        subprocess.run(["mmdebstrap", "--quiet", "--variant=minbase", suite, root], check=True)
        self.run("apt-get update -qq && useradd --create-home --shell /bin/bash alice")

    def run(self, script: str, user: str = "root") -> None:
        print(f"--- {user}: {script.strip()}", flush=True)
        shell = ["bash", "-euc", script] if user == "root" else ["su", "-", user, "-c", script]
        subprocess.run(["unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c", ENTER, self.root, *shell],
                       check=True, env=ENVIRONMENT, stdin=subprocess.DEVNULL)

    def path(self, inside: str) -> str:
        return self.root + inside

    def left_of_quorate(self) -> list[str]:
        """Files of ours among the system's."""
        found = []
        for top in ("/usr", "/etc/systemd", "/etc/init.d"):
            for folder, folders, files in os.walk(self.path(top)):
                found += [os.path.join(folder, name) for name in folders + files if "quorate" in name]
        return found


@contextlib.contextmanager
def bare_debian(suite):
    with tempfile.TemporaryDirectory(prefix="quorate-debian-") as folder:
        debian = Debian(f"{folder}/root", suite)
        debian.run("echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/test; echo 127.0.0.1 localhost >/etc/hosts")
        yield debian
