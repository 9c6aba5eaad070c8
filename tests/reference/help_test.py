"""What the programs say to somebody who asks for help, or makes an everyday mistake. Takes the folder of the programs."""

import json
import pathlib
import re
import shutil
import sys
import unittest

from local_quorum import Quorum

PROGRAMS = ("quorate", "quorate-node", "quorate-gateway", "quorate-acme", "quorate-prober", "quorate-sim")
REPOSITORY = pathlib.Path(__file__).resolve().parents[2]


def commands_of(command, name):
    yield name
    for below in command.get("commands", []):
        yield from commands_of(below, f"{name} {below['name']}")


def out(line, exit=0):
    return q.run(line, exit).stdout


def complaint(line, exit=2):
    return q.run(line, exit).stderr


class Help(unittest.TestCase):
    def test_it_fits_the_screen_and_has_no_notation_of_the_parser(self):
        for program in PROGRAMS:
            for command in commands_of(json.loads(out(f"{program} --help-json")), program):
                with self.subTest(command):
                    text = out(f"{command} --help-all")
                    self.assertIn(f"Usage: {command} ", text)
                    self.assertNotRegex(text, r"\b(U?INT|FLOAT|REQUIRED|Excludes|Needs:)|:\{|\.\.\. \.\.\.")
                    # sshd_config can't continue a line.
                    self.assertEqual([line for line in text.splitlines() if len(line) > 100 and "AuthorizedPrincipals" not in line], [])

    def test_the_usual_comes_first(self):
        self.assertRegex(out("quorate --help"), r"(?s)Everyday:.* sign .* decline .*Setting up:\n  dev .*Administering:.*Gateways:")
        self.assertRegex(out("quorate x509-cert --help"), r"(?s)--csr .*--token .*--json ")
        self.assertIn("Revoking is final", out("quorate revoke --help"))
        self.assertRegex(" ".join(out("quorate revoke --help").split()), r"--except NAME [^-]*\(may be repeated\)")

    def test_a_values_name_may_have_a_colon(self):
        self.assertIn("--listen HOST:PORT ", out("quorate-node init --help"))

    def test_what_is_rarely_needed_is_only_in_the_whole_help_and_the_man_page(self):
        for command, name in (("quorate", "introduce"), ("quorate", "blame"), ("quorate request", "nonce"), ("quorate dev up", "--rude"),
                              ("quorate sign", "--record"), ("quorate root refresh", "--leave-behind"), ("quorate-node", "custody"),
                              ("quorate-node dismiss", "--yes")):
            with self.subTest(name):
                self.assertNotIn(f"\n  {name} ", out(f"{command} --help"))
                self.assertIn(f"`{command} --help-all`", out(f"{command} --help"))
                self.assertIn(f"\n  {name} ", out(f"{command} --help-all"))
                self.assertIn(name, out(f"{command.split()[0]} --man-page 2026-01-31").replace("\\", ""))

    def test_help_and_version_are_commands_too(self):
        for program in PROGRAMS:
            self.assertEqual(out(f"{program} help"), out(f"{program} --help"))
            self.assertEqual(out(f"{program} version"), out("quorate --version"))
        self.assertRegex(out("quorate --version"), r"^\d+\.\d+\.\d+( \(commit [0-9a-f]{8,}(, modified)?\))?\n$")
        self.assertEqual(out("quorate help root create"), out("quorate root create --help"))
        self.assertIn("did you mean `sign`?", complaint("quorate help sing"))


class Messages(unittest.TestCase):
    def setUp(self):
        q.start(*set(q.names()) - set(q.running))

    def test_an_operators_slip_is_named(self):
        q.run("touch bob.card")
        for line, words in (("status q/nodes/alpha", "`quorate-node check DIR`.*`quorate status`"), ("run q/nodes/alpha", "already runs"),
                            ("admit bob.card", "DIR is missing"), ("dismiss bob", "DIR is missing"),
                            ("admit q/nodes/alpha", "CARD is required")):
            with self.subTest(line):
                self.assertRegex(complaint(f"quorate-node {line}"), words)

    def test_verify_gives_the_line_that_checks_a_files_signature(self):
        q.run("date >'a file' && quorate sign --root files 'a file'")
        line = re.search("next: `(.*)`", complaint("quorate verify 'a file.sig'"))[1]
        self.assertIn("Good", out(line.replace("ROOT", "files")))

    def test_a_refusal_gives_its_reason_first_and_once(self):
        said = q.run("quorate ssh-cert -n root -o - q/client/requester.pub --json", 1)
        self.assertRegex(said.stderr, "^quorate: refused: principal_not_allowed: principal root is not")
        self.assertEqual(said.stderr.count("principal root is not"), 1)
        self.assertGreaterEqual(sum("principal root" in node["reason"] for node in json.loads(said.stdout)["error"]["nodes"]), 2)

    def test_advice_names_the_installed_page(self):
        page = q.folder / "usr/share/doc/quorate/docs/reference/codes.md"
        shutil.copytree(REPOSITORY / "docs/reference", page.parent)
        q.run(f"mkdir usr/bin && cp {q.programs}/quorate usr/bin && quorate audit pull")
        self.assertIn(str(page), complaint("usr/bin/quorate audit show --code nonsense"))

    def test_status_shows_versions_and_begins_with_an_outage(self):
        self.assertEqual(out("quorate status").count(f"version {out('quorate --version').split()[0]}"), 3)
        self.assertNotIn("Nothing can be signed", out("quorate status --nodes alpha --page page; cat page"))
        q.kill("bravo")
        self.assertNotIn("Nothing can be signed", out("quorate status --page page; cat page"))
        q.kill("charlie")
        self.assertRegex(out("quorate status --page page", 3), "^Nothing can be signed.*quorate doctor")
        self.assertRegex(out("cat page"), r"as of \d{4}-\d\d-\d\d .*Nothing can be signed.*quorate doctor.*<h2>Nodes.*<h2>Roots.*<table>")

    def test_check_warns_where_certificates_outlive_the_personal_data(self):
        q.allow_servers("long")
        q.edit("policy.toml", lambda text: text.replace('max_validity = "1d" }', 'max_validity = "1825d" }'))
        q.edit("node.toml", lambda text: 'keep_texts = "374d"\n' + text, ["alpha"])
        q.edit("node.toml", lambda text: 'keep_texts = "1833d"\n' + text, ["bravo"])
        self.assertRegex(out("quorate-node check q/nodes/alpha"), "`keep_texts` is below 1833 days.*profile long")
        self.assertNotIn("keep_texts", out("quorate-node check q/nodes/bravo; quorate-node check q/nodes/charlie"))

    def test_the_three_commands_that_dev_up_suggests_work(self):
        self.addCleanup(q.run, "quorate dev down --dir other", None)
        lines = out("quorate dev up --dir other --custody file").partition("What to type next:\n")[2]
        self.assertEqual(lines.count("\n"), 3)
        self.assertIn("user certificate", out(f"set -e\n{lines}ssh-keygen -L -f alice-cert.pub"))


if __name__ == "__main__":
    with Quorum(sys.argv.pop(1)) as q:
        q.make(3)
        unittest.main()
