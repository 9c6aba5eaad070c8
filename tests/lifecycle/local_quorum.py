"""The folder of a `quorate dev up`, whose nodes the test starts, stops and copies itself."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import threading

from policy_text import SERVERS, profile
from ports import reserve_port


class Quorum:
    def __init__(self, programs):
        self.programs = pathlib.Path(programs).resolve()
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.home = self.folder / "q/client"
        self.environment = {**os.environ, "QUORATE_HOME": str(self.home), "PATH": f"{self.programs}:{os.environ['PATH']}"}
        self.environment.pop("SSH_AUTH_SOCK", None)
        self.running = {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill(*self.running)
        shutil.rmtree(self.folder)

    def make(self, nodes, threshold=2):
        """Leaves the nodes stopped."""
        self.run(f"quorate dev up --dir q --nodes {nodes} --threshold {threshold}; made=$?; quorate dev down --dir q; exit $made")
        for port in re.findall(r'"127\.0\.0\.1:(\d+)"', (self.home / "roster.toml").read_text()):
            reserve_port(int(port))

    def names(self):
        return sorted(path.name for path in self.folder.glob("q/nodes/*"))

    def node(self, name):
        return self.folder / "q/nodes" / name

    def run(self, line, exit=0, timeout_s=300):
        """With sh, and without a terminal. `exit=None`: however it ends."""
        done = subprocess.run(line, shell=True, cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=timeout_s, start_new_session=True)
        assert exit in (None, done.returncode), f"`{line}` ended with {done.returncode}:\n{done.stdout}{done.stderr}"
        return done

    def json(self, command, exit=0):
        return json.loads(self.run(f"quorate {command} --json", exit).stdout)

    def start(self, *names, programs=None, environment=None, options=()):
        """Returns when they listen."""
        started = [subprocess.Popen([(programs or self.programs) / "quorate-node", "run", self.node(name), *options], text=True,
                                    env=self.environment | (environment or {}), stderr=subprocess.PIPE) for name in names]
        self.running.update(zip(names, started))
        for process in started:
            log = ""
            while "listening on" not in log:
                line = process.stderr.readline()
                assert line, f"{process.args} does not start:\n{log}"
                log += line
            threading.Thread(target=drain, args=(process.stderr,), daemon=True).start()

    def kill(self, *names):
        for name in names:
            process = self.running.pop(name)
            process.kill()
            process.wait()

    def edit(self, file, change, names=None):
        for name in names or self.names():
            path = self.node(name) / file
            path.write_text(change(path.read_text()))

    def add_policy(self, text, names=None):
        self.edit("policy.toml", lambda policy: f"{policy}\n{text}\n", names)

    def allow_files(self, root, group="requesters"):
        self.add_policy(profile(root, root, "file", "[profile.file]", 'namespaces = ["file"]', groups=[group]))

    def allow_servers(self, root):
        self.add_policy(profile(root, root, "x509", SERVERS.replace("90d", "1d")))

    def create_ca(self, root, algorithm):
        """Any two of all nodes."""
        self.run(f"quorate root {'create' if algorithm == 'ed25519' else 'deal'} {root} --purpose x509-ca --algorithm {algorithm}"
                 f" --threshold 2 --members {','.join(self.names())} --subject CN={root} --scope corp.example")

    def create(self, root, threshold, members):
        return self.json(f"root create {root} --purpose file --algorithm ed25519 --threshold {threshold} --members {members}")

    def signs(self, root, key, options="", program="quorate"):
        """Stock ssh-keygen judges, by the public key as it was pinned."""
        self.run(f"date +%N >{root}.txt && {program} sign --root {root} --namespace file --force {options} {root}.txt")
        (self.folder / f"{root}.signers").write_text(f"{root} {key}\n")
        self.run(f"ssh-keygen -Y verify -f {root}.signers -I {root} -n file -s {root}.txt.sig <{root}.txt")

    def keys_in_token(self, name):
        return len(list(self.node(name).glob("token/*/*.object")))


def drain(pipe):
    with pipe:
        pipe.read()


def point_at_own_token(directory):
    """SoftHSM's setting knows no relative path."""
    (directory / "softhsm2.conf").write_text(f"directories.tokendir = {directory}/token\nobjectstore.backend = file\n")
