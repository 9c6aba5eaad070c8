"""Builds the targets of script/cross, and tries each as far as this machine can. Nothing here runs on macOS."""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

TREE = pathlib.Path(__file__).resolve().parents[2]
RELEASE = TREE / "build/release"


def build(target):
    subprocess.run([TREE / "script/cross", target], check=True)
    return TREE / "build" / target


def output(*command):
    return subprocess.check_output(command, text=True)


class OtherTargets(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_client_links_for_macos(self):
        client = build("macos") / "bin/quorate"
        # NOUNDEFS: the linker has found every symbol in a real library.
        self.assertRegex(output("file", client), "Mach-O 64-bit arm64 executable.*NOUNDEFS")

    def test_the_client_works_without_epoll(self):
        client = build("no-epoll") / "bin/quorate"
        imports = output("objdump", "--private-headers", "--dynamic-syms", client)
        self.assertEqual(re.findall(r"epoll_|(?:event|mem|signal|timer)fd|pipe2|accept4|lib(?:sqlite|pq|p11|spdlog|rnp)", imports), [])
        subprocess.run([TREE / "script/build", "--", "shipped_tests", "end_to_end_logins_test", "quorate_fido_token"], check=True)
        programs, tests = self.folder / "bin", RELEASE / "tests"
        shutil.copytree(RELEASE / "bin", programs, symlinks=True)
        shutil.copytree(RELEASE / "lib", self.folder / "lib", symlinks=True)
        shutil.copy(client, programs)
        for name in ("libexec", "tests"):
            (self.folder / name).symlink_to(RELEASE / name)
        python = [sys.executable, "-B"]
        for command in ([tests / "end_to_end/end_to_end_whole_run_test", "--gtest_filter=Artifacts.*"],  # ssh-cert and sign
                        [tests / "end_to_end/end_to_end_commands_test", "--gtest_filter=Approvals.*"],
                        [tests / "end_to_end/end_to_end_logins_test", "--gtest_filter=GuestLogin.*"],
                        [*python, "tests/walk/logins_test.py", programs, "Providers", "Laptops"],
                        [*python, "tests/client/agent/stock_tools_test.py", programs, tests / "client/agent/libquorate_fido_token.so"]):
            with self.subTest(command):
                subprocess.run(command, check=True, cwd=TREE, env=os.environ | {"QUORATE_PROGRAMS": str(programs)})

    def test_the_arm64_programs_issue_a_certificate(self):
        arm64 = build("arm64")
        qemu = f"qemu-aarch64-static -L '{arm64}/deps/root'"
        shutil.copy(arm64 / "bin/quorate", self.folder)
        node = self.folder / "quorate-node"  # the client starts the node that lies beside it
        node.write_text(f"#!/bin/sh\nexec {qemu} '{arm64}/bin/quorate-node' \"$@\"\n")
        node.chmod(0o755)
        script = f"""trap 'kill -9 $(cat q/nodes/*/pid)' EXIT
            {qemu} ./quorate dev up --dir q --custody file
            ssh-keygen -q -t ed25519 -N '' -f alice
            for client in "{qemu} ./quorate" "'{RELEASE}/bin/quorate'"; do
              eval "$client ssh-cert --home q/client --timeout 60 alice.pub"
              ssh-keygen -L -f alice-cert.pub  # which verifies the signature
              rm alice-cert.pub
            done"""
        subprocess.run(["sh", "-ec", script], cwd=self.folder, check=True)


unittest.main(verbosity=2)
