"""One quorum for all tests here, with the policies and roots of the guides; and the stock tools that judge."""

import atexit
import base64
import json
import os
import pathlib
import re
import unittest

from local_quorum import Quorum

HERE = pathlib.Path(__file__).resolve().parent
THREE = "--threshold 2 --members alpha,bravo,charlie"
TOKEN = '--token-command "$QUORATE_TOKEN_COMMAND"'
JOB = "github:repo:octo/app:ref:refs/tags/v1"
ANY = {"apt": 'suites = ["stable"]', "git": 'tags = ["v*"]', "sums": 'files = ["**"]', "rpm": 'packages = ["*"]',
       "nix": 'paths = ["*"]', "minisign": 'comments = ["**"]'}


def signed_text(file):
    if not file.startswith(b"-----BEGIN PGP"):
        return file
    return file.split(b"\n\n", 1)[1].split(b"-----BEGIN PGP SIGNATURE")[0]


APT_LISTS = {str(path): signed_text(path.read_bytes()) for path in pathlib.Path("/var/lib/apt/lists").glob("*Release")}


def blocks(page, language, heading=None):
    text = (HERE.parent.parent / "docs/use" / page).read_text()
    if heading:
        text = text.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    found = re.findall(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE)
    assert found
    return "\n".join(found).replace("/usr/lib/quorate", str(WRAPPERS)).replace("/srv/cache", "$PWD/cache")


def profile(root, kind, more=""):
    return (f'\n[[profile]]\nname = "{root}"\nroot = "{root}"\nstatement = "{kind}"\nrequester = {{ groups = ["requesters"] }}\n'
            f"[profile.{kind}]\n{ANY[kind]}\n{more}\n")


def policy(text):
    """What the guides say, but that names are final at once, and the provider's key is ours."""
    text = text.split("# For roots that you may create")[0]
    text += re.sub(r"^url", f'keys_file = "{q.folder}/jwks"\nissuer', blocks("ci.md", "toml").split("[[profile]]")[0], flags=re.M)
    text += '[[group]]\nname = "taggers"\nmembers = ["requester"]\n[[group]]\nname = "maintainers"\nmembers = ["admin", "approver"]\n'
    for page in ("apt-repository.md", "project-releases.md", "nix-cache.md"):
        text += re.sub(r"\[profile.(git|nix)\]", r'\g<0>\nfinal_after = "0s"', blocks(page, "toml")).replace('"1h"', '"0s"')
    text += blocks("releases.md", "toml").replace("[profile.rpm]", '[profile.rpm]\nfinal_after = "0s"')
    for kind in ANY:
        text += profile(f"old-{kind}", kind) + profile(f"approved-{kind}", kind, '[[profile.approval]]\ncount = 1\ngroups = ["approvers"]')
    for kind in ("apt", "git", "sums", "rpm"):
        text += profile(f"rsa-{kind}", kind)
    suites = re.findall(r"^(?:Suite|Codename): *(\S+)", b"\n".join(APT_LISTS.values()).decode(), re.M)
    text += profile("mirror", "apt", 'max_age = "3660d"').replace('["stable"]', json.dumps(sorted({"./", *suites})))
    text += profile("lists", "sums") + profile("dotted", "nix") + profile("former", "rpm")
    return text + profile("ending", "sums") + profile("several-ids", "sums")


def prepare():
    q.environment |= {"HOME": str(q.folder), "GNUPGHOME": f"{q.folder}/gnupg", "LC_ALL": "C.UTF-8", "GIT_CONFIG_NOSYSTEM": "1",
                      "QUORATE_TOKEN_COMMAND": f"{HERE}/job-token {q.folder}/provider {{audience}}",
                      "XDG_CONFIG_HOME": "", "XDG_CACHE_HOME": str(q.folder),
                      "NIX_CONFIG": f"experimental-features = nix-command\nsubstituters =\nbuild-users-group =\nstore = {q.folder}/nix"}
    q.run("mkdir -m700 gnupg; git config --global user.name 'Zoë Example'; git config --global user.email zoe@example.org")
    atexit.register(q.run, "gpgconf --kill all")
    modulus = q.run("openssl genrsa -out provider 2048 && openssl rsa -in provider -noout -modulus").stdout.split("=")[1]
    key = {"kty": "RSA", "kid": "1", "e": "AQAB", "n": base64.urlsafe_b64encode(bytes.fromhex(modulus)).decode().rstrip("=")}
    (q.folder / "jwks").write_text(json.dumps({"keys": [key]}))
    q.make(4)
    q.edit("policy.toml", policy)
    q.start(*q.names())
    for page, heading in (("apt-repository.md", "Create the root"), ("project-releases.md", "Create the roots"),
                          ("nix-cache.md", "Create the root"),
                          ("releases.md", "Sign rpm packages"), ("releases.md", "Sign for minisign and Tauri")):
        q.run("set -e\n" + blocks(page, "sh", heading))


