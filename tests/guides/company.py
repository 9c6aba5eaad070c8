"""The machines of the guides, each a folder with its own /etc, /var/lib and homes. All programs are real, and listen on loopback.

A command is typed as the page has it, but for this:

  - paths lead into the machine's folder, addresses to loopback, and placeholders get the values in `answers`;
  - there is one user, so `runuser` and `install -o` name nobody;
  - `systemctl` runs the commands in the unit's file, a timer fires once, and `apt install` restarts the node as the package does;
  - `setup quorum` and `setup node` get --dir in place of --ssh, and `enroll` gets --prefix and --name;
  - to save time, RSA keys have 2048 bits, and only the nodes in `with_hsm` use SoftHSM.
"""

import collections
import contextlib
import getpass
import json
import os
import pathlib
import re
import select
import shlex
import shutil
import signal
import socket
import subprocess
import tempfile

from pages import LINK, REPOSITORY, Typist, machine_of, user_of
from terminal import PATIENCE_S, Terminal

OLGA, OMAR, OONA = "olga@desk", "omar@den", "oona@loft"
ALICE, LOCAL_FILES = "alice@desk", "docs/run/local-files.md"
OPERATORS = ("alpha", "bravo", "charlie")
FOLDERS = ("etc/quorate", "etc/prometheus", "etc/nginx/conf.d", "etc/ssh/sshd_config.d", "var/lib/quorate", "tmp")
ELSEWHERE = re.compile(r"(?<![\w./~-])/(?:usr/bin/(?=quorate)|usr/libexec/quorate/|(?:etc|var/lib|home)/)"
                       r"|(?<![\w.])[a-z]+\.example:\d+|https?://trust\.corp\.example(?!/tls)")
# Only writes down what a program asks of the system, so that nothing reaches the real one.
STAND_IN = '#!/bin/sh\necho "${0##*/} $*" >>"$HOME/asked-of-the-system"\n'


