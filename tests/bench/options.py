"""What the benchmarks' scripts take on their command line. `script/bench --help` is the manual."""

import argparse
import pathlib


def folder(text: str) -> pathlib.Path:
    return pathlib.Path(text).resolve(strict=True)


def parser_of(name: str, verdicts: int | None = None) -> argparse.ArgumentParser:
    """With `verdicts`, of a benchmark that loads nodes which hold so many."""
    parser = argparse.ArgumentParser(f"script/bench {name}")
    parser.add_argument("--programs", type=folder, required=True)
    if verdicts is not None:
        parser.add_argument("seconds", type=float, nargs="?", default=10)
        parser.add_argument("--verdicts", type=int, default=verdicts)
    return parser
