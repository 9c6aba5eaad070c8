"""The programs in Go that benchmarks and tests run. They are built in build/peers."""

import os
import pathlib
import subprocess

SOURCES = pathlib.Path(__file__).resolve().parent / "peers"
BUILT = SOURCES.parents[2] / "build/peers"
STEP_CA_VERSION = "v0.30.2"
STEP_CA_MODULE = "github.com/smallstep/certificates"
STEP_CA_FOLDER = BUILT / f"step-ca@{STEP_CA_VERSION}"


def go(*words: object, folder: pathlib.Path = BUILT) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["go", *map(str, words)], check=True, cwd=folder, env=os.environ | {"GOBIN": str(folder), "CGO_ENABLED": "0"})


def step_ca() -> pathlib.Path:
    """The one that $STEP_CA names, or else one that is fetched once."""
    if named := os.environ.get("STEP_CA"):
        return pathlib.Path(named).resolve(strict=True)
    if not (STEP_CA_FOLDER / "step-ca").exists():
        go("install", f"{STEP_CA_MODULE}/cmd/step-ca@{STEP_CA_VERSION}", folder=STEP_CA_FOLDER)
    return STEP_CA_FOLDER / "step-ca"


def step() -> pathlib.Path:
    if not (STEP_CA_FOLDER / "step").exists():
        go("install", f"github.com/smallstep/cli/cmd/step@{STEP_CA_VERSION}", folder=STEP_CA_FOLDER)
    return STEP_CA_FOLDER / "step"


def build(name: str, *shared: str) -> pathlib.Path:
    go("build", "-o", name, *(SOURCES / f"{one}.go" for one in (name, *shared)))
    return BUILT / name


def step_ca_database(certificates: int) -> pathlib.Path:
    """As step-ca leaves it after so many SSH certificates. It is made once: run step-ca on a copy."""
    kept = STEP_CA_FOLDER / f"database-{certificates}"
    if not kept.exists():
        module = STEP_CA_FOLDER / "fill"
        module.mkdir(parents=True, exist_ok=True)
        (module / "go.mod").write_text("module fill\n")
        go("get", f"{STEP_CA_MODULE}/db@{STEP_CA_VERSION}", folder=module)
        go("build", "-o", "step_fill", SOURCES / "step_fill.go", SOURCES / "step_token.go", folder=module)
        subprocess.run(f"rm -rf unfinished && ./step_fill unfinished {certificates} 2>log", shell=True, check=True, cwd=module)
        (module / "unfinished").rename(kept)
    return kept
