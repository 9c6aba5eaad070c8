"""The codes and messages by which docs/run/incidents.md is sorted are ones that the programs have."""

import re
import unittest

from pages import REPOSITORY

# Sections whose first column has what other programs say.
OF_OTHERS = ("Servers refuse everybody",)


def sources():
    """As one text, in which a string that is continued on the next line is whole."""
    files = [file for top in ("crypto", "platform", "proto", "node", "client") for file in (REPOSITORY / top).rglob("*")
             if file.suffix in (".cpp", ".h", ".inc")]
    return re.sub(r'"\s*\n\s*"', "", "\n".join(file.read_text() for file in files))


class Messages(unittest.TestCase):
    def test_the_programs_say_what_the_page_quotes(self):
        known = sources()
        quoted = []
        for section in (REPOSITORY / "docs/run/incidents.md").read_text().split("\n## "):
            if not section.startswith(OF_OTHERS):
                for cell in re.findall(r"^\| (.*?) \|", section, re.MULTILINE):
                    quoted += re.findall(r"`([a-z_]+)`", cell) + re.findall(r'"(.*?)"', cell)
        self.assertGreater(len(quoted), 20)
        self.assertEqual([words for words in quoted if words not in known], [])


if __name__ == "__main__":
    unittest.main()
