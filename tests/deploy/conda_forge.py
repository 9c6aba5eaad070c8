"""Programs and libraries that Debian lacks, kept in build/judges/."""

import fcntl
import pathlib
import shutil
import subprocess
import unittest


def from_conda_forge(name, *packages):
    """Returns their prefix."""
    prefix = pathlib.Path(__file__).resolve().parents[2] / "build/judges" / name
    prefix.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{prefix}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # tests that run at the same time share a judge
        if not (prefix / "complete").exists():
            if not shutil.which("micromamba"):
                raise unittest.SkipTest(f"micromamba is missing, which would fetch {', '.join(packages)}")
            shutil.rmtree(prefix, ignore_errors=True)
            subprocess.run(["micromamba", "create", "-q", "-y", "-p", prefix, "-c", "conda-forge", *packages], check=True)
            (prefix / "complete").touch()
    return prefix
