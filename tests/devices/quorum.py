"""A `quorate dev up` whose nodes keep their keys in tokens that the test made."""

import dataclasses
import json
import os
import pathlib
import shlex
import shutil
import subprocess

NODES = ("alpha", "bravo", "charlie")
# Makers' modules leak, and a leak checker blames the program that loads them.
ENVIRONMENT = {**os.environ, "ASAN_OPTIONS": "detect_leaks=0"}


@dataclasses.dataclass
class Token:
    """What `quorate-node init` is told of it, and what its module reads from the environment."""

    uri: str
    pin_file: pathlib.Path
    environment: dict[str, str] = dataclasses.field(default_factory=dict)


def run(*command: object, environment: dict[str, str] | None = None, stdin: str | None = None) -> str:
    done = subprocess.run([str(word) for word in command], input=stdin, capture_output=True, text=True, check=False,
                          timeout=240, env=ENVIRONMENT | (environment or {}))
    assert done.returncode == 0, f"{shlex.join(map(str, command))} ended with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout


def beside(programs: pathlib.Path, folder: pathlib.Path, tokens: dict[str, Token]) -> pathlib.Path:
    """`quorate`, with a `quorate-node` beside it that names each node's token at `init`."""
    place = folder / "bin"
    place.mkdir()
    shutil.copy2(programs / "quorate", place)
    for name, token in tokens.items():
        exports = "".join(f"export {key}={shlex.quote(value)}\n" for key, value in token.environment.items())
        options = shlex.join(["--uri", token.uri, "--pin-file", str(token.pin_file)])
        (place / f"{name}.sh").write_text(f"{exports}options={shlex.quote(options)}\n", encoding="utf-8")
    node = shlex.quote(str(programs / "quorate-node"))
    (place / "quorate-node").write_text(f"""#!/bin/sh
set -eu
[ "$1" != --version ] || exec {node} "$@"
here={shlex.quote(str(place))}
name=$(basename "$2")
. "$here/$name.sh"
[ "$1" = init ] || exec {node} "$@"
eval "{node} \\"\\$@\\" $options" >"$here/$name.json"
cat "$here/$name.json"
""", encoding="utf-8")
    (place / "quorate-node").chmod(0o755)
    return place


def sign_on_each(programs: pathlib.Path, folder: pathlib.Path, tokens: dict[str, Token]) -> dict[str, dict[str, str]]:
    """Makes a quorum, and has every node take part in a signature. What `init` said of each node."""
    place = beside(programs, folder, tokens)
    home = folder / "q"
    environment = {"QUORATE_HOME": str(home / "client")}
    quorate = place / "quorate"
    run(quorate, "dev", "up", "--dir", home)
    try:
        file = folder / "file"
        file.write_text("signed by devices\n", encoding="utf-8")
        signers = folder / "allowed_signers"
        key = run(quorate, "root", "show", "files", "--format", "ssh", environment=environment)
        signers.write_text("files " + key, encoding="utf-8")
        run(quorate, "root", "refresh", "files", "--timeout", "200", environment=environment)
        for pair in ("alpha,bravo", "bravo,charlie"):
            run(quorate, "sign", "--root", "files", "--namespace", "file", "--force", "--nodes", pair, file, environment=environment)
            run("ssh-keygen", "-Y", "verify", "-f", signers, "-I", "files", "-n", "file", "-s", f"{file}.sig",
                stdin=file.read_text(encoding="utf-8"))
    finally:
        run(quorate, "dev", "down", "--dir", home)
    return {name: json.loads((place / f"{name}.json").read_text(encoding="utf-8")) for name in tokens}
