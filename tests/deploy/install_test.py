"""Installs this build into a folder, hides the checkout, and uses what was installed as people do: the lines of the
README, `man`, the Tab key in three shells, and systemd.

    install_test.py BUILD
"""

import glob
import os
import pathlib
import re
import subprocess
import sys
import tempfile

from readme import REPOSITORY, lines_to_try
from shells import completed

PROGRAMS = ("quorate", "quorate-node", "quorate-gateway", "quorate-acme", "quorate-prober", "quorate-sim")
# A leak checker can't look into a node, which forbids others to.
ENVIRONMENT = {**os.environ, "ASAN_OPTIONS": "detect_leaks=0"}


def told(*command: str, **options: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False, env={**ENVIRONMENT, **options})
    assert done.returncode == 0, (command, done.stdout, done.stderr)
    return done.stdout + done.stderr


def judge_man_pages(prefix: str) -> None:
    for program in PROGRAMS:
        page = f"{prefix}/share/man/man1/{program}.1"
        assert told("man", "--warnings", "--local-file", page, MANROFFOPT="", MANWIDTH="80").count("\n") > 20
        assert told("mandoc", "-T", "lint", "-W", "style", page) == ""
        assert f"{program} - " in told("lexgrog", page)


def judge_units(prefix: str) -> None:
    """Each starts a program of this prefix."""
    units = glob.glob(f"{prefix}/lib/systemd/system/*.service")
    assert len(units) == 11, units
    for unit in units:
        with open(unit, encoding="utf-8") as file:
            ours = re.findall(r"^Exec\w+=[-+]?(\S*quorate\S*)", file.read(), re.MULTILINE)
        assert ours, unit
        for program in ours:
            assert os.path.dirname(program) == f"{prefix}/bin" and os.access(program, os.X_OK), (unit, program)


def judge_completion(prefix: str) -> None:
    for shell in ("bash", "zsh", "fish"):
        for typed, expected in (("quorate revo", "quorate revoke"), ("quorate sign --ro", "quorate sign --root"),
                                ("quorate root show x --format js", "quorate root show x --format json"),
                                ("quorate-node poli", "quorate-node policy")):
            found = completed(shell, typed, prefix).rstrip()
            assert found == expected, (shell, typed, found)


def try_without_checkout(prefix: str, home: str) -> None:
    """As root in a namespace where an empty folder is in the checkout's place."""
    os.makedirs(f"{home}/.ssh", mode=0o700)
    script = lines_to_try()
    if os.geteuid() == 0:
        hide = ["unshare", "--mount", "sh", "-c", 'mount -t tmpfs none "$0" && exec "$@"', REPOSITORY]
    else:
        hide = []
    done = subprocess.run([*hide, "bash", "-c", script], cwd=home, text=True, check=False, stdin=subprocess.DEVNULL,
                          env={**ENVIRONMENT, "HOME": home, "PATH": f"{prefix}/bin:/usr/bin:/bin"})
    assert done.returncode == 0, done.returncode


def try_simulator(prefix: str, home: str) -> None:
    """The three commands of docs/scenarios/README.md, and an example."""
    page = pathlib.Path(REPOSITORY, "docs/scenarios/README.md").read_text(encoding="utf-8")
    lines = re.findall(r"^```sh\n(.*?)^```", page, re.DOTALL | re.MULTILINE)[0]
    os.makedirs(home)
    try:
        said = told("bash", "-ec", 'cd "$HOME"\n' + lines, HOME=home, PATH=f"{prefix}/bin:/usr/bin:/bin")
    finally:
        told(f"{prefix}/bin/quorate", "dev", "down", "--dir", f"{home}/quorum")
    answer = "With guessed failure rates, this quorum of 2 of 3 survives any single failure"
    report = pathlib.Path(home, "report.html").read_text(encoding="utf-8")
    assert answer in said and answer in report and "<svg" in report, said
    assert 'name     = "bravo"' in pathlib.Path(home, "quorum.toml").read_text(encoding="utf-8")
    again = subprocess.run([f"{prefix}/bin/quorate-sim", "describe", "--home", f"{home}/quorum/client", f"{home}/quorum.toml"],
                           capture_output=True, check=False, env=ENVIRONMENT)
    assert again.returncode == 2, "it wrote over the operator's figures"
    told(f"{prefix}/bin/quorate-sim", "scenario", f"{prefix}/share/doc/quorate-sim/examples/diary.toml")


def judge_manual(prefix: str) -> None:
    """Its links hold without a checkout."""
    pages = list(pathlib.Path(prefix, "share/doc/quorate").rglob("*.md"))
    links = [(page, link) for page in pages for link in re.findall(r"\]\(([^)#:\s]+)[)#]", page.read_text())]
    assert len(links) > 100
    broken = [(page.name, link) for page, link in links if not (page.parent / link).exists()]
    assert not broken, broken


def main() -> int:
    build = os.path.abspath(sys.argv[1])
    with tempfile.TemporaryDirectory() as folder:
        prefix = f"{folder}/installed"
        told("cmake", "--install", build, "--prefix", prefix)
        for program in PROGRAMS:
            assert told(f"{prefix}/bin/{program}", "--version") == told(f"{build}/bin/{program}", "--version")
        judge_manual(prefix)
        for program in ("quorate-read-key", "notify-chat", "notify-mail"):
            assert os.access(f"{prefix}/libexec/quorate/{program}", os.X_OK)
        judge_man_pages(prefix)
        judge_units(prefix)
        judge_completion(prefix)
        try_without_checkout(prefix, f"{folder}/home")
        try_simulator(prefix, f"{folder}/operator")
    return 0


if __name__ == "__main__":
    sys.exit(main())
