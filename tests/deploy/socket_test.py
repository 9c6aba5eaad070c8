"""Who may ask at the access gateway's socket, and who may answer there: what quorate-gateway.service and
quorate-gateway.sysusers make of it, on a machine with a systemd of its own (machines.py). In the gateway's place something
answers that knows no more of it than the mode of its socket."""

import os
import sys
import tempfile

from machines import Machines, why_not

SKIPPED = 77
REPOSITORY = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", ".."))
FOLDER = "/run/quorate-gateway"
ASK = f"curl --fail --silent --max-time 10 --unix-socket {FOLDER}/socket http://gateway/"
GATEWAY = f"""#!/usr/bin/python3
import os, socket
door = socket.socket(socket.AF_UNIX)
door.bind("{FOLDER}/socket")
os.chmod("{FOLDER}/socket", 0o660)
door.listen()
socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"READY=1", os.environ["NOTIFY_SOCKET"])
while True:
    asking = door.accept()[0]
    asking.recv(4096)
    asking.sendall(b"HTTP/1.1 204 No Content\\r\\n\\r\\n")
    asking.close()
"""


def judge(machine):
    def can(user, command):
        return machine.run(f"runuser -u {user} -- {command}", check=False).returncode == 0

    machine.run("deploy/install && touch /etc/quorate/gateway.toml && systemctl start quorate-gateway")
    machine.run(f"until {ASK}; do systemctl is-active quorate-gateway || exit 1; done")
    assert can("quorate-sshd", ASK)
    assert not can("nobody", ASK)
    assert not can("www-data", ASK)
    machine.run("usermod --append --groups quorate-ask www-data")
    assert can("www-data", ASK)
    # Who may ask can't answer, neither beside the gateway nor while there is none.
    assert not can("www-data", f"mv {FOLDER}/socket {FOLDER}/away")
    machine.run("systemctl stop quorate-gateway")
    assert not can("www-data", f"mkdir -p {FOLDER}")


def main():
    missing = why_not()
    if missing:
        print(f"SKIPPED: this machine can't lend itself to others: {missing}")
        return SKIPPED
    with tempfile.TemporaryDirectory() as programs:
        path = os.path.join(programs, "quorate-gateway")
        with open(path, "w", encoding="utf-8") as file:
            file.write(GATEWAY)
        os.chmod(path, 0o755)
        lent = {"/root/deploy": os.path.join(REPOSITORY, "deploy"), "/root/build/release/bin": programs}
        with Machines(["desk"], lent) as machines:
            judge(machines["desk"])
    return 0


if __name__ == "__main__":
    sys.exit(main())
