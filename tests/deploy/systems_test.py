"""Installs what script/package made as a stranger would, on Debian 12 and 13 with nothing else, and types the first pages.

    systems_test.py PACKAGES [what unittest takes]

No system of the rpm family is at hand. The rpm is installed on Debian without its dependencies, and RHEL 9 is imitated by
conda-forge's glibc 2.34 and the C++ library of g++ 11.
"""

import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

from bare_debian import Debian, bare_debian
from conda_forge import from_conda_forge
from readme import REPOSITORY, lines_to_try

FILES = pathlib.Path(sys.argv.pop(1))
PACKAGES = "quorate quorate-node quorate-gateway quorate-acme quorate-prober quorate-sim"
LOGIN = """quorate dev up --dir q --custody file
export QUORATE_HOME=$PWD/q/client
ssh-keygen -q -t ed25519 -N '' -f alice && ssh-keygen -q -t ed25519 -N '' -f host
quorate ssh-cert alice.pub
quorate root show ssh-users --format ssh >ca.pub
sshd="/usr/sbin/sshd -i -f /dev/null -h $PWD/host -o TrustedUserCAKeys=$PWD/ca.pub"
[ "$(ssh -i alice -o BatchMode=yes -o StrictHostKeyChecking=no -o "ProxyCommand=$sshd" alice@server whoami)" = alice ]
quorate dev down --dir q"""
# No card is there, so the node can get no further than to ask the module for its tokens.
OPENSC = """(umask 077; echo 123456 >pin)
module=$(echo /usr/lib/*/opensc-pkcs11.so)
quorate-node init card --name card --quorum acme --operator ops --listen 127.0.0.1:7201 --custody pkcs11 --pin-file $PWD/pin \\
  --uri "pkcs11:token=card;serial=1?module-path=$module" >output 2>&1 || cat output
grep -q 'no token' output"""
# ldd can't see libpq, which a node loads on demand. Only a loaded libpq can refuse this URL, and nothing connects.
LIBPQ = """quorate-node init mover --name mover --quorum acme --operator ops --listen 127.0.0.1:7201 --custody file >/dev/null
quorate-node database move mover --to 'postgresql://?nonsense=1' 2>&1 | grep 'nonsense., which libpq does not know'"""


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
    print(f"systems_test.py: private CA: {installed - began:.0f} s of apt, {time.monotonic() - installed:.0f} s of use", flush=True)


def try_acme(debian: Debian) -> None:
    """The lines that `dev up --acme` prints, and the front end's folder as its own user makes it."""
    debian.run("apt-get install -qq -y certbot >/dev/null")
    debian.run("set -e; quorate dev up --acme --dir acme >said; sed -n '/^To get/,$s/^  //p' said >lines; "
               "grep -q 'certbot certonly --server https://localhost:' lines; bash -ex lines", user="alice")
    debian.run("install -m 644 /home/alice/acme/client/roster.toml /tmp && cd / && runuser -u quorate-acme -- quorate-acme init "
               "/var/lib/quorate-acme --url https://acme.corp.example --roster /tmp/roster.toml --root tls && id quorate-prober")


def try_packages(debian: Debian) -> None:
    debian.run("cd /root && apt-get install -qq -y ./quorate*.deb >/dev/null")
    debian.run("for program in /usr/bin/quorate* /usr/libexec/quorate/quorate-*; do ldd -r $program; done >/tmp/links 2>&1; "
               "! grep -E 'not found|undefined' /tmp/links")
    debian.run("for unit in quorate-gateway.service quorate-acme.service quorate-prober@alpha.socket "
               "quorate-renew.timer quorate-krl.timer quorate-refresh.timer quorate-ssh-host.timer; do "
               '[ "$(systemctl is-enabled $unit)" = disabled ]; done')
    debian.run(lines_to_try(), user="alice")
    debian.run(LIBPQ, user="alice")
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


