#!/usr/bin/env python3
"""Tries Quorate as a stranger would, on a Debian 12 that has nothing else, in folders of this machine:

  - the packages: `apt install`, the lines of the README and of docs/use/private-ca.md, certbot,
    removal that leaves no program behind and keeps data
  - a fresh clone of this commit: `script/build`, `cmake --install`, and the same lines without the clone

Usage: bare_debian.py PACKAGES [--only packages|clone]

Wants root, mmdebstrap and a Debian mirror. The packages take minutes, the clone as long as a whole build.
"""

import argparse
import glob
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time

from readme import REPOSITORY, lines_to_try

# What every machine has. All that was started in it ends with the command.
ENTER = """
mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" && mount -t tmpfs tmpfs "$0/run" && exec chroot "$0" "$@"
"""
PACKAGES = "quorate quorate-node quorate-gateway quorate-acme quorate-prober quorate-sim"
ENVIRONMENT = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root",
               "LANG": "C.UTF-8", "DEBIAN_FRONTEND": "noninteractive"}


class Debian:
    """An installation in a folder. What a command prints is shown."""

    def __init__(self, root: str) -> None:
        self.root = root
        subprocess.run(["mmdebstrap", "--quiet", "--variant=minbase", "bookworm", root], check=True)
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


def try_private_ca(debian: Debian) -> None:
    """With a browser that needs no screen, and whose sandbox can't start in a chroot."""
    began = time.monotonic()
    with open(f"{REPOSITORY}/docs/use/private-ca.md", encoding="utf-8") as page:
        text = page.read().split("\n## Move to real machines")[0]
    debian.run("apt-get install -qq -y " + re.findall("`sudo apt install (.*?)`", text)[0] + " >/dev/null")
    installed = time.monotonic()
    shutil.copy(f"{REPOSITORY}/tests/tls/stand-ins/chromium", debian.path("/usr/local/bin"))

    def awaited(line: re.Match[str]) -> str:
        """Servers take a moment to start and to reload."""
        return "timeout 60 sh -c " + shlex.quote(f"until {line[1]} 2>&1 | grep -F {shlex.quote(line[2])}; do :; done")

    lines = "".join(re.findall(r"^```sh\n(.*?)^```", text, re.DOTALL | re.MULTILINE)).replace("\nchromium ", "\nchromium --no-sandbox ")
    debian.run("set -e; mkdir ca; cd ca\n" + re.sub("(.*)# (?:prints|fails): (.*)", awaited, lines), user="alice")
    print(f"bare_debian.py: private CA: {installed - began:.0f} s of apt, {time.monotonic() - installed:.0f} s for its lines", flush=True)


def try_acme(debian: Debian) -> None:
    """The lines that `dev up --acme` prints, and the front end's folder as its own user makes it."""
    debian.run("apt-get install -qq -y certbot >/dev/null")
    debian.run("set -e; quorate dev up --acme --dir acme >said; sed -n '/^To get/,$s/^  //p' said >lines; "
               "grep -q 'certbot certonly --server https://localhost:' lines; bash -ex lines", user="alice")
    debian.run("install -m 644 /home/alice/acme/client/roster.toml /tmp && cd / && runuser -u quorate-acme -- quorate-acme init "
               "/var/lib/quorate-acme --url https://acme.corp.example --roster /tmp/roster.toml --root tls && id quorate-prober")


def try_packages(root: str, packages: str) -> None:
    debian = Debian(root)
    for package in glob.glob(f"{packages}/*.deb"):
        shutil.copy(package, debian.path("/root"))
    debian.run("cd /root && apt-get install -qq -y ./quorate*.deb")
    debian.run("for unit in quorate-gateway.service quorate-acme.service quorate-prober@alpha.socket "
               "quorate-renew.timer quorate-krl.timer quorate-refresh.timer quorate-ssh-host.timer; do "
               '[ "$(systemctl is-enabled $unit)" = disabled ]; done')
    debian.run(lines_to_try(), user="alice")
    try_private_ca(debian)
    try_acme(debian)
    debian.run("runuser -u quorate-node -- quorate-node init /var/lib/quorate/alpha --name alpha --quorum acme "
               "--operator ops --listen 127.0.0.1:7201 --custody pkcs11 && echo mine >/etc/quorate/gateway.toml")
    for way in ("install --reinstall", "remove", "purge"):
        names = "/root/quorate*.deb" if way.startswith("install") else PACKAGES
        debian.run(f"apt-get {way} -qq -y {names}")
        assert os.path.exists(debian.path("/var/lib/quorate/alpha/node.db")), way
        assert os.path.exists(debian.path("/etc/quorate/gateway.toml")), way
        assert os.path.exists(debian.path("/var/lib/quorate-acme/acme.toml")), way
        assert way.startswith("install") or not debian.left_of_quorate(), debian.left_of_quorate()


def try_clone(root: str) -> None:
    debian = Debian(root)
    subprocess.run(["git", "clone", "--quiet", "--bare", REPOSITORY, debian.path("/srv/quorate.git")], check=True)
    debian.run("apt-get install -qq -y git && git clone --quiet file:///srv/quorate.git /root/quorate")
    debian.run("cd /root/quorate && script/build && "
               "cmake --install build/release --prefix /usr/local && cd / && rm -r /root/quorate")
    debian.run("apt-get install -qq -y openssh-client softhsm2")  # what install.md names for run time
    debian.run(lines_to_try(), user="alice")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("packages")
    parser.add_argument("--only", choices=("packages", "clone"))
    wish = parser.parse_args()
    if os.geteuid() != 0:
        print("bare_debian.py: wants root, to change into another system", file=sys.stderr)
        return 2
    for what, trial in (("packages", lambda root: try_packages(root, wish.packages)), ("clone", try_clone)):
        if wish.only not in (None, what):
            continue
        began = time.monotonic()
        with tempfile.TemporaryDirectory(prefix="quorate-debian-") as folder:
            trial(f"{folder}/root")
        print(f"bare_debian.py: {what}: all is well, after {time.monotonic() - began:.0f} s", flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
