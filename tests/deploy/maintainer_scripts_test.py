"""What debhelper makes of debian/rules: an upgrade stops no unit, and restarts those that run. hosts_test.py tries that for real.

    maintainer_scripts_test.py BIN
"""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from readme import REPOSITORY

with tempfile.TemporaryDirectory() as temporary:
    folder = pathlib.Path(temporary)
    debian = folder / "debian"
    debian.mkdir()
    for pattern in ("changelog", "control", "rules", "*.pre*[mt]", "*.post*[mt]"):
        for file in pathlib.Path(REPOSITORY, "debian").glob(pattern):
            shutil.copy(file, debian)
    (folder / "build").mkdir()
    (folder / "build/release").symlink_to(pathlib.Path(sys.argv[1]).resolve().parent)
    subprocess.run("debian/rules override_dh_auto_install override_dh_installsystemd && dh_installdeb", shell=True, check=True,
                   cwd=folder, env=os.environ | {"DEB_RULES_REQUIRES_ROOT": "no"}, stdout=subprocess.DEVNULL)
    units = sorted(debian.glob("*/lib/systemd/system/*.*"))
    assert len(units) > 10, units
    for unit in units:
        scripts = {file.name: file.read_text() for file in (unit.parents[3] / "DEBIAN").iterdir()}
        name = unit.name.replace("@", "@*")
        assert " stop " not in scripts.get("preinst", ""), f"an upgrade stops the units of {unit.parents[3].name}"
        assert name in scripts["prerm"], f"{name} goes on after its package is removed"
        assert not re.search(r"(invoke|systemctl) (re)?start", scripts["postinst"]), f"installing starts {name}"
        if "Type=notify" in unit.read_text():
            assert re.search(f"try-restart .*{re.escape(name)}", scripts["postinst"]), f"{name} keeps the old program after an upgrade"
