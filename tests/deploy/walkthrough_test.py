"""Runs docs/tutorials/deploy.md and docs/how-to/operations.md as they stand: every line with a prompt, on the machine and as the
person that the prompt names. Each machine is a real systemd in namespaces of its own (machines.py).

    walkthrough_test.py BIN [PAGE...]

Comments in the page, which readers don't see, say what a reader is told in words:

    <!-- also: bravo charlie -->      the next block is run there too, with their names in alpha's place
    <!-- carry: alpha:a.txt to alice@desk -->      somebody sends a file
"""

import os
import re
import sys

from machines import Machines, why_not

SKIPPED = 77
REPOSITORY = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", ".."))
PROMPT = re.compile(r"^(?:(?P<user>\w+)@)?(?P<machine>\w+)[#$] (?P<command>.*)$")
HERE_DOCUMENT = re.compile(r"<<'?(\w+)'?")
PARTS = re.compile(r"<!-- (\w+):? ?(.*?) ?-->|^```console\n(.*?)^```", re.DOTALL | re.MULTILINE)


def commands_of(lines):
    """(user, machine, command) for each prompt in a block; what stands between is output."""
    lines = iter(lines)
    for line in lines:
        found = PROMPT.match(line)
        if not found:
            continue
        command = found["command"]
        end = HERE_DOCUMENT.search(command)
        while end and command.rsplit("\n", 1)[-1] != end[1]:
            command += "\n" + next(lines)
        yield found["user"] or "root", found["machine"], command


def steps_of(text):
    """The page in its order: ("run", user, machine, command) and ("carry", sources, targets)."""
    also = []
    for part in PARTS.finditer(text):
        word, rest, block = part.groups()
        if word == "also":
            also = rest.split()
        elif word == "carry":
            sources, targets = rest.split(" to ")
            yield "carry", sources.split(), targets.split()
        elif block is not None:
            commands = list(commands_of(block.splitlines()))
            for user, machine, command in commands:
                yield "run", user, machine, command
            for other in also:
                for user, machine, command in commands:
                    yield "run", user, other, command.replace(machine, other)
            also = []


def person(place):
    user, _, machine = place.rpartition("@")
    return user or "root", machine


def carry(machines, sources, targets):
    for source in sources:
        place, name = source.split(":")
        user, machine = person(place)
        content = machines[machine].run(f"cat {name}", user=user).stdout
        for target in targets:
            user, machine = person(target)
            machines[machine].run(f"cat >{name}", user=user, stdin=content)


def checkout(programs):
    """What every machine finds in /root: as much of a checkout as the page needs, with this build's programs."""
    return {"/root/deploy": os.path.join(REPOSITORY, "deploy"), "/root/build/release/bin": programs}


def prepare(machine):
    # A leak checker can't look into a process that the units' system call filter protects.
    machine.run("mkdir -p /etc/systemd/system.conf.d && printf '[Manager]\\n"
                "DefaultEnvironment=ASAN_OPTIONS=detect_leaks=0\\n' "
                ">/etc/systemd/system.conf.d/test.conf && systemctl daemon-reload")
    if machine.name == "desk":
        machine.run("useradd --create-home alice && install -m 755 build/release/bin/quorate /usr/bin/ && "
                    "install -d -m 700 -o alice -g alice /home/alice/.ssh")


def main():
    programs = os.path.abspath(sys.argv[1])
    pages = sys.argv[2:] or [os.path.join(REPOSITORY, page) for page in ("docs/tutorials/deploy.md", "docs/how-to/operations.md")]
    missing = why_not()
    if missing:
        print(f"SKIPPED: this machine can't lend itself to others: {missing}")
        return SKIPPED
    steps = []
    for page in pages:
        with open(page, encoding="utf-8") as file:
            steps += steps_of(file.read())
    ran = 0
    with Machines(["alpha", "bravo", "charlie", "desk"], checkout(programs)) as machines:
        for machine in machines:
            prepare(machine)
        for kind, *step in steps:
            if kind == "carry":
                carry(machines, *step)
                continue
            user, machine, command = step
            print(f"{user}@{machine}: {command}", flush=True)
            try:
                done = machines[machine].run(command, user=user)
            except RuntimeError as error:
                print(error)
                print(machines[machine].run("journalctl --no-pager | tail -n 40", check=False).stdout)
                return 1
            print(done.stdout + done.stderr, flush=True)
            ran += 1
    if ran < 20:
        print(f"only {ran} commands were found in {', '.join(pages)}")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
