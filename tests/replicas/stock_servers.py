"""Debian's PostgreSQL, PgBouncer and HAProxy, as processes of the test's own that listen on loopback alone."""

import atexit
import contextlib
import functools
import os
import pathlib
import pwd
import re
import secrets
import shutil
import signal
import socket
import stat
import subprocess
import tempfile
import time

from ports import reserve_port

REPOSITORY = pathlib.Path(__file__).resolve().parents[2]
PATIENCE_S = 90
# Small and quick, with the settings for commits as they are by default.
SMALL = "shared_buffers = 16MB\nmax_connections = 30\nwal_keep_size = 64MB\nwal_retrieve_retry_interval = 100ms\n"


def wait_for(what, condition):
    """Returns the first true value of the condition. The pauses grow, so that waiting takes no processor."""
    start = time.monotonic()
    while not (value := condition()):
        waited_s = time.monotonic() - start
        assert waited_s < PATIENCE_S, f"waited in vain for {what}"
        time.sleep(0.01 + min(waited_s / 8, 0.5))
    return value


@functools.cache
def postgres_programs():
    found = sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"), key=lambda path: float(path.parts[-3]))
    assert found, "PostgreSQL's server is not installed: run `script/setup all`"
    return found[-1].parent


def ordinary_user():
    """Options of Popen. PostgreSQL does not run as root."""
    if os.geteuid() != 0:
        return {}
    nobody = pwd.getpwnam("nobody")
    return {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}


def give_to_ordinary_user(*paths):
    if user := ordinary_user():
        for path in paths:
            os.chown(path, user["user"], user["group"])


def reachable_temporary_folder():
    """Root's TMPDIR may be closed to the ordinary user."""
    usual = pathlib.Path(tempfile.gettempdir()).resolve()
    is_open = all(folder.stat().st_mode & stat.S_IXOTH for folder in (usual, *usual.parents))
    return str(usual) if is_open or not ordinary_user() else "/tmp"


def ordinary_folder():
    folder = pathlib.Path(tempfile.mkdtemp(prefix="quorate-pg-", dir=reachable_temporary_folder()))
    give_to_ordinary_user(folder)
    return folder


def run_ordinary(words, folder, environment=None, text=""):
    done = subprocess.run([str(word) for word in words], cwd=folder, input=text, capture_output=True, text=True, timeout=PATIENCE_S,
                          env={"PATH": f"{postgres_programs()}:/usr/bin:/bin"} | (environment or {}), **ordinary_user())
    assert done.returncode == 0, f"{words} ended with {done.returncode}:\n{text}\n{done.stdout}{done.stderr}"
    return done.stdout


@functools.cache
def empty_cluster():
    """Made once and copied, since initdb is slow."""
    folder = ordinary_folder()
    atexit.register(shutil.rmtree, folder)
    run_ordinary(["initdb", "--no-sync", "--username=postgres", "--auth-local=trust", "--auth-host=scram-sha-256", "--encoding=UTF8",
                  "--locale=C.UTF-8", "data"], folder)
    return folder / "data"