class Company(Typist):
    def __init__(self, programs, with_hsm=(), has_tls=True):
        super().__init__()
        self.programs = pathlib.Path(programs).resolve()
        self.with_hsm, self.has_tls = with_hsm, has_tls
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="quorate-guides-"))
        self.members = list(OPERATORS)
        self.nodes = {}  # those that run
        self.starts = collections.Counter()
        self.logs = {}  # of each node's last start
        self.ports = {}
        self.detached = {}  # by the operator's machine: the node that a set-up has started, and that is not in `nodes` yet
        self.has_own_clocks = False
        self.at_the_end = []
        (self.folder / "bin").mkdir()
        for name in ("systemctl", "apt"):
            (self.folder / "bin" / name).write_text(STAND_IN)
            (self.folder / "bin" / name).chmod(0o755)

    def close(self, keeps_files):
        self.abandon()
        for name in self.detached.values():
            self.stop_detached(name)
        for node in self.nodes.values():
            node.kill()
        for act in self.at_the_end:
            act()
        if keeps_files:
            print(f"the machines' files are kept in {self.folder}")
        else:
            shutil.rmtree(self.folder)

    # Places.

    def path(self, machine, inside=""):
        top = self.folder / machine
        if not top.exists():
            for folder in FOLDERS:
                (top / folder).mkdir(parents=True, exist_ok=True)
        return top / inside.lstrip("/")

    def home(self, place):
        home = self.path(machine_of(place), "root" if user_of(place) == "root" else f"home/{user_of(place)}")
        for folder in (".ssh", ".config"):
            (home / folder).mkdir(0o700, parents=True, exist_ok=True)
        return home

    def address(self, written):
        if written not in self.ports:
            # It stays bound and never listens. So a node can take the port, and nobody else gets it while the node is stopped.
            kept = socket.socket()
            kept.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            kept.bind(("127.0.0.1", 0))
            self.at_the_end.append(kept.close)
            self.ports[written] = kept.getsockname()[1]
        return f"127.0.0.1:{self.ports[written]}"

    def localized(self, place, line):
        def here(found):
            if found[0].startswith("http"):
                return f"file://{self.path('desk', 'var/lib/quorate-trust')}"
            if not found[0].startswith("/"):
                return self.address(found[0])
            outside = {"/usr/bin/": self.programs, "/usr/libexec/quorate/": REPOSITORY / "deploy/notify"}
            return f"{outside.get(found[0]) or self.path(machine_of(place), found[0])}/"
        # The temporary folder may itself lie below /home or /var/lib.
        return ELSEWHERE.sub(lambda found: found[0] if line.startswith(str(self.folder), found.start()) else here(found), line)

    def options(self, place):
        environment = {name: value for name, value in os.environ.items() if name.endswith(("SAN_OPTIONS", "SYMBOLIZER_PATH"))}
        environment |= {"HOME": str(self.home(place)), "USER": user_of(place), "LANG": "C.UTF-8",
                        "TMPDIR": str(self.path(machine_of(place), "tmp")),
                        "PATH": f"{self.folder}/bin:{self.programs}:{os.environ['PATH']}:/usr/sbin"}
        if self.has_own_clocks:
            environment |= {"LD_PRELOAD": str(self.programs / "../tests/lifecycle/libquorate_moved_clock.so"),
                            "QUORATE_TEST_CLOCK": str(self.path(machine_of(place), "clock"))}
        return {"cwd": self.home(place), "env": environment}

    # Commands of the test's own, which are not counted.

    def terminal(self, place, line):
        line = self.localized(place, line)
        return Terminal(["bash", "-c", line], f"{place}: {line}", **self.options(place))

    def run(self, place, line, exit=0):
        """Without a terminal. `exit=None`: however it ends."""
        line = self.localized(place, line)
        done = subprocess.run(["bash", "-c", line], stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace",
                              timeout=PATIENCE_S, start_new_session=True, **self.options(place))
        assert exit in (None, done.returncode), \
            f"{place}: {line}\nended with {done.returncode}, not with {exit}. It printed:\n{done.stdout}{done.stderr}"
        return done

    def json(self, place, line, exit=0):
        done = self.run(place, f"{line} --json", exit)
        assert done.stdout.startswith("{"), f"{place}: {line} --json\nprinted no JSON:\n{done.stdout}{done.stderr}"
        return json.loads(done.stdout)

    def carry(self, source, name, target):
        sent = self.home(source) / name
        if sent.is_dir():
            shutil.copytree(sent, self.home(target) / name, dirs_exist_ok=True)
        else:
            shutil.copy(sent, self.home(target) / name)

    def join(self, place, name, options="", to=None):
        """For nodes with local files. The card is then with the operators."""
        self.carry(ALICE, "corp-public", place)
        self.run(place, f"quorate join {name} {options} --roster corp-public/roster.toml -o {name}.card"
                        " && cat corp-public/known_hosts >>~/.ssh/known_hosts")
        for node in to or self.members:
            self.carry(place, f"{name}.card", node)

    def admit(self, words, at=None):
        for node in at or self.members:
            done = self.run(node, f"quorate-node admit /var/lib/quorate/{node} {words} --yes")
            assert f"In force at {node}." in done.stdout, done.stdout

    def set_up_with_local_files(self):
        self.type_page(LOCAL_FILES, "Set up")
        self.join("bob@laptop", "bob")
        self.admit("bob.card --group engineers")
        for place in (ALICE, "bob@laptop"):
            self.run(place, "quorate ssh-cert")

    def join_by_link(self, place, name, to=OLGA):
        self.run(place, f"quorate join {name} --to {self.answers[LINK]} -o {name}.card")
        self.carry(place, f"{name}.card", to)

    def agree(self, line, proposer=OLGA, approver=OMAR):
        """Returns what the approver has seen."""
        self.terminal(proposer, line).finish(1)
        return self.terminal(approver, "quorate approve --all").finish()

    def add_engineer(self, place, name):
        self.join_by_link(place, name)
        self.agree(f"quorate admit {name}.card --group engineers")
        self.run(place, "quorate ssh-cert")

    # Commands of the pages.

    def start(self, command):
        place, line = command.place, self.filled_in(command.line)
        if line.startswith(("quorate setup quorum", "quorate setup node")):
            line = self.without_ssh(place, line)
        if line.startswith("quorate enroll"):
            line += f" --prefix {self.path(place)} --name {place}"
        if line.startswith("quorate setup tls"):
            line += " --algorithm rsa-2048"
        line = line.removeprefix("runuser -u quorate-client -- ").replace("install -o quorate-node ", "install ")
        if place not in self.with_hsm:
            line = line.replace("--custody pkcs11", "--custody file")
        if line.startswith("systemctl "):
            _, verb, *names = line.replace(" --now", "").split()
            for name in names:
                self.systemctl(place, verb, name)
            return None
        if line.startswith("apt install "):
            return self.systemctl(place, "restart", f"quorate-node@{place}") if "quorate-node" in line else None
        if line.startswith("quorate-node run "):  # until it listens, and then Ctrl-C
            terminal = self.terminal(place, f"exec {line}")
            self.at_the_end.append(terminal.kill)
            terminal.wait_for("listening on")
            terminal.send(signal.SIGINT)
            return terminal
        if line.startswith("quorate setup timer"):
            self.terminal(place, f"{line} --home /var/lib/quorate-client --to /var/lib/quorate-trust --no-start").finish()
            return self.systemctl(place, "enable", "quorate-renew.timer")
        if line.startswith("quorate setup roots"):
            if not self.has_tls:
                self.terminal(place, f"{line} --without tls").finish()
                return None
            line += " --algorithm rsa-2048"
        if line.startswith("quorate-node accept ") and not self.has_tls:
            return None
        return self.terminal(place, line)

    def without_ssh(self, place, line):
        node = self.detached[machine_of(place)] = re.search(r"--ssh root@(\w+)", line)[1]
        folder = self.path(node, "var/lib/quorate")
        for usual, own in (("client", "timer"), ("trust", "trust")):
            with contextlib.suppress(FileExistsError):
                self.path(node, f"var/lib/quorate-{usual}").symlink_to(folder / f"{own}-{node}")
        line = re.sub(r" --ssh \S+", "", line)
        line = re.sub(r"\b(?!corp)(\w+)\.example", r"\1=\1.example:7201", line).replace("0.0.0.0", f"{node}.example")
        return (f"{line} --dir {folder}" + (f" --node {node}" if "--hosts" in line else "")
                + ("" if node in self.with_hsm else " --custody file"))

    def stop_detached(self, name):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            process = os.pidfd_open(int(self.path(name, f"var/lib/quorate/{name}/pid").read_text()))
            signal.pidfd_send_signal(process, signal.SIGTERM)
            select.select([process], [], [], PATIENCE_S)
            os.close(process)

    def finish(self, *machines):
        super().finish(*machines)
        for name in [self.detached.pop(machine) for machine in machines if machine in self.detached]:
            self.stop_detached(name)
            self.start_node(name)

    # systemd.

    def unit(self, name):
        """The settings of a service in deploy/systemd, as lists by their names."""
        template, at, instance = name.partition("@")
        text = (REPOSITORY / f"deploy/systemd/{template}{at}.service").read_text().replace("\\\n", " ").replace("%i", instance)
        settings = collections.defaultdict(list)
        for key, value in re.findall(r"^(\w+)=(.*)$", text, re.MULTILINE):
            settings[key].append(value)
        return settings

    def systemctl(self, place, verb, name):
        if name.startswith("quorate-node@"):
            assert name == f"quorate-node@{place}" and verb in ("enable", "start", "stop", "restart"), f"{place}: {verb} {name}"
            if verb in ("stop", "restart"):
                self.stop_node(place)
            if verb != "stop":
                self.start_node(place)
        elif (verb, name) == ("reload", "ssh"):
            self.run(place, f"sshd -t -f {self.sshd_config(place)}")
        elif (verb, name) == ("reload", "prometheus"):
            if shutil.which("promtool"):
                self.run(place, "promtool check config /etc/prometheus/prometheus.yml")
        elif name != "nginx":  # servers read its folder itself
            assert verb in ("enable", "start"), f"{place}: {verb} {name}"
            self.run_service(place, name.removesuffix(".timer"))

    def run_service(self, place, name, options=""):
        unit = self.unit(name)
        before = [f"test -e {path}" for path in unit["AssertPathExists"]]
        before += [f"mkdir -p /var/lib/{folder}" for folder in unit["StateDirectory"]]
        before += [f"cd {folder}" for folder in unit["WorkingDirectory"]]
        before += [f"export {setting}" for setting in unit["Environment"]] + [f". {file}" for file in unit["EnvironmentFile"]]
        for line in unit["ExecStart"]:
            self.run(place, " && ".join([*before, f"{line.removeprefix('-')} {options}"]), None if line.startswith("-") else 0)

    def start_node(self, name, within=""):
        [line] = self.unit(f"quorate-node@{name}")["ExecStart"]
        assert name not in self.nodes, f"{name} runs already"
        self.nodes[name] = self.logs[name] = self.terminal(name, f"exec {within} {line}")
        self.starts[name] += 1
        self.nodes[name].wait_for("listening on")

    def stop_node(self, name):
        node = self.nodes.pop(name)
        node.send(signal.SIGTERM)
        node.finish()

    def burn(self, name):
        self.nodes.pop(name).kill()

    def start_stopped_nodes(self):
        for name in self.members:
            if name in self.nodes and self.nodes[name].has_ended:
                del self.nodes[name]
            if name not in self.nodes and self.starts[name] > 0:
                self.start_node(name)

    def set_clocks(self, ahead_s, *machines):
        """The first call restarts the nodes."""
        if not self.has_own_clocks:
            self.has_own_clocks = True
            for name in self.members:
                self.systemctl(name, "restart", f"quorate-node@{name}")
        for machine in machines:
            self.path(machine, "clock.new").write_text(str(ahead_s))
            self.path(machine, "clock.new").replace(self.path(machine, "clock"))

    def last_logs(self, lines=25):
        return "".join(f"--- the log of {name}{', which has ended' if node.has_ended else ''}\n"
                       + "".join(node.text.splitlines(True)[-lines:]) for name, node in self.logs.items())

    # Stock tools as judges.

    def sshd_config(self, server):
        """What Debian's has that matters here: it includes the folder. The one user's account stands for everybody's."""
        if os.geteuid() == 0:  # then sshd wants this folder, which only the system's own service makes
            os.makedirs("/run/sshd", mode=0o755, exist_ok=True)
        # Without PAM sshd lets nobody into an account that has no password.
        is_locked = self.run(server, 'getent shadow "$(id -un)" | cut -d: -f2', None).stdout.startswith("!")
        folder = self.path(server, "etc/ssh")
        (folder / "sshd_config").write_text(
            f"Include {folder}/sshd_config.d/*.conf\nHostKey {folder}/ssh_host_ed25519_key\nUsePAM {'yes' if is_locked else 'no'}\n"
            f"StrictModes no\nAuthenticationMethods publickey\nAuthorizedKeysFile none\nAuthorizedPrincipalsFile {folder}/account\n"
            f"SetEnv HOME={self.home(server)}\n")
        return folder / "sshd_config"

    def ssh(self, place, account, is_let_in=True, server="web"):
        """ssh starts the server's sshd itself, and knows the host only by its certificate."""
        self.path(server, "etc/ssh/account").write_text(f"{account}\n")
        log = self.path(server, "sshd.log")
        log.write_text("")
        own = self.home(place) / ".ssh"
        settings = [f"ProxyCommand=/usr/sbin/sshd -i -f {self.sshd_config(server)} -E {log}", f"UserKnownHostsFile={own}/known_hosts",
                    "GlobalKnownHostsFile=none", "StrictHostKeyChecking=yes", "BatchMode=yes", "IdentitiesOnly=yes",
                    f"IdentityFile={own}/id_ed25519"]
        done = self.run(place, "ssh -F none " + "".join(f"-o {shlex.quote(one)} " for one in settings)
                        + f"{getpass.getuser()}@{server}.corp.example echo a shell", None)
        said = f"{done.stdout}{done.stderr}sshd:\n{log.read_text()}"
        assert ("a shell" in done.stdout) if is_let_in else ("Permission denied" in done.stderr), f"{place} as {account}:\n{said}"
        return said

    def signer_of(self, place, certificate=".ssh/id_ed25519-cert.pub"):
        return re.search(r"Signing CA: \S+ (\S+)", self.run(place, f"ssh-keygen -L -f {certificate}").stdout)[1]

    def fingerprints(self, place, file):
        return re.findall(r"SHA256:\S+", self.run(place, f"ssh-keygen -l -f {file}").stdout)

    def page(self, node, path=""):
        return self.run(node, f"curl -fsS --max-time 60 http://{node}.example:9201/{path}").stdout
