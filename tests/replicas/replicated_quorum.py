"""A quorum whose nodes can move to PostgreSQL. The node alpha can have two replicas: alpha1, which is the node's own folder, and alpha2."""

import contextlib
import json
import lzma
import os
import pathlib
import re
import shutil
import signal
import subprocess
import urllib.error
import urllib.request

from earlier_release import unpack_quorum
from loaded_quorum import LoadedQuorum
from ports import reserve_port
from stock_servers import REPOSITORY, balancer_settings, url_of, wait_for

REPLICAS = ("alpha1", "alpha2")
# No spare node hides what alpha does.
BOTH = "--nodes alpha,bravo"
EARLIER_RELEASE = "607dda6"
DIRECTLY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def stored_quorum(name):
    return REPOSITORY / f"tests/compatibility/{name}.tar.xz"


def other_than(replica):
    return next(other for other in REPLICAS if other != replica)


def expect(words, text):
    assert words in text, f"expected {words!r} in:\n{text}"


def with_key(text, key, value):
    """node.toml with this key at its top."""
    top, bracket, rest = text.partition("\n[")
    return f'{key} = "{value}"\n' + re.sub(rf"^{key} *=.*\n?", "", top, flags=re.MULTILINE) + bracket + rest


class ReplicatedQuorum(LoadedQuorum):
    def __init__(self, programs):
        super().__init__(programs)
        self.addresses = {}  # by the names of deploy/haproxy/quorate.cfg
        self.requests = 0

    def __exit__(self, failure=None, *rest):
        for log in sorted(self.folder.glob("*.log")) if failure else ():
            print(f"--- {log.name}\n" + "".join(log.read_text(errors="replace").splitlines(True)[-30:]))
        super().__exit__(failure, *rest)

    def unpack(self, name=f"{EARLIER_RELEASE}-pkcs11"):
        """That is quicker than making a quorum, and the earlier release can read the client's home."""
        unpack_quorum(self, stored_quorum(name))
        self.run("cp -a q/client untouched")

    def shim(self, name):
        return str((self.programs / f"../tests/lifecycle/libquorate_{name}.so").resolve(strict=True))

    # Processes.

    def node(self, name):
        return self.folder / "q/replicas/alpha2" if name == "alpha2" else super().node("alpha" if name == "alpha1" else name)

    def log(self, name):
        """Of its last start."""
        return (self.folder / f"{name}.log").read_text(errors="replace")

    def launch(self, name, programs=None, environment=None, options=(), within=()):
        assert name not in self.running, f"{name} runs already"
        with (self.folder / f"{name}.log").open("w") as log:
            self.running[name] = subprocess.Popen([*within, (programs or self.programs) / "quorate-node", "run", self.node(name), *options],
                                                  env=self.environment | (environment or {}), stdin=subprocess.DEVNULL, stderr=log)

    def await_log(self, name, words):
        def has_said():
            assert self.running[name].poll() is None, f"{name} has ended:\n{self.log(name)}"
            return words in self.log(name)
        wait_for(f"{name} to say {words!r}", has_said)

    def start(self, *names, **how):
        for name in names:
            self.launch(name, **how)
        for name in names:
            self.await_log(name, "listening on")

    def kill(self, *names):
        """A sanitizer's finding must not pass for the test's own kill."""
        ended = [name for name in names if self.running[name].poll() not in (None, -signal.SIGKILL)]
        super().kill(*names)
        assert not ended, f"{ended[0]} has ended by itself:\n{self.log(ended[0])}"

    def stop(self, *names):
        for name in names:
            self.running[name].terminate()
            assert self.running[name].wait(60) == 0, f"{name} did not stop well:\n{self.log(name)}"
            del self.running[name]

    def is_frozen(self, name):
        return pathlib.Path(f"/proc/{self.running[name].pid}/stat").read_text().rsplit(")", 1)[1].split()[0] == "T"

    # The move, and the second replica.

    def move_command(self, name, *servers):
        """Into the database of that name, which the first server has."""
        password = self.node(name) / "database-password"
        password.touch(0o600)
        password.write_text(f"{servers[0].password}\n")
        return (f"quorate-node database move {self.node(name)} --to {url_of(name, *servers)} --password-file {password}"
                f" --replica {name}1 --json")

    def move(self, name, *servers):
        servers[0].create_database(name)
        said = json.loads(self.run(self.move_command(name, *servers), timeout_s=None).stdout)
        assert said["result"] == "moved", said
        return said

    def leaves_in_file(self, name):
        return [leaf for leaf, in self.select(name, "SELECT data FROM leaf ORDER BY number")]

    def has_no_data_in_its_folder(self, name, leaves):
        """An old copy of the sealed shares would outlast their epoch. A leaf stands for all rows."""
        files = [file for file in self.node(name).iterdir() if file.is_file()]
        assert self.node(name) / "node.db" in files, files
        for file in files:
            content = file.read_bytes()
            assert not any(leaf in content for leaf in leaves), f"{file} still has the node's data"

    def address(self, written):
        if written not in self.addresses:
            self.addresses[written] = f"127.0.0.1:{reserve_port()}"
        return self.addresses[written]

    def add_replica(self):
        """To alpha, which has moved and is stopped. The address that clients know is then free for a balancer."""
        first = self.node("alpha1")
        settings = (first / "node.toml").read_text()
        self.addresses["alpha.example:7201"] = re.search(r'^listen = "(.*?)"', settings, re.MULTILINE)[1]
        # The copy's softhsm2.conf names the first replica's token.
        shutil.copytree(first, self.node("alpha2"), ignore=shutil.ignore_patterns("node.db*", "replica*", "token", "pid", "reload.json"))
        settings = with_key(settings, "address", self.address("alpha.example:7201"))
        for name in REPLICAS:
            own = with_key(with_key(settings, "replica", name), "listen", self.address(f"{name}.example:7201"))
            (self.node(name) / "node.toml").write_text(f'{own}\n[web]\nlisten = "{self.address(f"{name}.example:9201")}"\n')

    def balancer_settings(self):
        return balancer_settings(self.address)

    # Asking one replica.

    def home_at(self, replica):
        """A new copy of the client's home, to which that replica is alpha."""
        home = self.folder / f"at-{replica}"
        shutil.rmtree(home, ignore_errors=True)
        shutil.copytree(self.home, home, ignore=shutil.ignore_patterns("audit", "ceremonies"))
        roster = home / "roster.toml"
        roster.write_text(roster.read_text().replace(self.address("alpha.example:7201"), self.address(f"{replica}.example:7201")))
        return home

    def page(self, replica, path):
        try:
            with DIRECTLY.open(f"http://{self.address(f'{replica}.example:9201')}/{path}", timeout=60) as answer:
                return answer.read().decode()
        except urllib.error.HTTPError as refusal:
            with refusal:
                return refusal.read().decode()

    def await_word(self, word, *replicas):
        """That of /ready."""
        for replica in replicas:
            wait_for(f"{replica} to be {word}", lambda: self.page(replica, "ready").strip() == word)

    def alpha_by(self, replica):
        """As `quorate status` shows it."""
        status = self.json(f"status --home {self.home_at(replica)} {BOTH}", None)
        return next(node for node in status["nodes"] if node["name"] == "alpha")

    def new_request(self, options="--namespace file"):
        """For a file's signature. Returns the file that has the request."""
        self.requests += 1
        name = f"file-{self.requests}"
        self.run(f"echo {name} >{name} && quorate sign --root files {options} --save {name}.request {name}")
        return f"{name}.request"

    def send(self, request, replica, exit=0, timeout_s=30):
        return self.run(f"quorate request sign {request} --home {self.home_at(replica)} {BOTH} --timeout {timeout_s} --force"
                        f" -o {request}.sig", exit)

    def signs_at(self, *replicas, request=None):
        """Once they are ready. Stock ssh-keygen judges."""
        self.await_word("ready", *replicas)
        roots = json.loads((self.folder / "q/roots.json").read_text())["roots"]
        (self.folder / "signers").write_text(f"files {next(root['ssh'] for root in roots if root['name'] == 'files')}\n")
        for replica in replicas:
            asked = request or self.new_request()
            self.send(asked, replica)
            self.run(f"ssh-keygen -Y verify -f signers -I files -n file -s {asked}.sig <{asked.removesuffix('.request')}")

    def refuses_at(self, replica, request, fault, code, *words):
        """It signs nothing, and tells the requester the code. `status` has the fault, with these words."""
        self.await_word(fault, replica)

        def says_why():
            faults = [one["text"] for one in self.alpha_by(replica)["faults"] if one["code"] == fault and one["refuses"]]
            return any(all(one in text for one in words) for text in faults)
        try:
            wait_for(f"{fault} with {words} in the status of {replica}", says_why)
        except AssertionError as failure:
            raise AssertionError(f"{failure}: {self.alpha_by(replica)}") from None

        def is_told():
            """Where the machine is slow, the client may give up before it has an answer."""
            refused = self.send(request, replica, None, timeout_s=2)
            assert refused.returncode in (1, 3) and not (self.folder / f"{request}.sig").exists(), refused
            print(refused.stderr, end="")
            return re.search(rf"^ +alpha .*{code}", refused.stderr, re.MULTILINE)
        wait_for(f"{replica} to answer {code}", is_told)

    def states(self, replica="alpha1"):
        said = json.loads(self.run(f"quorate-node database status {self.node(replica)} --json", None).stdout)
        return {one["name"]: one["state"] for one in said["replicas"]}

    # Judges.

    def earlier_program(self, name):
        """None without $QUORATE_SHARED."""
        if not os.environ.get("QUORATE_SHARED"):
            print(f"not checked: {name} of {EARLIER_RELEASE}, since QUORATE_SHARED is not set")
            return None
        program = self.folder / f"{EARLIER_RELEASE}-{name}"
        if not program.exists():
            packed = pathlib.Path(os.environ["QUORATE_SHARED"]) / f"compat/{EARLIER_RELEASE}/programs/{name}.xz"
            program.write_bytes(lzma.decompress(packed.read_bytes()))
            program.chmod(0o755)
        return program

    def auditors_find_nothing(self):
        """Today's, with what it has seen before, and that of the earlier release. Returns alpha's records."""
        self.run("quorate audit pull --timeout 60 && quorate audit verify")
        if old := self.earlier_program("quorate"):
            self.run(f"export QUORATE_HOME=untouched && {old} audit pull --timeout 60 && {old} audit verify")
        records = map(json.loads, self.run("quorate audit export").stdout.splitlines())
        return [record for record in records if record["node"] == "alpha"]


@contextlib.contextmanager
def step(title):
    print(f"=== {title}", flush=True)
    yield
