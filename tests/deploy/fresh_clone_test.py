"""The README's two commands in a fresh clone of this commit, on a Debian that has nothing else. Then the installation from source.

Needs root, mmdebstrap and a Debian mirror. Each system takes a whole build.
"""

import subprocess
import unittest

from bare_debian import bare_debian
from readme import REPOSITORY, lines_to_try


class FreshClone(unittest.TestCase):
    def follow_the_readme(self, suite):
        debian = self.enterContext(bare_debian(suite))
        subprocess.run(["git", "clone", "--quiet", REPOSITORY, debian.path("/root/quorate")], check=True)
        debian.run("cd /root/quorate; time script/demo; time script/test")
        debian.run("cd /root/quorate; apt-get -s install --no-install-recommends $(script/setup --list all lint package) >/dev/null")
        debian.run("cd /root/quorate; script/build; cmake --install build/release >/dev/null; rm -r /root/quorate")
        debian.run(lines_to_try(), user="alice")

    def test_debian_12(self):
        self.follow_the_readme("bookworm")

    def test_debian_13(self):
        self.follow_the_readme("trixie")


unittest.main(verbosity=2)
