"""`quorate agent` between real nodes and unmodified ssh, sshd, ssh-agent, git, rsync and Ansible.

    stock_tools_test.py BIN FIDO_MODULE [TEST ...]

ssh starts each sshd itself (`sshd -i`), so none has a port. How long things may take is in agent_test.cpp.
"""

import contextlib
import os
import pathlib
import select
import signal
import socket
import subprocess
import sys
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).parents[2] / "lifecycle"))
from local_quorum import Quorum  # noqa: E402 (found by the line above)

FIDO = os.path.realpath(sys.argv.pop(2))
q = Quorum(sys.argv.pop(1))
run = q.run
SOCKET = q.folder / "agent"
SSH = f"ssh -F {q.folder}/ssh_config"
LOGIN = "--root ssh-users --profile login -n alice"
ANSWERS = "ssh-add -l | grep 'has no identities'"
KEYS = ("ed25519", "rsa", "ecdsa", "ed25519-sk")
SSH_RULES = """[profile.ssh]
principals = ["alice"]
max_validity = "2h"
subject_keys = ["ed25519", "sk-ed25519", "ecdsa-p256", "rsa-2048"]
extensions = ["permit-X11-forwarding", "permit-agent-forwarding", "permit-port-forwarding", "permit-pty", "permit-user-rc"]
"""
APPROVAL = '[[profile.approval]]\ncount = 1\ngroups = ["approvers"]\n'


def read(name):
    return (q.folder / name).read_text().strip()


def write(name, text):
    (q.folder / name).write_text(text)


def profile(name, root, statement, rules):
    return f'\n[[profile]]\nname = "{name}"\nroot = "{root}"\nstatement = "{statement}"\nrequester = {{ groups = ["users"] }}\n{rules}'


def setUpModule():
    unittest.enterModuleContext(q)
    q.environment.update(SSH_SK_PROVIDER=FIDO, HOME=str(q.folder), LC_ALL="C.UTF-8", GIT_CONFIG_NOSYSTEM="1")
    q.make(3)
    for kind in KEYS:
        run(f"ssh-keygen -q -N '' -t {kind} {'-b 2048' * (kind == 'rsa')} -f {kind} && cp {kind}.pub only-{kind}.pub")
    run("ssh-keygen -q -N '' -t ed25519 -f bob")
    q.edit("policy.toml", lambda text: text + f"""
[[person]]
name = "alice"
keys = {[read(kind + ".pub") for kind in KEYS]}
[[person]]
name = "bob"
keys = ["{read("bob.pub")}"]
[[group]]
name = "users"
members = ["alice", "bob"]
""" + profile("login", "ssh-users", "ssh-user", SSH_RULES)
           + profile("approved", "ssh-users", "ssh-user", SSH_RULES + APPROVAL)
           + profile("chosen", "ssh-users", "ssh-user", SSH_RULES + "chosen_serials = true\n")
           + profile("hosts", "hosts", "ssh-host",
                     '[profile.ssh]\nprincipals = ["db"]\nmax_validity = "2h"\nchosen_serials = true\n')
           + profile("git", "files", "file", '[profile.file]\nnamespaces = ["git"]\n')
           + profile("small", "files", "file", '[profile.file]\nnamespaces = ["git"]\nmax_size = "4GiB"\n'))
    q.start(*q.names())
    run("for root in ssh-users files; do quorate root show $root --format ssh >$root.pub; done")
    set_up_hosts()
    q.environment["SSH_AUTH_SOCK"] = str(SOCKET)


def set_up_hosts():
    """`ours` takes the quorum's certificates alone, and has a host certificate; `elsewhere` takes one plain key."""
    run("for key in ours elsewhere host-ca; do ssh-keygen -q -N '' -t ed25519 -f $key; done")
    run("ssh-keygen -s host-ca -h -I h -n ours ours.pub")
    if os.geteuid() == 0:
        os.makedirs("/run/sshd", 0o755, exist_ok=True)
    # Without PAM sshd lets nobody into an account that has no password.
    is_locked = run('getent shadow "$(id -un)" | cut -d: -f2', None).stdout.startswith("!")
    both = f"UsePAM {'yes' if is_locked else 'no'}\nStrictModes no\nAuthenticationMethods publickey\nSubsystem sftp internal-sftp\n"
    both += f"SetEnv HOME={q.folder}\n"
    write("principals", "alice\n")
    write("ours.conf", both + f"AuthorizedKeysFile none\nTrustedUserCAKeys {q.folder}/ssh-users.pub\n"
          f"AuthorizedPrincipalsFile {q.folder}/principals\nHostCertificate {q.folder}/ours-cert.pub\n")
    write("elsewhere.conf", both + f"AuthorizedKeysFile {q.folder}/ed25519.pub\n")
    write("our_hosts", f"@cert-authority ours {read('host-ca.pub')}\n")
    write("other_hosts", f"elsewhere {read('elsewhere.pub')}\n")
    write("ssh_config", f"""ProxyCommand /usr/sbin/sshd -i -f {q.folder}/%h.conf -h {q.folder}/%h -E {q.folder}/%h.log
UserKnownHostsFile {q.folder}/our_hosts {q.folder}/other_hosts
GlobalKnownHostsFile none
IdentityFile none
BatchMode yes
KexAlgorithms curve25519-sha256
""")


