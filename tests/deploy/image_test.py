"""Makes the container image of this build, unpacks it, and runs what is in it as a container would.

    image_test.py BIN
"""

import hashlib
import json
import os
import shutil
import stat
import subprocess
import sys
import tarfile
import tempfile

SKIPPED = 77
REPOSITORY = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", ".."))
# What every container has.
CONTAINER = ('mount -t proc proc "$0/proc" && touch "$0/dev/null" && mount --bind /dev/null "$0/dev/null" && '
             'exec chroot --userspec=64000:64000 "$0" "$@"')


def unpack(image, folder):
    """Checks every digest on the way, as a registry does."""
    with tarfile.open(image) as archive:
        def read(name):
            return archive.extractfile(name).read()

        def blob(digest):
            content = read("blobs/sha256/" + digest.removeprefix("sha256:"))
            assert "sha256:" + hashlib.sha256(content).hexdigest() == digest, digest
            return content

        manifest = json.loads(blob(json.loads(read("index.json"))["manifests"][0]["digest"]))
        config = json.loads(blob(manifest["config"]["digest"]))
        layers = [layer["digest"] for layer in manifest["layers"]]
        assert config["rootfs"]["diff_ids"] == layers
        docker = json.loads(read("manifest.json"))[0]
        assert docker["Layers"] == ["blobs/sha256/" + digest[7:] for digest in layers], docker
        blob(layers[0])
        with tarfile.open(fileobj=archive.extractfile(docker["Layers"][0])) as layer:
            layer.extractall(folder)


def run(folder, *command):
    done = subprocess.run(["unshare", "--mount", "--pid", "--fork", "sh", "-c", CONTAINER,
                           folder, *command], capture_output=True, text=True, check=False,
                          env={"PATH": os.environ["PATH"], "ASAN_OPTIONS": "detect_leaks=0"})
    assert done.returncode == 0, (command, done.stdout, done.stderr)
    return done.stdout


def main():
    programs = os.path.abspath(sys.argv[1])
    if shutil.which("mmdebstrap") is None or os.geteuid() != 0:
        print("SKIPPED: needs mmdebstrap, and root to change into the image")
        return SKIPPED
    with tempfile.TemporaryDirectory() as folder:
        image, root = os.path.join(folder, "image.tar"), os.path.join(folder, "root")
        made = subprocess.run([os.path.join(REPOSITORY, "deploy", "image"), "--bin", programs, "-o", image],
                              capture_output=True, text=True, check=False)
        if made.returncode != 0 and "apt-get update" in made.stderr:
            print("SKIPPED: no Debian mirror answers: " + made.stderr[-500:])
            return SKIPPED
        assert made.returncode == 0, made.stderr
        print(made.stdout)
        unpack(image, root)
        for place in ("proc", "dev"):
            os.makedirs(os.path.join(root, place), exist_ok=True)
        for below, _, names in os.walk(root):
            for name in names:
                mode = os.lstat(os.path.join(below, name)).st_mode
                assert stat.S_ISLNK(mode) or not mode & (stat.S_ISUID | stat.S_ISGID), name
        assert not os.path.exists(os.path.join(root, "usr/bin/sh")) and not os.path.exists(os.path.join(root, "bin"))
        with open(os.path.join(root, "var/lib/dpkg/status.d/libc6"), encoding="utf-8") as listed:
            assert "\nVersion: 2." in listed.read() and os.path.exists(os.path.join(root, "etc/os-release"))
        assert run(root, "/usr/bin/quorate", "--version") == run(root, "/usr/bin/quorate-node", "--version")
        said = run(root, "/usr/bin/quorate-node", "init", "/var/lib/quorate/alpha", "--name", "alpha", "--quorum",
                   "acme", "--operator", "ops", "--listen", "0.0.0.0:7201", "--custody", "pkcs11")
        assert "alpha is ready" in said, said
    return 0


if __name__ == "__main__":
    sys.exit(main())
