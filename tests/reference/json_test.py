"""The examples of docs/reference/json.md have the fields and types that the programs print."""

import json
import pathlib
import sys
import tomllib
import unittest

from local_quorum import Quorum
from policy_text import profile

PROGRAMS = sys.argv.pop(1)
EXAMPLES = tomllib.loads(pathlib.Path(__file__).with_name("json_examples.toml").read_text())["example"]


def differences(shown, real, path=""):
    """An empty list or object in an example stands for any. An element that it shows must fit one of the real ones."""
    if type(shown) is not type(real):
        return [f"{path} is {json.dumps(real)}, unlike {json.dumps(shown)}"]
    if isinstance(shown, list):
        return [line for one in shown
                for line in min((differences(one, other, path + "[]") for other in real), key=len, default=[f"{path} is empty"])]
    if isinstance(shown, dict) and shown:
        return ([f"the example lacks {path}.{key}: {json.dumps(real[key])}" for key in real if key not in shown]
                + [f"the program prints no {path}.{key}" for key in shown if key not in real]
                + [line for key in shown if key in real for line in differences(shown[key], real[key], f"{path}.{key}")])
    return []


class Examples(unittest.TestCase):
    def test_a_changed_field_is_noticed(self):
        for real in ([], [{}], [{"serial": 1}], [{"serial": "1", "new": 2}]):
            self.assertTrue(differences([{"serial": "7"}], real), real)

    def test_the_programs_print_these_fields(self):
        q = self.enterContext(Quorum(PROGRAMS))
        q.make(3)
        q.allow_servers("tls")
        q.add_policy(profile("tls-crl", "tls", "crl", groups=["keepers", "requesters"]))
        self.addCleanup(q.run, "quorate dev down --dir q")
        for example in EXAMPLES:
            with self.subTest(example["title"]):
                if "before" in example:
                    q.run(example["before"])
                real = json.loads(q.run(example["command"] + " --json", example.get("exit", 0)).stdout)
                if wrong := differences(json.loads(example["output"]), real):
                    self.fail("correct json_examples.toml, and run script/docs:\n" + "\n".join(wrong))


if __name__ == "__main__":
    unittest.main()