class Postgres:
    """The superuser comes by a socket in a private folder. Everybody else comes by TCP, with a password."""

    def __init__(self, port=None):
        self.folder = ordinary_folder()
        self.data = self.folder / "data"
        self.port = port or reserve_port()
        self.password = secrets.token_hex(16)  # of the role `quorate`
        self.environment = {"PGHOST": str(self.folder), "PGPORT": str(self.port), "PGUSER": "postgres"}
        self.options = []
        self.process = None

    def __enter__(self):
        return self

    def __exit__(self, failure=None, *_):
        self.crash()
        if failure:
            print(f"--- the log of PostgreSQL on port {self.port}\n" + "".join(self.log().splitlines(True)[-25:]))
        shutil.rmtree(self.folder)

    def run(self, *words, text=""):
        return run_ordinary(words, self.folder, self.environment, text)

    def sql(self, text, database="postgres"):
        return self.run("psql", "-XqAt", "-v", "ON_ERROR_STOP=1", database, text=text).strip()

    def log(self):
        file = self.folder / "log"
        return file.read_text(errors="replace") if file.exists() else ""

    def make(self, settings=SMALL):
        self.run("cp", "-a", empty_cluster(), self.data)
        with (self.data / "postgresql.conf").open("a") as file:
            file.write(settings)
        self.start()
        self.sql(f"CREATE ROLE quorate LOGIN PASSWORD '{self.password}'")
        return self

    def create_database(self, name):
        self.sql(f"CREATE DATABASE {name} OWNER quorate")

    def start(self):
        """Returns when it takes connections."""
        words = [postgres_programs() / "postgres", "-D", self.data, "-h", "127.0.0.1", "-p", str(self.port), "-k", self.folder]
        with (self.folder / "log").open("a") as log:
            self.process = subprocess.Popen([*words, *self.options], cwd=self.folder, env={}, stdin=subprocess.DEVNULL, stdout=log,
                                            stderr=log, **ordinary_user())

        def is_ready():
            assert self.process.poll() is None, f"PostgreSQL does not start:\n{self.log()}"
            with contextlib.suppress(FileNotFoundError):
                lines = (self.data / "postmaster.pid").read_text().split("\n")
                return lines[0] == str(self.process.pid) and len(lines) > 7 and lines[7].strip() == "ready"
        wait_for("PostgreSQL to start", is_ready)

    def end(self, number):
        if self.process:
            self.process.send_signal(number)
            self.process.wait()
            self.process = None

    def stop(self):
        self.end(signal.SIGINT)

    def crash(self):
        """Without a checkpoint, and without waiting for a standby."""
        self.end(signal.SIGQUIT)

    def set(self, name, value):
        """Returns when new sessions have it."""
        self.sql(f"ALTER SYSTEM SET {name} = '{value}'; SELECT pg_reload_conf()")
        wait_for(f"{name} to be {value}", lambda: self.sql(f"SHOW {name}") == value)

    def end_sessions(self, database):
        self.sql(f"SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE datname = '{database}' AND usename = 'quorate'")

    def leaves(self, database):
        """The ledger of the node that it holds."""
        return [bytes.fromhex(leaf) for leaf in self.sql("SELECT encode(data, 'hex') FROM leaf ORDER BY number", database).split()]

    def lock_holder(self):
        """The application name of the session that holds an advisory lock, if any does."""
        return self.sql("SELECT application_name FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE locktype = 'advisory' AND granted")

    def blocked_session(self):
        """The application name of a session that waits for a table, if any does."""
        return self.sql("SELECT application_name FROM pg_stat_activity WHERE wait_event = 'relation' AND usename = 'quorate'")

    @contextlib.contextmanager
    def locking(self, table, database):
        """Nobody else can write to it meanwhile."""
        with subprocess.Popen([postgres_programs() / "psql", "-XqAt", "-v", "ON_ERROR_STOP=1", database], env=self.environment,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as psql:
            print(f"BEGIN; LOCK TABLE {table} IN EXCLUSIVE MODE; SELECT 'locked';", file=psql.stdin, flush=True)
            assert psql.stdout.readline() == "locked\n"
            yield
            psql.communicate("COMMIT")

    # Standbys.

    def follow(self, primary):
        """Becomes its standby, whatever it was before."""
        self.crash()
        shutil.rmtree(self.data, ignore_errors=True)
        self.password = primary.password
        self.run("pg_basebackup", "-D", self.data, "--write-recovery-conf", "--checkpoint=fast", "--no-sync", "--no-manifest",
                 "-h", primary.folder, "-p", primary.port)
        self.start()
        primary.await_standby("async")

    def await_standby(self, sync_state):
        """Until it has all that was committed so far."""
        position = self.sql("SELECT pg_current_wal_flush_lsn()")
        wait_for("the standby", lambda: self.sql(
            f"SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming' AND flush_lsn >= '{position}'") == sync_state)

    def promote(self):
        assert self.sql("SELECT pg_promote()") == "t"

    @contextlib.contextmanager
    def cancelling_waits(self):
        """Every commit that waits for a standby meanwhile succeeds with a warning. One has, when this is entered."""
        def cancelled():
            return self.log().count("canceling wait for synchronous replication")
        before = cancelled()
        with subprocess.Popen([postgres_programs() / "psql", "-Xq"], env=self.environment, stdin=subprocess.PIPE,
                              stdout=subprocess.DEVNULL, text=True) as psql:
            try:
                psql.stdin.write("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep' \\watch 0.05\n")
                psql.stdin.close()
                wait_for("a wait to be cancelled", lambda: cancelled() > before)
                yield
            finally:
                psql.kill()

    # Dumps.

    def dump(self, database, file):
        self.run("pg_dump", "--format=custom", "--no-sync", "--file", file, database)

    def restore(self, file, database):
        self.create_database(database)
        self.run("pg_restore", "--single-transaction", "--dbname", database, file)

    def swap(self, database, other):
        """The two exchange their names, while the server runs."""
        self.sql(f"ALTER DATABASE {database} ALLOW_CONNECTIONS false")
        wait_for("the sessions to end", lambda: self.end_sessions(database) or self.sql(
            f"SELECT count(*) FROM pg_stat_activity WHERE datname = '{database}' AND usename = 'quorate'") == "0")
        self.sql(f"BEGIN; ALTER DATABASE {database} RENAME TO swapped; ALTER DATABASE {other} RENAME TO {database};"
                 f"ALTER DATABASE swapped RENAME TO {other}; ALTER DATABASE {other} ALLOW_CONNECTIONS true; COMMIT")


class Pooler:
    """PgBouncer before a server. `mode` says for how long a client keeps one of the server's sessions."""

    def __init__(self, server, mode):
        self.port = reserve_port()
        (server.folder / "users").write_text(f'"quorate" "{server.password}"\n')
        (server.folder / "pooler.ini").write_text(
            f"[databases]\n* = host=127.0.0.1 port={server.port}\n"
            f"[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {self.port}\nunix_socket_dir =\n"
            f"auth_type = scram-sha-256\nauth_file = users\npool_mode = {mode}\n")
        give_to_ordinary_user(server.folder / "users", server.folder / "pooler.ini")
        self.process = subprocess.Popen([shutil.which("pgbouncer", path=f"{os.environ['PATH']}:/usr/sbin"), "pooler.ini"],
                                        cwd=server.folder, stdin=subprocess.DEVNULL, **ordinary_user())

        def listens():
            assert self.process.poll() is None, "PgBouncer does not start"
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", self.port)) == 0
        wait_for("PgBouncer to start", listens)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()


def url_of(database, *servers):
    return f"postgresql://quorate@{','.join(f'127.0.0.1:{server.port}' for server in servers)}/{database}"


def balancer_settings(address_of):
    """deploy/haproxy/quorate.cfg. `address_of` gives the address on loopback for one like `alpha1.example:7201`."""
    text = (REPOSITORY / "deploy/haproxy/quorate.cfg").read_text()
    text = re.sub(r"(\w+\.example)(:7201 check port )9201",
                  lambda found: found[1] + found[2] + address_of(f"{found[1]}:9201").split(":")[1], text)
    return re.sub(r"\w+\.example:\d+", lambda found: address_of(found[0]), text)


class Haproxy:
    def __init__(self, settings):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="quorate-lb-"))
        (self.folder / "haproxy.cfg").write_text(f"global\n    maxconn 200\n    nbthread 1\n"
                                                 f"    stats socket {self.folder}/socket level admin\n{settings}")
        with (self.folder / "log").open("w") as log:
            self.process = subprocess.Popen([shutil.which("haproxy", path=f"{os.environ['PATH']}:/usr/sbin"), "-db", "-f", "haproxy.cfg"],
                                            cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

        def listens():
            assert self.process.poll() is None, f"HAProxy does not start:\n{(self.folder / 'log').read_text()}"
            with contextlib.suppress(FileNotFoundError, ConnectionRefusedError):
                return self.tell("show info")
        wait_for("HAProxy to start", listens)

    def __enter__(self):
        return self

    def __exit__(self, failure=None, *_):
        self.process.kill()
        self.process.wait()
        if failure:
            print("--- the log of HAProxy\n" + "".join((self.folder / "log").read_text().splitlines(True)[-25:]))
        shutil.rmtree(self.folder)

    def tell(self, command):
        with socket.socket(socket.AF_UNIX) as admin:
            admin.connect(str(self.folder / "socket"))
            admin.sendall(f"{command}\n".encode())
            with admin.makefile() as answer:
                return answer.read()

    def figures(self, replica):
        names, *rows = (line.split(",") for line in self.tell("show stat").removeprefix("# ").splitlines())
        return next(dict(zip(names, row)) for row in rows if row[:2] == ["quorate", replica])

    def await_up(self, *replicas):
        """By a check, since HAProxy begins by taking every server to be up."""
        def is_up(figures):
            return figures["status"] == "UP" and figures["check_status"].endswith("L7OK")
        wait_for(f"HAProxy to take {replicas}", lambda: all(is_up(self.figures(replica)) for replica in replicas))

    def set_state(self, replica, state):
        """`drain`: it gets no new connections. `ready`: it does."""
        assert not self.tell(f"set server quorate/{replica} state {state}").strip()
