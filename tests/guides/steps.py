"""Plays a test's steps one after the other on one company. A failure shows what was printed and the nodes' logs, and only the steps
that need the failed one are left out."""

import sys
import time
import traceback

from terminal import PATIENCE_S


class Steps:
    def __init__(self):
        self.all = {}
        self.results = {}

    def step(self, *needs):
        """Decorates a function that takes the company. `needs` are earlier steps."""
        def add(function):
            self.all[function.__name__] = function, [one.__name__ for one in needs]
            return function
        return add

    def with_needs(self, names):
        return set(names).union(*(self.with_needs(self.all[name][1]) for name in names))

    def play(self, company, names):
        """All steps, or those that are named and what they need. Returns whether all went well."""
        wanted = self.with_needs(names or self.all)
        try:
            for name, (function, needs) in self.all.items():
                if name in wanted:
                    self.results[name] = self.play_one(company, function, needs)
        finally:
            failed = [name for name, result in self.results.items() if result != "ok"]
            company.close(keeps_files=bool(failed))
        for name in failed:
            print(f"{self.results[name]}: {name}")
        return not failed

    def play_one(self, company, function, needs):
        if any(self.results[need] != "ok" for need in needs):
            return "NOT PLAYED"
        print(f"=== {function.__name__}", flush=True)
        began = time.monotonic()
        try:
            company.start_stopped_nodes()
            function(company)
            for node in company.nodes.values():
                if node.has_ended:
                    raise node.failure("has ended")
        except Exception:
            print(f"=== FAILED: {function.__name__}")
            traceback.print_exc(file=sys.stdout)
            print(company.abandon() + company.last_logs(), flush=True)
            return "FAILED"
        print(f"  ok, after {time.monotonic() - began:.0f} s", flush=True)
        return "ok"


def expect(words, text):
    assert words in text, f"expected {words!r} in:\n{text}"


def same(found, expected):
    assert found == expected, f"expected {expected!r}, found {found!r}"


def awaited(words, read):
    """For what a node shows only at its next look around. Each reading starts a program, which is pause enough."""
    end = time.monotonic() + PATIENCE_S / 5
    while words not in (text := read()) and time.monotonic() < end:
        pass
    expect(words, text)
    return text
