"""The programs in Go that benchmarks run. They are built in build/peers."""

import os
import pathlib
import subprocess

SOURCES = pathlib.Path(__file__).resolve().parent / "peers"
BUILT = SOURCES.parents[2] / "build/peers"
STEP_CA = "github.com/smallstep/certificates/cmd/step-ca@v0.30.2"


def step_ca() -> pathlib.Path:
    """The one that $STEP_CA names, or else one that is fetched once."""
    if named := os.environ.get("STEP_CA"):
        return pathlib.Path(named).resolve(strict=True)
    folder = BUILT / STEP_CA.rpartition("/")[2]
    if not (folder / "step-ca").exists():
        subprocess.run(["go", "install", STEP_CA], check=True, env=os.environ | {"GOBIN": str(folder), "CGO_ENABLED": "0"})
    return folder / "step-ca"


def build(name: str) -> pathlib.Path:
    subprocess.run(["go", "build", "-o", BUILT / name, SOURCES / f"{name}.go"], check=True)
    return BUILT / name