@contextlib.contextmanager
def started(line):
    with subprocess.Popen("exec " + line, shell=True, cwd=q.folder, env=q.environment, text=True, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        try:
            yield process
        finally:
            process.terminate()


@contextlib.contextmanager
def agent(options, key="ed25519", wait_ms=60000, timeout_s=600):
    with started(f"quorate agent --socket {SOCKET} --key {key} --wait-ms {wait_ms} --timeout {timeout_s} {options}") as process:
        assert "listening" in process.stdout.readline(), process.stderr.read()
        yield process
        process.terminate()
        process.log = process.stderr.read()
        assert process.wait() in (0, -signal.SIGKILL) and "Sanitizer" not in process.log, process.log


@contextlib.contextmanager
def own_agent(*keys):
    with started(f"ssh-agent -D -P {FIDO} -a {q.folder}/own") as process:
        process.stdout.readline()
        for key in keys:
            run(f"SSH_AUTH_SOCK=own ssh-add {key}")
        yield


@contextlib.contextmanager
def silent(*names):
    for name in names:
        q.running[name].send_signal(signal.SIGSTOP)
        os.waitpid(q.running[name].pid, os.WUNTRACED)
    try:
        yield
    finally:
        for name in names:
            q.running[name].send_signal(signal.SIGCONT)


def logged(process, words):
    return next(line for line in process.stderr if words in line)


def on_terminal(line, exit):
    return run(f"script -qec '{line}' /dev/null", exit).stdout


def connection():
    client = socket.socket(socket.AF_UNIX)
    client.connect(str(SOCKET))
    return client


def requests():
    run("quorate audit pull")
    return {record["request"] for record in q.json("audit show --who alice")["records"]}


class Logins(unittest.TestCase):
    def test_unmodified_clients_log_in_by_one_certificate_that_is_on_no_disk(self):
        certificates = "grep -rlI cert-v01@openssh.com . | sort"
        asked, on_disk = requests(), run(certificates).stdout
        with agent(LOGIN):
            run("ssh-add -l", 1)
            with started(f"{SSH} ours true") as one, started(f"{SSH} ours true") as other:
                self.assertEqual((one.wait(), other.wait()), (0, 0))
            run(f"scp -F ssh_config principals ours:{q.folder}/by-scp && rsync -e '{SSH}' ours:{q.folder}/by-scp by-rsync")
            self.assertEqual(read("by-rsync"), "alice")
            run(f"git init --bare far.git && GIT_SSH_COMMAND='{SSH}' git clone ours:{q.folder}/far.git")
            self.assertIn("pong", run(f"ANSIBLE_SSH_ARGS='-F ssh_config' ANSIBLE_PIPELINING=1 ansible ours -i ours, -m ping "
                                      f"-e ansible_python_interpreter={sys.executable}").stdout)
            self.assertEqual(run(certificates).stdout, on_disk)
            self.assertEqual(len(requests() - asked), 1)
            run(f"ssh-add -L >listed.pub && ssh-add -d listed.pub && ! ssh-add -l && {SSH} ours true")
            run("ssh-add -l && ssh-add -D && ! ssh-add -l")

    def test_a_key_in_another_agent_is_certified_itself(self):
        with own_agent(*KEYS):
            for kind in KEYS:
                with self.subTest(kind), agent(f"{LOGIN} --upstream own --hosts our_hosts", f"only-{kind}.pub"):
                    run(f"rm -f ours.log; {SSH} ours true")
                    self.assertIn("-CERT " + run(f"ssh-keygen -lf {kind}.pub").stdout.split()[1], read("ours.log"))

    def test_a_fido_key_needs_no_other_agent_and_one_silent_node_does_no_harm(self):
        with agent(LOGIN, "ed25519-sk"), silent("alpha"):
            run(f"{SSH} ours true")

    def test_a_passphrase_is_asked_once_and_holds_up_no_other_login(self):
        write("askpass", "#!/bin/sh\ncat typed\n")
        run("chmod +x askpass; mkfifo typed; cp ecdsa guarded; ssh-keygen -p -a 1 -N secret -f guarded")
        self.enterContext(mock.patch.dict(q.environment, SSH_ASKPASS=f"{q.folder}/askpass", SSH_ASKPASS_REQUIRE="force"))
        with agent(f"{LOGIN} --hosts our_hosts", "guarded"), started(f"{SSH} ours true") as first:
            with open(q.folder / "typed", "w") as typed:  # opens when it is asked for
                second = self.enterContext(started(f"{SSH} ours true"))
                run(f"{SSH} -i ed25519 elsewhere true")
                typed.write("secret\n")
            self.assertEqual((first.wait(), second.wait()), (0, 0))
        with agent(LOGIN, "guarded") as killed, started(f"{SSH} ours true"), open(q.folder / "typed", "w") as typed:
            killed.kill()
            no_reader = select.poll()
            no_reader.register(typed, select.POLLERR)
            self.assertTrue(no_reader.poll(300_000), "the question outlives the agent")

    def test_a_silent_quorum_fails_only_what_needs_it_and_is_picked_up_again(self):
        with own_agent("ed25519"), agent(f"{LOGIN} --upstream own --sign files:git", wait_ms=50) as running:
            with silent(*q.names()):
                run(f"{SSH} elsewhere true")
                run(f"{SSH} ours true", 255)
                self.assertIn("did not sign in time", on_terminal("ssh-keygen -Y sign -n git -f files.pub <principals", 255))
            logged(running, "SSH user certificate, signed by")
            with silent(*q.names()):
                run(f"{SSH} ours true")

    def test_it_starts_and_serves_other_hosts_while_the_quorum_is_down(self):
        q.kill(*q.names())
        with own_agent("ed25519"), agent(f"{LOGIN} --upstream own", timeout_s=3) as running:
            try:
                run(f"{SSH} elsewhere true")
                logged(running, "too few nodes")
            finally:
                q.start(*q.names())
            logged(running, "signed by")
            run(f"{SSH} ours true")

    def test_a_host_asks_for_nothing_until_it_is_listed(self):
        write("hosts", f"@revoked {read('other_hosts')}\n")
        with agent(f"{LOGIN} --hosts hosts"):
            run(f"{SSH} -i ed25519 elsewhere true && ! {SSH} ours true && ! ssh-add -l")
            run(f"cat ours.pub >>hosts && {SSH} ours true")

    def test_a_refusal_reaches_the_terminal(self):
        with agent(f"{LOGIN},root --hosts all"):
            self.assertIn("principal_not_allowed", on_terminal(f"{SSH} ours true", 255))

    def test_the_login_after_an_approval_succeeds(self):
        with agent("--root ssh-users --profile approved -n alice") as running:
            run(f"{SSH} ours true", 255)
            run(f"quorate approve --yes {logged(running, 'it is kept in').split()[-1]} && {SSH} ours true")

    def test_keys_locks_and_bindings_reach_the_agent_behind(self):
        write("password", "#!/bin/sh\necho secret\n")
        add = "chmod +x password; SSH_ASKPASS=./password SSH_ASKPASS_REQUIRE=force ssh-add"
        with agent(f"{LOGIN} --upstream own", "ecdsa"):
            with own_agent():
                # ssh-agent signs with such a key only on a connection that was bound to that host.
                run(f"ssh-add -H other_hosts -h elsewhere ed25519 && {SSH} elsewhere true")
                run(f"{add} -x && ! {SSH} ours true")
                run(f"{add} -X")
            run(f"{SSH} ours true")

    def test_a_key_with_destinations_gets_no_certificate_and_the_reason_is_given(self):
        with own_agent(), agent(f"{LOGIN} --upstream own --hosts all", "only-ed25519.pub"):
            run("ssh-add -H other_hosts -h elsewhere ed25519")
            self.assertIn("`ssh-add -h`", on_terminal(f"{SSH} ours true", 255))

    def test_ssh_copy_id_installs_no_root(self):
        with own_agent("ecdsa"), agent("--upstream own --sign files:git"):
            said = run("mkdir -p .ssh && ssh-copy-id -f -n elsewhere").stdout
        self.assertIn(read("ecdsa.pub").split()[1], said)
        self.assertNotIn(read("files.pub").split()[1], said)

    def test_a_forwarded_agent_logs_in_and_signs_nothing_for_the_quorum(self):
        with own_agent("ed25519"), agent(f"{LOGIN} --upstream own --sign files:git", "only-ed25519.pub"):
            sign = "ssh-keygen -Y sign <principals"
            by_root, evidence = f"{sign} -n git -f files.pub", f"{sign} -n quorate-request -f only-ed25519.pub"
            run(f"{by_root} && {evidence}")
            far = f"cd {q.folder} && {SSH} ours true && {sign} -n git -f only-ed25519.pub && ! {by_root} && ! {evidence}"
            run(f"{SSH} -A ours '{far}'")
            run(f"{SSH} -R {q.folder}/relay:{SOCKET} ours 'export SSH_AUTH_SOCK={q.folder}/relay; {far}'")


class Signatures(unittest.TestCase):
    def test_git_verifies_commits_and_tags(self):
        write("signers", f"project {read('files.pub')}\n")
        git = ("git -C signed -c user.name=A -c user.email=a@example.org -c gpg.format=ssh "
               f"-c user.signingKey={q.folder}/files.pub -c gpg.ssh.allowedSignersFile={q.folder}/signers")
        with agent("--sign files:git"):
            run(f"git init signed && {git} commit -S --allow-empty -m one && {git} tag -s -m one v1")
        run(f"{git} verify-commit HEAD && {git} verify-tag v1")

    def test_a_profile_with_max_size_signs_no_file_of_unknown_size(self):
        with agent("--sign files:small"):
            self.assertIn("does not know the size", on_terminal("ssh-keygen -Y sign -n git -f files.pub <principals", 255))

    def test_ssh_keygen_issues_certificates_that_are_traced_and_revoked(self):
        run("quorate root create hosts --purpose ssh-host-ca --threshold 2 --members alpha,bravo,charlie")
        run("quorate root show hosts --format ssh >hosts.pub; for key in laptop db; do ssh-keygen -q -N '' -t ed25519 -f $key; done")
        issue = "ssh-keygen -U -s ssh-users.pub -I laptop"
        with agent("--sign ssh-users:chosen --sign hosts", "bob"):
            run(f"{issue} -n alice -V +1h -z 7 -O source-address=0.0.0.0/0 db.pub && {issue} -n alice -V +1h -z 42 laptop.pub")
            run("ssh-keygen -U -s hosts.pub -h -I db -n db -V +1h -z 42 db.pub")
            for options, words in {"-n alice -V +1h -z 42": "serial_taken", "-n alice -V +1h": "-z SERIAL",
                                   "-n alice -z 8": "validity with -V",
                                   f"-n alice -V +1h -z {2**48}": "1 to", "-n root -V +1h -z 8": "principal_not_allowed"}.items():
                self.assertIn(words, on_terminal(f"{issue} {options} laptop.pub", 255))
        run(f"{SSH} -i laptop ours true")
        self.assertEqual(q.json("audit trace laptop-cert.pub")["asked_by"], ["bob"])
        run("quorate audit verify && quorate revoke bob && quorate krl make --to lists")
        self.assertEqual(run("ssh-keygen -Q -f lists/revocation.krl laptop-cert.pub db-cert.pub", 1).stdout.count("REVOKED"), 2)

    def test_a_profile_must_allow_chosen_serials(self):
        with agent("--sign ssh-users:login"):
            self.assertIn("chosen_serials", on_terminal("ssh-keygen -U -s ssh-users.pub -I a -n alice -V +1h -z 9 bob.pub", 255))


class Socket(unittest.TestCase):
    def test_one_agent_has_it_and_a_killed_one_makes_room(self):
        with agent("--sign files") as first:
            self.assertEqual(SOCKET.stat().st_mode & 0o777, 0o600)
            self.assertIn("already", run("quorate agent --sign files --socket agent", 2).stderr)
            first.kill()
        self.assertTrue(SOCKET.exists())
        with agent("--sign files --upstream link"):
            run(f"ln -s agent link && {ANSWERS}")  # it is not its own agent behind
        self.assertFalse(SOCKET.exists())

    def test_clients_that_break_the_limits_or_stall_harm_nobody(self):
        with agent("--sign files"), connection() as stalled, connection() as deaf:
            stalled.sendall(b"\0\0\1\0half")
            deaf.sendall(b"\0\0\0\1\x0b" * 5000)
            for length in (0, 256 * 1024 + 1):
                with connection() as client:
                    client.sendall(length.to_bytes(4, "big"))
                    self.assertEqual(client.recv(1), b"")
            crowd = [connection() for _ in range(98)]
            with connection() as one_too_many:
                self.assertEqual(one_too_many.recv(1), b"")
            run(ANSWERS)  # by another process

            for client in crowd:
                client.sendall(b"\0\0\0\1\x0d")
            for client in crowd:
                with client:
                    self.assertEqual(client.recv(5, socket.MSG_WAITALL), b"\0\0\0\1\5")
            run(ANSWERS)

    def test_what_cannot_work_is_said_at_the_start(self):
        for options, words in {"--root files -n a": "purpose",
                               "--sign trust": "purpose", f"{LOGIN} -V 20401231": "how long",
                               f"{LOGIN} --key only-rsa.pub": "holds its private key", f"{LOGIN} --hosts missing": "missing"}.items():
            self.assertIn(words, run(f"quorate agent --socket agent {options}", 2).stderr)


if __name__ == "__main__":
    unittest.main()
