"""The examples in deploy/settings/ have the keys that their readers know, and the programs load them. Takes the folder of the programs.

Keys are compared by name, as they stand in the readers' source. That a key is in the right section shows only by loading, so not
for the alternatives that an example has commented out.
"""

import pathlib
import re
import shutil
import sys
import tomllib
import unittest

from local_quorum import Quorum

PROGRAMS = sys.argv.pop(1)
TREE = pathlib.Path(__file__).resolve().parents[2]
EXAMPLES = TREE / "deploy/settings"

WEB = "platform/text/settings.cpp"  # reads [web]
READERS = {
    "node.toml": ["node/config/*.cpp", WEB],
    "policy.toml": ["node/policy/*.cpp", "node/policy/rules.h"],
    "people.d/bob.toml": ["node/setup/person_file.cpp"],
    "gateway.toml": ["client/gateway/*.cpp", "client/gateway/login/settings.cpp", "client/gateway/server/status_page.cpp"],
    "gateway-policy.toml": ["proto/attestation/policy.cpp"],
    "acme.toml": ["client/acme/config.cpp", WEB],
    "defaults.toml": ["client/home/defaults.cpp"],
    "roster.toml": ["client/home/roster.cpp"],
    "trust.toml": ["client/revocation/next_bundle.cpp"],
}
# Keys that the file's author chooses.
FREE = {"node.toml": {"corp.example"}, "policy.toml": {"ref"}, "gateway-policy.toml": {"carol"}}

KEY = r'"([a-z][a-z0-9_]*)"'
WAYS_TO_READ = (
    r"(?:\.|->)(?:texts?|integers?|items|sections?|duration_s|size_bytes|rate|truth|address)"  # settings::Section
    r"(?:_or|_if_present|<[\w:]+>)?\(\s*" + KEY,
    r"\b(?:read_\w+|some_text|leave)\(\s*\*?\w+,(?: file,)?\s*" + KEY,  # a helper that is given the section
    r"std::string_view \w*key = (?:\w+\.has\()?" + KEY,
    r"\{" + KEY + r",\s*(?:&|\{Kind::)",  # a row of a table
)


def keys_of_reader(patterns):
    sources = [file.read_text() for pattern in patterns for file in TREE.glob(pattern)]
    return {key for source in sources for way in WAYS_TO_READ for key in re.findall(way, source)}


def keys_in(value):
    if isinstance(value, dict):
        return set(value) | keys_in(list(value.values()))
    return set().union(*map(keys_in, value)) if isinstance(value, list) else set()


def keys_of_example(text):
    alternatives = re.findall(r"^#([\w\[].*)", text, re.MULTILINE)
    return keys_in([tomllib.loads(part) for part in (text, *alternatives)])


class Examples(unittest.TestCase):
    def test_each_has_a_reader(self):
        self.assertEqual({str(file.relative_to(EXAMPLES)) for file in EXAMPLES.rglob("*.toml")}, set(READERS))

    def test_each_has_the_keys_of_its_reader(self):
        for name, patterns in READERS.items():
            with self.subTest(name):
                shown = keys_of_example((EXAMPLES / name).read_text()) - FREE.get(name, set())
                known = keys_of_reader(patterns)
                self.assertFalse(shown ^ known, f"the example lacks {sorted(known - shown)}; no reader knows {sorted(shown - known)}")

    def test_lines_fit(self):
        for name in READERS:
            self.assertEqual([line for line in (EXAMPLES / name).read_text().splitlines() if len(line) > 100], [], name)

    def test_the_programs_load_them(self):
        """None of these commands connects to an address in an example."""
        with Quorum(PROGRAMS) as quorum:
            copy = shutil.copytree(EXAMPLES, quorum.folder / "examples")
            quorum.run("umask 077; echo 123456 >examples/pin")
            quorum.run("quorate-node check examples")
            quorum.run("quorate defaults --home examples")
            quorum.run("quorate roster show --home examples")
            quorum.run("quorate-acme invite examples somebody")

            quorum.make(2)
            quorum.start(*quorum.names())
            bundle = quorum.json("trust propose examples/trust.toml --to examples/trust")
            gateway = copy / "gateway.toml"
            gateway.write_text(re.sub(r'first = "\w+"', f'first = "{bundle["sha256"]}"', gateway.read_text()))
            quorum.run("quorate-gateway check examples/gateway.toml")


if __name__ == "__main__":
    unittest.main()
