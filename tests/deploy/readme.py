"""The commands that README.md and docs/start/first-quorum.md tell a newcomer to type, as a shell script."""

import os
import re
import shlex

REPOSITORY = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", ".."))
PAGES = ("README.md", "docs/start/first-quorum.md")
CONSOLE_BLOCK = re.compile(r"^```console\n(.*?)^```", re.DOTALL | re.MULTILINE)
# A line with a prompt, and the first line of the output below it, if the page shows any.
COMMAND = re.compile(r"^\$ (.*)\n(?!\$ )(.*)|^\$ (.*)", re.MULTILINE)
# From here on a line of output differs between runs: the nodes that signed, ids, times.
VARYING = re.compile(r"[,\d]|\.\.\.")


def checked(command: str, output: str) -> str:
    """The command must fail exactly if the page shows an error, and print how the page's output begins."""
    # Nobody sits at the script's terminal to read what is approved.
    command = command.replace("quorate approve ", "quorate approve --yes ")
    if not output:
        return f"{{ {command}; }} || exit 1"
    exit_code = 1 if output.startswith("quorate: ") else 0
    return (f"code=0; said=$({{ {command}; }} 2>&1) || code=$?\n"
            f"[ $code = {exit_code} ]\n"
            f'echo "$said" | grep -F -- {shlex.quote(VARYING.split(output)[0])}')


def lines_of(page: str) -> list[str]:
    with open(os.path.join(REPOSITORY, page), encoding="utf-8") as file:
        text = "".join(CONSOLE_BLOCK.findall(file.read()))
    assert "$ quorate dev up" in text and "$ quorate dev down" in text, page
    commands = [(shown or silent, output) for shown, output, silent in COMMAND.findall(text)]
    # The caller's PATH has the programs that are under test.
    return [checked(command, output) for command, output in commands if not command.startswith("export PATH=")]


def lines_to_try() -> str:
    """Both pages, one after the other, each starting in the home folder."""
    lines = [line for page in PAGES for line in ("cd", *lines_of(page))]
    return "\n".join(["set -eux", "trap 'quorate dev down --dir ~/quorum' EXIT", *lines, ""])
