"""deploy/sshd/quorate.conf before the settings of a site that has left every door open, as sshd itself understands them,
and `quorate-gateway check --sshd`: each line of the example that is missing is found, and the line that is printed closes
what it left open."""

import os
import re
import subprocess
import sys
import tempfile

REPOSITORY = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", ".."))
SOCKET = "/run/quorate-gateway/socket"

# Each of these lets somebody in without the gateway, and some sites have all of them.
OPEN_SITE = """
PasswordAuthentication yes
KbdInteractiveAuthentication yes
HostbasedAuthentication yes
GSSAPIAuthentication yes
AuthorizedKeysFile .ssh/authorized_keys
AuthorizedKeysCommand /usr/bin/sss_ssh_authorizedkeys %u
AuthorizedKeysCommandUser nobody
AuthorizedPrincipalsFile /etc/ssh/principals/%u
AuthorizedPrincipalsCommand /usr/local/bin/principals %u
AuthorizedPrincipalsCommandUser nobody
"""
OF_ONE = """
Match User backup
  AuthenticationMethods password
  AuthorizedKeysFile .ssh/authorized_keys
  AuthorizedKeysCommand /usr/bin/sss_ssh_authorizedkeys %u
  AuthorizedPrincipalsFile /etc/ssh/principals/%u
  AuthorizedPrincipalsCommand /usr/local/bin/principals %u
"""
BACKUP = ("-C", "user=backup,host=desk,addr=192.0.2.7")


class Site:
    """An sshd_config of its own, which first includes what stands in its folder `d`, as Debian's does."""

    def __init__(self, folder, programs):
        self.folder, self.programs = folder, programs
        os.mkdir(os.path.join(folder, "d"))
        for name in ("host", "ca"):
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", os.path.join(folder, name)], check=True)
        self.write("config", f"Include {folder}/d/*.conf\nHostKey {folder}/host\n{OPEN_SITE}{OF_ONE}")

    def write(self, name, text):
        with open(os.path.join(self.folder, name), "w", encoding="utf-8") as file:
            file.write(text)

    def check(self, *more):
        """Whether nobody gets in past the gateway, and what else is said."""
        config = os.path.join(self.folder, "config")
        ended = subprocess.run([os.path.join(self.programs, "quorate-gateway"), "check", "--sshd", "-f", config, *more],
                               check=False, text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        assert ended.returncode in (0, 1) and not ended.stderr, ended
        return ended.returncode == 0, ended.stdout


def with_a_gateway(folder):
    """The example with the lines that are there for those who have more."""
    with open(os.path.join(REPOSITORY, "deploy", "sshd", "quorate.conf"), encoding="utf-8") as file:
        text = re.sub("^#(AuthorizedPrincipals)", r"\1", file.read(), flags=re.MULTILINE)
    assert f"\nAuthorizedPrincipalsCommand /usr/bin/quorate-gateway sshd-principals {SOCKET} %u %t %k\n" in text
    for path, ours in (("/var/lib/quorate-krl/revoked_keys", "revoked"), ("/etc/quorate/ssh_user_ca.pub", "ca.pub")):
        assert path in text
        text = text.replace(path, os.path.join(folder, ours))
    return text


def lines_of(text):
    return [line for line in text.splitlines() if line and not line.startswith("#")]


def main():
    with tempfile.TemporaryDirectory() as folder:
        if os.geteuid() == 0:  # then sshd wants this folder, which only the system's own service makes
            os.makedirs("/run/sshd", mode=0o755, exist_ok=True)
        site = Site(folder, sys.argv[1])
        is_closed, said = site.check()
        assert not is_closed and "a password" in said and "Match User backup" in said, said

        example = lines_of(with_a_gateway(folder))
        site.write("d/00-quorate.conf", "\n".join(example) + "\n")
        for who in ((), BACKUP):
            is_closed, said = site.check(*who)
            assert is_closed, said

        # As earlier releases had it: sshd then reads ~/none, which the account's owner can write.
        site.write("d/00-quorate.conf", "\n".join(example).replace("File /nonexistent", "File none") + "\n")
        for who in ((), BACKUP):
            is_closed, said = site.check(*who)
            assert not is_closed and "~/none" in said, said

        match = example.index("Match all")
        closing = [at for at, line in enumerate(example) if at > match and line.startswith("Auth")]
        assert len(closing) == 6
        for at in [match] + closing:
            rest = example[:at] + example[at + 1:]
            site.write("d/00-quorate.conf", "\n".join(rest) + "\n")
            is_closed, said = site.check()
            wanted = example[at].replace("/usr/bin/quorate-gateway", os.path.realpath(f"{site.programs}/quorate-gateway"))
            lines = [line.strip() for line in said.splitlines() if line.startswith(" " * 6)]
            assert not is_closed and wanted in lines, (example[at], said)
            # As a person would who does what it says.
            site.write("d/00-quorate.conf", "\n".join(rest[:match] + ["Match all"] + lines + rest[match:]) + "\n")
            is_closed, said = site.check()
            assert is_closed, (example[at], said)
    print("sshd and `quorate-gateway check --sshd` agree on", len(closing), "lines")
    return 0


if __name__ == "__main__":
    sys.exit(main())
