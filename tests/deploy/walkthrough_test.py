"""Runs the set-up of docs/run/local-files.md as it stands: every line with a prompt, on the machine and as the
person that the prompt names. Each machine is a real systemd in namespaces of its own (machines.py). tests/guides/pages.py says how
a page is read.

    walkthrough_test.py BIN [PAGE...]
"""

import os
import sys

from machines import Machines, why_not

sys.path.append(os.path.join(os.path.dirname(__file__), "..", "guides"))
from pages import REPOSITORY, Command, Typist, commands_in, machine_of, user_of  # noqa: E402
from terminal import Terminal  # noqa: E402

SKIPPED = 77
PAGES = [("docs/run/local-files.md", "Set up"), ("docs/run/deliver-alerts.md", "Tell")]
# tests/guides has promtool judge the files.
PROMETHEUS = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\nExecReload=/bin/true\n"
# What no page types on these machines: the units of the KRL and of the gateway, in their sandboxes.
SERVICES = r"""
alice@desk$ quorate ssh-cert && quorate audit pull && quorate audit verify && quorate audit trace ~/.ssh/id_ed25519-cert.pub
desk# runuser -u alice -- quorate root show revocations --format ssh >/etc/quorate/revocations.pub
desk# echo 'QUORATE_TRUST=file:///var/lib/quorate-trust' >/etc/quorate/krl.conf
desk# systemctl start quorate-krl
desk# systemctl enable --now quorate-krl.timer
desk# quorate krl show /var/lib/quorate-krl/revoked_keys
alice@desk$ quorate trust show | sed -n 's/^ *sha256 //p' >first
desk# cat >/etc/quorate/gateway.toml <<END
name = "https://wiki.example.com"
socket = "/run/quorate-gateway/socket"
policy = "policy.toml"
memory = "/var/lib/quorate-gateway/memory.db"

[trust]
first = "$(cat /home/alice/first)"
folder = "/var/lib/quorate-trust"

[[route]]
path = "/*"
resource = "wiki"
action = "read"
END
desk# cat >/etc/quorate/policy.toml <<END
[require]
rule = "releases"
END
desk# quorate-gateway check /etc/quorate/gateway.toml
desk# systemctl enable --now quorate-gateway
desk# runuser -u quorate-sshd -- curl --fail --silent --show-error --retry 20 --retry-all-errors --retry-delay 1 \
        --unix-socket /run/quorate-gateway/socket -X POST http://wiki.example.com/quorate/challenge
desk# systemctl reload quorate-gateway
"""


class People(Typist):
    def __init__(self, machines):
        super().__init__()
        self.machines = machines

    def start(self, command):
        words = self.machines[machine_of(command.place)].words_for(self.filled_in(command.line), user_of(command.place))
        return Terminal(words, f"{command.place}: {command.line}")

    def carry(self, source, name, target):
        content = self.machines[machine_of(source)].run(f"set -o pipefail; tar -c {name} | base64", user=user_of(source)).stdout
        self.machines[machine_of(target)].run("base64 -d | tar -x --no-same-owner", user=user_of(target), stdin=content)


def checkout(programs):
    """What every machine finds in /root: as much of a checkout as it takes to install this build's programs."""
    return {"/root/deploy": os.path.join(REPOSITORY, "deploy"), "/root/build/release/bin": programs}


def prepare(machine):
    # A leak checker can't look into a process that the units' system call filter protects.
    machine.run("mkdir -p /etc/systemd/system.conf.d && printf '[Manager]\\n"
                "DefaultEnvironment=ASAN_OPTIONS=detect_leaks=0\\n' "
                ">/etc/systemd/system.conf.d/test.conf && deploy/install")
    if machine.name == "desk":
        machine.run("useradd --create-home alice && cat >/etc/systemd/system/prometheus.service && systemctl daemon-reload && "
                    "systemctl start prometheus", stdin=PROMETHEUS)


def main():
    programs = os.path.abspath(sys.argv[1])
    pages = [(os.path.abspath(page),) for page in sys.argv[2:]] or PAGES
    missing = why_not()
    if missing:
        print(f"SKIPPED: this machine can't lend itself to others: {missing}")
        return SKIPPED
    with Machines(["alpha", "bravo", "charlie", "desk"], checkout(programs)) as machines:
        for machine in machines:
            prepare(machine)
        people = People(machines)
        try:
            for page in pages:
                people.type_page(*page)
            if pages == PAGES:
                for place, line in commands_in(SERVICES):
                    people.type(Command(place, line))
        except (AssertionError, RuntimeError) as error:
            print(error, people.abandon(), sep="\n")
            for machine in machines:
                print(f"--- {machine.name}\n" + machine.run("journalctl --no-pager | tail -n 25", check=False).stdout)
            return 1
    if len(people.typed) < 20:
        print(f"only {len(people.typed)} commands were found in {pages}")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
