#!/usr/bin/env python3
"""Plants names that clash where files are compiled as one, and sees script/lint-names find them."""

import tempfile
import unittest

from small_tree import run, write


def source(text):
    return f"namespace quorate::node {{\nnamespace {{\n{text}\n}}  // namespace\n}}  // namespace quorate::node\n"


ROOM = {
    "node/core/CMakeLists.txt":
        "quorate_module(node/core\n  SOURCES a.cpp  # one\n    b.cpp\n  ALONE alone.cpp other.cpp\n  PUBLIC sodium)\n",
}

# What stands in a.cpp and in b.cpp, and the name that is found.
CLASHES = [
    ("constexpr int limit = 3;", "constexpr int limit = 4;", "limit"),
    ("int sum(const Row& row, int most = 3) { return 0; }", "int sum(const Row& other, int least) { return 1; }", "sum"),
    ("struct World {\n  int a;\n};", "class World final {};", "World"),
    ("using Rows = std::vector<Row>;", "using Rows = std::list<Row>;", "Rows"),
    ("enum class Kind { one };", "struct Kind {};", "Kind"),
    ("RC_GTEST_PROP(Sums, AddUp, (int a)) { const int b = a; }", "RC_GTEST_PROP(Sums, AddUp, (int b)) {}", "Sums_AddUp"),
]
FINE = [
    ("int sum(int a) { return a; }", "int sum(const Row& row) { return 0; }"),
    ("using Rows = std::vector<Row>;", "using Rows = std::vector<Row>;"),
    ("int one() { const int local = 1; return local; }", "int two() { const int local = 2; return local; }"),
    ("struct One {\n  int size;\n};", "struct Two {\n  int size;\n};"),
    ("struct World;", "struct World;"),
    ("TEST(Sums, AddUp) { const int a = 1; }", "TEST(Sums, Differ) { const int a = 1; }"),
    ("RC_GTEST_PROP(Sums, AddUp, (int a)) { const int c = a; }", "RC_GTEST_PROP(Sums, Differ, (int a)) { const int c = a; }"),
]


class LintNames(unittest.TestCase):
    def found(self, tree):
        with tempfile.TemporaryDirectory() as root:
            write(root, {**ROOM, **tree})
            result = run("lint-names", root)
            self.assertEqual((result.returncode, result.stderr), (1 if result.stdout else 0, ""))
            return result.stdout

    def test_names_both_places_and_the_way_out(self):
        for one, other, name in CLASHES:
            with self.subTest(name):
                self.assertEqual(
                    self.found({"node/core/a.cpp": source(one), "node/core/b.cpp": source("\n" + other)}),
                    f"node/core/b.cpp:4: `{name}` also stands in node/core/a.cpp:3; both are compiled as one: "
                    "give it another name, or list the file as ALONE\n")

    def test_says_nothing_where_none_clashes(self):
        for one, other in FINE:
            with self.subTest(one):
                self.assertEqual(self.found({"node/core/a.cpp": source(one), "node/core/b.cpp": source(other)}), "")

    def test_names_a_function_that_hides_another_of_the_module(self):
        public = "namespace quorate::node {\nint sum(const Row& row) { return 0; }\n}  // namespace quorate::node\n"
        self.assertIn("`sum` also stands in node/core/a.cpp:2",
                      self.found({"node/core/a.cpp": public, "node/core/b.cpp": source("int sum(int a) { return a; }")}))

    def test_passes_over_what_is_compiled_by_itself(self):
        same = source("constexpr int limit = 3;")
        self.assertEqual(self.found({"node/core/a.cpp": same, "node/core/alone.cpp": same}), "")

    def test_lets_modules_have_the_same_names(self):
        same = source("constexpr int limit = 3;")
        self.assertEqual(self.found({"node/core/a.cpp": same, "node/store/c.cpp": same,
                                     "node/store/CMakeLists.txt": "quorate_module(node/store SOURCES c.cpp)\n"}), "")

    def test_finds_a_type_that_two_modules_define(self):
        same = "namespace quorate::node {\nstruct Params {\n  int size;\n};\n}\n"
        self.assertEqual(self.found({"node/core/a.h": same, "node/store/c.h": same}),
                         "node/store/c.h:2: the type `quorate::node::Params` is also defined in node/core/a.h:2\n")


if __name__ == "__main__":
    unittest.main()
