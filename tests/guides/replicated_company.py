"""The machines of docs/run/replicas.md beside those of company.py, with real PostgreSQL and HAProxy on loopback.

A command is typed as company.py says, and also:

  - alpha1 is the machine alpha, and alpha2 uses that machine's SoftHSM token;
  - `apt install` and `systemctl` set up and run a server of the test's own, with its settings apart from its data as Debian has them;
  - what reads a state waits until the servers have settled, as a person is slower than they are.
"""

import json
import re
import shutil

from company import Company
from pages import Command, machine_of
from stock_servers import SMALL, Haproxy, Postgres, balancer_settings, empty_cluster, give_to_ordinary_user, wait_for

OF_REPLICA = re.compile(r"\balpha\d\.example:\d+")
# Of Debian's haproxy.cfg, without what needs root.
HAPROXY_DEFAULTS = """defaults
    log global
    mode http
    option httplog
    option dontlognull
    timeout connect 5000
    timeout client 50000
    timeout server 50000
"""


class Printed:
    """In the place of the Terminal of a command that has ended well."""

    def __init__(self, text):
        self.text = text

    def finish(self, exit):
        assert exit == 0
        return self.text


class DebianPostgres(Postgres):
    """Nobody comes by TCP until the settings allow it. Its folder is the home of the user postgres."""

    def install(self):
        self.run("cp", "-a", empty_cluster(), self.data)
        self.run("mkdir", "-p", "etc/conf.d")
        self.run("rm", "data/postgresql.conf", "data/pg_hba.conf", "data/pg_ident.conf")
        self.run("tee", "etc/pg_hba.conf", text="local all postgres trust\n")
        self.run("touch", "etc/pg_ident.conf")
        self.run("tee", "etc/postgresql.conf", text=f"{SMALL}data_directory = '{self.data}'\ninclude_dir = 'conf.d'\n")
        self.options = ["-D", self.folder / "etc"]
        self.environment["HOME"] = str(self.folder)
        self.start()


class ReplicatedCompany(Company):
    def __init__(self, programs):
        super().__init__(programs, with_hsm=["alpha"], has_tls=False)
        self.servers = {name: DebianPostgres() for name in ("db1", "db2")}
        self.at_the_end += [server.__exit__ for server in self.servers.values()]
        self.balancer = None
        self.pages = {}  # where each replica serves /ready
        self.umasks = {}
        self.exchanges_servers = False

    def last_logs(self, lines=25):
        return super().last_logs(lines) + "".join(f"--- the log of {name}\n" + "".join(server.log().splitlines(True)[-lines:])
                                                  for name, server in self.servers.items())

    # Places.

    def path(self, machine, inside=""):
        return super().path("alpha" if machine == "alpha1" else machine, inside)

    def home(self, place):
        return self.servers[machine_of(place)].folder if place.startswith("postgres@") else super().home(place)

    def carry(self, source, name, target):
        super().carry(source, name, target)
        if target.startswith("postgres@"):
            give_to_ordinary_user(self.home(target) / name)

    def with_servers(self, line):
        return re.sub(r"(db\d)\.example:5432", lambda found: f"127.0.0.1:{self.servers[found[1]].port}", line)

    def localized(self, place, line):
        return super().localized(place, OF_REPLICA.sub(lambda found: self.address(found[0]), self.with_servers(line)))

    # Commands of the page.

    def type(self, command):
        def exchanged(text):
            return re.sub(r"db[12]", lambda found: "db2" if found[0] == "db1" else "db1", text)
        super().type(Command(exchanged(command.place), exchanged(command.line), command.exit) if self.exchanges_servers else command)

    def start(self, command):
        place, line = command.place, command.line
        if machine_of(place) in self.servers:
            return self.at_server(place, line)
        if place == "balancer" and line.startswith(("apt ", "systemctl ")):
            return self.at_balancer(line)
        if place in ("alpha1", "alpha2") and line.startswith(("apt ", "systemctl ")):
            return self.at_replica(place, line)
        if self.pages and line.startswith(("quorate ", "quorate-node database status")):
            self.settle()
        return super().start(command)

    def at_server(self, place, line):
        server = self.servers[machine_of(place)]
        if not place.startswith("postgres@"):
            for act in {"apt install postgresql": [server.install], "systemctl stop postgresql": [server.stop],
                        "systemctl start postgresql": [server.start], "systemctl restart postgresql": [server.stop, server.start]}[line]:
                act()
            return None
        if line.startswith("umask "):
            self.umasks[place] = line
            return None
        line = re.sub(r"DNS:db\d\.example", "IP:127.0.0.1", self.with_servers(line)).replace("10.0.0.0/24", "127.0.0.1/32")
        line = line.replace("/etc/postgresql/15/main", f"{server.folder}/etc").replace("/var/lib/postgresql/15/main", str(server.data))
        assert not re.search(r"\.example|/(etc|var/lib)/postgresql", line), f"this would leave the test's servers: {line}"
        if "pg_stat_replication" in line:
            server.await_standby("sync")
        return Printed(server.run("bash", "-c", f"{self.umasks.get(place, 'umask 022')}\n{line}"))

    def at_balancer(self, line):
        settings = self.path("balancer", "etc/haproxy/haproxy.cfg")
        if line == "apt install haproxy":
            settings.parent.mkdir()
            settings.write_text(HAPROXY_DEFAULTS)
            (self.home("balancer") / "quorate.cfg").write_text(balancer_settings(self.address))
        else:
            assert line == "systemctl restart haproxy" and not self.balancer, line
            self.balancer = Haproxy(settings.read_text())
            self.at_the_end.append(self.balancer.__exit__)

    def at_replica(self, replica, line):
        verb = "restart" if line.startswith("apt install ./quorate-node") else re.fullmatch(
            r"systemctl (stop|start|enable --now) quorate-node@alpha", line)[1]
        name = "alpha" if replica == "alpha1" else replica
        if verb in ("stop", "restart"):
            self.stop_node(name)
            self.pages.pop(replica, None)
        if verb != "stop":
            self.start_node(name)
            settings = self.path(replica, "var/lib/quorate/alpha/node.toml").read_text()
            self.pages[replica] = re.search(r'^\[web\].*?^listen = "(.*?)"', settings, re.MULTILINE | re.DOTALL)[1]

    def unit(self, name):
        return super().unit(name.replace("@alpha2", "@alpha"))

    def word_of(self, replica):
        return self.run(replica, f"curl -sS --max-time 60 http://{self.pages[replica]}/ready").stdout.strip()

    def settle(self):
        """/ready may be a second old, so the database has the last word."""
        wait_for("the replicas to serve", lambda: all(self.states().get(replica) == "serving" for replica in self.pages))
        wait_for("the replicas to be ready", lambda: all(self.word_of(replica) == "ready" for replica in self.pages))
        if self.balancer:
            self.balancer.await_up(*self.pages)

    def states(self):
        said = self.run("alpha1", "quorate-node database status /var/lib/quorate/alpha --json", None).stdout
        return {one["name"]: one["state"] for one in json.loads(said or "{}").get("replicas", [])}

    def lose_machine(self, replica):
        self.burn(replica)
        del self.pages[replica]
        shutil.rmtree(self.path(replica))