class BareSystems(unittest.TestCase):
    def system(self, suite):
        debian = self.enterContext(bare_debian(suite))
        shutil.copytree(FILES, debian.path("/root"), dirs_exist_ok=True)
        debian.run("cd /root && sha256sum --quiet --check SHA256SUMS")
        return debian

    def test_the_packages_on_debian_12(self):
        try_packages(self.system("bookworm"))

    def test_the_same_packages_on_debian_13(self):
        try_packages(self.system("trixie"))

    def test_the_archive_and_the_rpm_on_debian_13(self):
        debian = self.system("trixie")
        install = "apt-get install -qq -y --no-install-recommends >/dev/null"
        debian.run(f"{install} openssh-server; cp /root/*.tar.gz /home/alice")
        path = 'set -e; PATH="$HOME/any where/bin:$PATH"\n'
        began = time.monotonic()
        debian.run(path + "tar -xf quorate-*.tar.gz && mv quorate-*/ 'any where'\n" + LOGIN, user="alice")
        print(f"systems_test.py: {time.monotonic() - began:.1f} s from unpacking to a login", flush=True)
        debian.run(f"{install} libpcsclite1 opensc-pkcs11 softhsm2")
        debian.run(path + OPENSC, user="alice")
        debian.run(path + LIBPQ, user="alice")
        debian.run(path + lines_to_try(), user="alice")

        debian.run(f"{install} rpm systemd; rm -r /home/alice/*; rpm --install --nodeps /root/*.rpm; rpm --verify --nodeps quorate")
        debian.run(lines_to_try(), user="alice")
        try_acme(debian)
        debian.run("rpm --erase quorate; test -f /var/lib/quorate-acme/acme.toml")
        self.assertEqual(debian.left_of_quorate(), [])


class Archive(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        [archive] = FILES.glob("*.tar.gz")
        subprocess.run(["tar", "-xf", archive, "-C", self.root, "--strip-components=1"], check=True)
        self.binaries = [file for file in self.root.rglob("*")
                         if file.is_file() and not file.is_symlink() and file.read_bytes().startswith(b"\x7fELF")]

    def test_no_file_needs_a_glibc_above_2_34(self):
        needs = subprocess.check_output(["objdump", "--private-headers", "--dynamic-syms", *self.binaries], text=True)
        self.assertEqual(max(map(int, re.findall(r"GLIBC_2\.(\d+)", needs))), 34)

    def test_each_library_is_listed_with_its_licence_and_none_is_openssl(self):
        documents = self.root / "share/doc/quorate/bundled"
        listed = dict(re.findall(r"^\| (lib\S+) \| (\S+) \| \d\S+ \| .+ \|$", (documents / "README.md").read_text(), re.M))
        self.assertEqual({file.name for file in self.binaries if ".so" in file.name}, {*listed, "libquorate-compat.so"})
        self.assertNotIn("openssl", listed.values())
        for source in listed.values():
            self.assertRegex((documents / f"{source}.txt").read_text(), "(?i)copyright")

    def test_it_signs_with_the_libraries_of_rhel_9(self):
        old = from_conda_forge("glibc-2.34", "sysroot_linux-64=2.34", "libstdcxx-ng=11", "libgcc-ng=11")
        [glibc] = old.glob("*-conda-linux-gnu/sysroot/lib64")
        for program in (file for file in self.binaries if ".so" not in file.name):
            subprocess.run(["patchelf", "--set-interpreter", glibc / "ld-linux-x86-64.so.2", program], check=True)
        # That loader finds the system's libraries beside the bundled ones. The node's memory map shows that it took no others.
        for folder, names in ((glibc, "libc.so.6 libm.so.6 libresolv.so.2 librt.so.1"), (old / "lib", "libstdc++.so.6 libgcc_s.so.1"),
                              (pathlib.Path("/usr/lib/x86_64-linux-gnu"), "libssl.so.3 libcrypto.so.3 libz.so.1")):
            for name in names.split():
                shutil.copyfile(folder / name, self.root / "lib/quorate/bundled" / name)
        script = """for program in bin/quorate*; do $program --version; done
            bin/sigstore-kms-quorate | grep errorMessage >/dev/null
            trap 'quorate dev down --dir q' EXIT
            quorate dev up --dir q --custody file --acme
            if grep ' /usr/lib/.*\\.so' /proc/$(cat q/nodes/alpha/pid)/maps; then exit 1; fi
            ssh-keygen -q -t ed25519 -N '' -f alice && quorate ssh-cert alice.pub && ssh-keygen -L -f alice-cert.pub
            libexec/quorate/quorate-read-key alice '' 2>&1 >/dev/null | grep 'root import'  # it has loaded"""
        subprocess.run(["sh", "-ec", f"{script}\n{LIBPQ}"], cwd=self.root, check=True,
                       env={"PATH": f"{self.root}/bin:/usr/bin", "LD_BIND_NOW": "1", "QUORATE_HOME": "q/client"})


unittest.main(verbosity=2)
