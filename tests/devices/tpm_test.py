"""Three nodes with their keys in a software TPM make two roots and sign.

    tpm_test.py BIN

Skipped where its Debian packages are missing.
"""

import contextlib
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator

from quorum import NODES, Token, run, sign_on_each

PROGRAMS = pathlib.Path(sys.argv[1])
MODULE = pathlib.Path("/usr/lib/x86_64-linux-gnu/libtpm2_pkcs11.so.1")
SKIPPED = 77


def two_ports() -> int:
    """The first of two free ports beside each other: swtpm is controlled at the second."""
    while True:
        with socket.socket() as first, socket.socket() as second:
            first.bind(("127.0.0.1", 0))
            port: int = first.getsockname()[1]
            with contextlib.suppress(OSError, OverflowError):
                second.bind(("127.0.0.1", port + 1))
                return port


@contextlib.contextmanager
def software_tpm(folder: pathlib.Path) -> Iterator[dict[str, str]]:
    """A TPM behind a resource manager, and the environment in which the module finds it."""
    (folder / "state").mkdir()
    port = two_ports()
    with contextlib.ExitStack() as ended:
        def start(*command, **options):
            process = subprocess.Popen(command, text=True, **options)
            ended.callback(process.wait)
            ended.callback(process.terminate)
            return process

        start("swtpm", "socket", "--tpm2", "--tpmstate", f"dir={folder}/state", "--flags", "not-need-init",
              "--ctrl", f"type=tcp,port={port + 1}", "--server", f"type=tcp,port={port}")
        bus = start("dbus-daemon", "--session", "--nofork", "--print-address=1", stdout=subprocess.PIPE)
        assert bus.stdout
        environment = {
            "DBUS_SESSION_BUS_ADDRESS": bus.stdout.readline().strip(),
            "TPM2_PKCS11_TCTI": "tabrmd:bus_type=session",
            "TPM2TOOLS_TCTI": "tabrmd:bus_type=session",
            "TPM2_PKCS11_STORE": str(folder / "store"),
        }
        manager = start("tpm2-abrmd", "--session", "--allow-root", f"--tcti=swtpm:port={port}", env=os.environ | environment)
        while subprocess.run(["tpm2_getrandom", "4"], env=os.environ | environment, capture_output=True, check=False).returncode != 0:
            assert manager.poll() is None, "tpm2-abrmd has ended"
        yield environment


def main() -> int:
    needed = ("swtpm", "tpm2-abrmd", "dbus-daemon", "tpm2_ptool", "tpm2_getrandom")
    missing = [program for program in needed if not shutil.which(program)]
    missing += [str(MODULE)] if not MODULE.exists() else []
    if missing:
        print(f"SKIPPED: no software TPM here, {missing[0]} is missing: `script/setup all` installs it")
        return SKIPPED
    with tempfile.TemporaryDirectory() as temporary:
        folder = pathlib.Path(temporary)
        (folder / "store").mkdir()
        with software_tpm(folder) as environment:
            store = ("--path", folder / "store")
            run("tpm2_ptool", "init", *store, environment=environment)
            pin = folder / "pin"
            pin.write_text("right-pin", encoding="utf-8")
            pin.chmod(0o600)
            tokens = {}
            for name in NODES:
                run("tpm2_ptool", "addtoken", "--pid", "1", "--label", name, "--userpin", "right-pin", "--sopin", "officer",
                    *store, environment=environment)
                uri = f"pkcs11:token={name};serial=0000000000000000?module-path={MODULE}"
                tokens[name] = Token(uri, pin, environment)
            said = sign_on_each(PROGRAMS, folder, tokens)
            assert {node["mode"] for node in said.values()} == {"rsa-oaep"}, said

            # The module makes no AES key, but its maker's tool does.
            run("tpm2_ptool", "addkey", "--algorithm", "aes256", "--label", "alpha", "--key-label", "ceremony",
                "--userpin", "right-pin", *store, environment=environment)
            delta = json.loads(run(
                PROGRAMS / "quorate-node", "init", folder / "delta", "--name", "delta", "--quorum", "dev", "--operator", "ops",
                "--listen", "127.0.0.1:7201", "--custody", "pkcs11", "--uri", tokens["alpha"].uri, "--pin-file", pin,
                "--existing-key", "ceremony", "--json", environment=environment))
            assert delta["mode"] == "cbc", delta
    return 0


sys.exit(main())