class Case(unittest.TestCase):
    """Each test has a folder, with the public keys in it."""

    def setUp(self):
        self.folder = q.folder / f"t{len(list(q.folder.iterdir()))}"
        self.folder.mkdir()
        self.sh("cp ../*.asc ../*.pub .")

    def sh(self, line, exit=0):
        done = q.run(f"set -e; cd {self.folder}\n{line}", exit)
        return done.stdout + done.stderr

    def holds(self, line):
        return q.run(f"set -e; cd {self.folder}\n{line}", None).returncode == 0

    def refused(self, line, words, exit=1):
        self.assertIn(words, self.sh(line, exit))

    def follow(self, page, heading):
        return self.sh(blocks(page, "sh", heading))

    def traced(self, file):
        found = json.loads(self.sh(f"quorate audit trace --json {file}"))
        self.assertGreaterEqual(len(found["signers"]), 2)
        return found

    def takes_no_changed_bit(self, judge, file, start=0, end=None, count=6):
        """In places spread over these bytes of the file, the first and the last among them."""
        self.sh(judge)
        path = self.folder / file
        good = path.read_bytes()
        places = range(len(good))[start:end]
        for step in range(count):
            changed = bytearray(good)
            at = places[step * (len(places) - 1) // (count - 1)]
            changed[at] ^= 1
            path.write_bytes(changed)
            self.assertFalse(self.holds(judge), f"`{judge}` takes {file} with byte {at} changed")
        path.write_bytes(good)

    def find(self, file, text):
        return (self.folder / file).read_bytes().index(text.encode())

    def make_deb(self, version="1.0"):
        self.sh(f"""mkdir -p pool deb/DEBIAN
            printf '%s\\n' 'Package: hello-q' 'Version: {version}' 'Architecture: amd64' 'Section: misc' 'Priority: optional' \
                'Maintainer: Example <a@example.org>' 'Description: hello' >deb/DEBIAN/control
            chmod 755 deb/DEBIAN; dpkg-deb -b deb pool""")

    def make_release(self, version="1.0"):
        self.make_deb(version)
        self.sh(blocks("apt-repository.md", "sh", "Publish with apt-ftparchive").split("quorate sign")[0])

    def apt(self, repository=".", keyring="archive.asc", version="1.0", anew=True):
        """A line that holds if apt, which knows no other source, updates and offers the package."""
        (self.folder / "apt.conf").write_text(f'Dir "{self.folder}/machine"; Dir::State::status "/dev/null"; APT::Sandbox::User "root";\n'
                                              'APT::Architecture "amd64"; APT::Update::Error-Mode "any";\n')
        return f"""{'rm -rf machine' if anew else ''}
            mkdir -p machine/etc/apt/apt.conf.d machine/var/lib/apt/lists machine/var/cache/apt; export APT_CONFIG=$PWD/apt.conf
            echo "deb [signed-by=$PWD/{keyring}] copy:$PWD/{repository} stable main" >machine/etc/apt/sources.list
            apt-get update; apt-cache show hello-q | grep -x 'Version: {version}'"""

    def make_rpm(self, name, text="hello"):
        (self.folder / "spec").write_text(
            f"Name: {name}\nVersion: 1.0\nRelease: 1\nSummary: s\nLicense: MIT\nBuildArch: noarch\n%description\nd\n"
            f"%install\nmkdir -p %buildroot; echo {text} >%buildroot/hello\n%files\n/hello\n")
        self.sh('rpmbuild -ba --nodeps -D "_topdir $PWD/top" -D "_tmppath $PWD" spec')
        self.sh('mv top/RPMS/*/*.rpm a.rpm; mv top/SRPMS/*.rpm source.rpm')

    def make_store_paths(self, *names):
        """Each refers to the one before. Without `CA`, as built paths are: Nix takes those only with a signature."""
        path = ""
        for name in names:
            path = f'${{builtins.toFile "{name}" "{self.folder} {path}"}}'
        path = q.run(f"nix eval --raw --expr '\"{path}\"'").stdout
        self.sh(f"nix copy --to file://$PWD/cache {path}; sed -i /^CA:/d cache/*.narinfo")
        return path, f"cache/{path[11:43]}.narinfo"

    def nix(self, path, key="cache.pub"):
        return f'nix store verify --store file://$PWD/cache --recursive --trusted-public-keys "$(cat {key})" {path}'

    def make_gpg_key(self, name, algorithm="ed25519", usage="sign", end="never"):
        self.sh(f"gpg --batch --passphrase '' --faked-system-time 20250101T000000 --quick-gen-key '{name}' {algorithm} {usage} {end}")
        return re.search(r"^fpr:+(\w+)", self.sh(f"gpg --with-colons -k '={name}'"), re.M)[1]


q = Quorum(os.environ["QUORATE_PROGRAMS"])
WRAPPERS = q.programs.parent / "lib/quorate"
atexit.register(q.__exit__)
prepare()
