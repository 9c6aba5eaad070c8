"""Reads the commands out of a page's `console` blocks, and types them in their order.

A prompt names the place: `alice@desk$` is Alice on desk, and `alpha#` is root on alpha. Lines without a prompt are output.
Comments in the page, which readers don't see, say what a reader is told in words:

    <!-- also: bravo charlie -->                  the next block is typed for these too, with their names in alpha's place
    <!-- again: db2 for db1 -->                   the next block is typed once more, with the first name in the place of the second
    <!-- carry: alpha:a.card to alice@desk -->    somebody sends a file or a folder
    <!-- send: deck:a.card to desk -->            the same, while the command that wrote it still runs
    <!-- call: desk den -->                       those who run `setup quorum` on these machines read each other their codes
    <!-- exit: 1 0 -->                            the commands of the next block end with these codes; the last is for the rest
    <!-- wait: desk -->                           the command that waits on this machine ends before the page goes on

A `quorate` command that waits for others stays open while they go on. It must have ended before its machine is used again.
"""

import dataclasses
import pathlib
import re

REPOSITORY = pathlib.Path(__file__).resolve().parents[2]
PROMPT = re.compile(r"((?:\w+@)?\w+)[#$] (.*)")
HERE_DOCUMENT = re.compile(r"(?<!<)<<'?(\w+)'?")
PARTS = re.compile(r"<!-- (\w+): (.*?) -->|^```console\n(.*?)^```|^## ([^\n]*)", re.DOTALL | re.MULTILINE)
STAYS_OPEN = re.compile(r"^quorate (.* --wait|setup (quorum|node|tls))\b|^quorate-gateway init")
IS_WAITING = r"waiting for the operator|waits for approvals|Type the code|Waiting for"
LINK = "qr1-AbC3..."
# Placeholders of the pages, and where an earlier command prints their values.
PRINTED = {LINK: r"\b(qr1-[\w-]{20,})", "5b1e77c019aa02d4": r"change ([0-9a-f]+) waits"}


@dataclasses.dataclass
class Command:
    place: str
    line: str
    exit: int = 0
    output: str = ""  # once it has ended


def user_of(place):
    return place.rpartition("@")[0] or "root"


def machine_of(place):
    return place.rpartition("@")[2]


def commands_in(block):
    lines = iter(block.splitlines())
    for line in lines:
        if not (found := PROMPT.fullmatch(line)):
            continue
        place, command = found.groups()
        while command.endswith("\\"):
            command = command[:-1] + next(lines).lstrip()
        end = HERE_DOCUMENT.search(command)
        while end and command.rsplit("\n", 1)[-1] != end[1]:
            command += "\n" + next(lines)
        yield place, command


def steps_of(page, successors=None):
    """(heading, kind, what) for each step of a page. The heading of the page's beginning is "". `successors` has those who
    type in the place of replaced ones."""
    heading, also, exits = "", [], [0]
    for word, rest, block, title in PARTS.findall((REPOSITORY / page).read_text()):
        if title:
            heading = title
        elif word == "also":
            also = [("alpha", name) for name in rest.split()]
        elif word == "again":
            also = [tuple(reversed(rest.split(" for ")))]
        elif word == "exit":
            exits = [int(one) for one in rest.split()]
        elif word:
            assert word in ("carry", "send", "call", "wait"), f"{page}: a comment that means nothing: {word}"
            yield heading, word, rest
        else:
            for written, name in [("alpha", "alpha"), *also]:
                for number, (place, line) in enumerate(commands_in(block)):
                    exit = exits[:number + 1][-1]
                    place = place.replace(written, name)
                    yield heading, "type", Command((successors or {}).get(place, place), line.replace(written, name), exit)
            also, exits = [], [0]


def read_out_codes(terminals):
    codes = {terminal: terminal.wait_for(r"Read out the code for (\S+): (\S+)\s").groups() for terminal in terminals}
    for terminal in terminals:
        for node, code in sorted(set(codes.values()) - {codes[terminal]}):
            terminal.wait_for(f"Type the code for {node}: ")
            terminal.type(code)


class Typist:
    """Subclasses say how a command starts and how a file travels."""

    def __init__(self):
        self.open = {}  # by machine: (Command, Terminal)
        self.typed = []
        self.seen = set()  # (page, heading)
        self.successors = {}
        self.answers = {}  # placeholder: text, or a function that finds it out

    def filled_in(self, line):
        for placeholder, answer in self.answers.items():
            if placeholder in line:
                line = line.replace(placeholder, answer() if callable(answer) else answer)
        return line

    def start(self, command):
        """A Terminal, or None if the command has been played already."""
        raise NotImplementedError

    def carry(self, source, name, target):
        raise NotImplementedError

    def type_page(self, page, *headings, finishes=True):
        """All of the page, or the sections whose headings begin like these. Returns the commands."""
        first = len(self.typed)
        unused = set(headings)
        for heading, kind, what in steps_of(page, self.successors):
            wanted = {one for one in headings if heading == one or (one and heading.startswith(one))}
            if headings and not wanted:
                continue
            unused -= wanted
            self.seen.add((page, heading))
            if kind == "type":
                self.type(what)
            elif kind == "wait":
                self.finish(what)
            elif kind == "call":
                read_out_codes([self.open[machine][1] for machine in what.split()])
                self.finish(*what.split())
            else:
                sources, targets = what.split(" to ")
                for source, name in (one.split(":") for one in sources.split()):
                    if kind == "carry":
                        self.finish(machine_of(source))
                    for target in targets.split():
                        self.carry(source, name, target)
        assert not unused, f"{page} has nothing to type under {unused}"
        if finishes:
            self.finish(*self.open)
        return self.typed[first:]

    def type(self, command):
        self.finish(machine_of(command.place))
        print(f"  {command.place}: {command.line}", flush=True)
        self.typed.append(command)
        if not (terminal := self.start(command)):
            return
        self.open[machine_of(command.place)] = command, terminal
        if STAYS_OPEN.search(command.line):
            terminal.wait_for(IS_WAITING)
        else:
            self.finish(machine_of(command.place))

    def finish(self, *machines):
        for machine in machines:
            if machine in self.open:
                command, terminal = self.open.pop(machine)
                command.output = terminal.finish(command.exit)
                for placeholder, pattern in PRINTED.items():
                    if found := re.search(pattern, command.output):
                        self.answers[placeholder] = found[1]

    def abandon(self):
        """After a failure. Returns what the commands that were still open have printed."""
        text = ""
        while self.open:
            terminal = self.open.popitem()[1][1]
            terminal.kill()
            text += f"--- still open: {terminal.title}\n{terminal.text}\n"
        return text
