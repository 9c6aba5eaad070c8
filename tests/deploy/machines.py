"""Machines to try a deployment on.

Each is a systemd of its own in namespaces of its own, over a copy-on-write view of this machine's
files: what it installs and writes is gone with it. They share one network that holds nothing but
themselves, where each has its name and its address.

    with Machines(["alpha", "bravo"], {"/root/deploy": "deploy"}) as machines:
        machines["alpha"].run("systemctl is-system-running")

`Hosts` are the same over a bare Debian, each with a network device of its own.

Needs root, and a kernel with overlayfs and cgroup2; `why_not()` says what is missing.
"""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time

PATIENCE_S = 60
# Before a command: it ends with us, however that happens.
WITH_US = ["setpriv", "--pdeathsig", "KILL"]

# Runs as the first process of the new namespaces, and becomes the machine's systemd.
BOOT = r"""
set -eu
folder=$1 name=$2 base=$3
root=$folder/root
mount --make-rprivate /
mount -t overlay overlay -o "lowerdir=$base,upperdir=$folder/upper,workdir=$folder/work" "$root"
mount -t proc proc "$root/proc"
mount -t sysfs -o ro sysfs "$root/sys"
mount -t tmpfs tmpfs "$root/sys/fs/cgroup"
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
for place in run tmp dev; do mount -t tmpfs -o mode=755 tmpfs "$root/$place"; done
# Services of the machine that lends its files have no place here, nor have its people: their names are free.
if [ "$base" = / ]; then
  for place in root home; do mount -t tmpfs -o mode=755 tmpfs "$root/$place"; done
  rm -rf "$root"/etc/systemd/system/*.wants
  people() { awk -F: '$3 >= 1000 && $3 < 60000 { print $1 }' "$root/etc/$1"; }
  for person in $(people passwd); do userdel --root "$root" --force "$person"; done
  for person in $(people group); do groupdel --root "$root" --force "$person"; done
  for unit in dbus.service dbus.socket; do ln -sf /dev/null "$root/etc/systemd/system/$unit"; done
fi
chmod 1777 "$root/tmp"
while read -r inside outside; do
  mkdir -p "$root$inside"
  mount --bind "$outside" "$root$inside"
done <"$folder/lent"
for device in null zero full random urandom tty; do
  touch "$root/dev/$device"
  mount --bind "/dev/$device" "$root/dev/$device"
done
mkdir "$root/dev/pts" "$root/dev/shm" "$root/run/old"
mount -t devpts -o newinstance,ptmxmode=0666 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
mount -t tmpfs -o mode=1777 tmpfs "$root/dev/shm"
echo "$folder" | md5sum | cut -c-32 >"$root/etc/machine-id"
for unit in systemd-logind.service systemd-udevd.service systemd-sysctl.service systemd-binfmt.service getty.target; do
  ln -sf /dev/null "$root/etc/systemd/system/$unit"
done
: >"$root/etc/fstab"
cp "$folder/hosts" "$root/etc/hosts"
echo "$name" >"$root/etc/hostname"
hostname "$name"
cd "$root"
pivot_root . run/old
umount -l /run/old
exec env -i container=quorate-test PATH=/usr/sbin:/usr/bin:/sbin:/bin \
  /lib/systemd/systemd --log-target=null --show-status=no systemd.unit=multi-user.target
"""


def cgroup_folder():
    """Where this process stands in the cgroup2 hierarchy, or None."""
    mounts = [line.split() for line in pathlib.Path("/proc/self/mounts").read_text().splitlines()]
    top = next((words[1] for words in mounts if words[2] == "cgroup2"), None)
    own = next((line[3:] for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines()
                if line.startswith("0::")), None)
    return None if top is None or own is None else top + own


def why_not():
    """What keeps this machine from lending itself, in words; empty: nothing."""
    if os.geteuid() != 0:
        return "needs root, to make namespaces"
    missing = [tool for tool in ("unshare", "nsenter", "systemctl") if shutil.which(tool) is None]
    if missing:
        return "needs " + ", ".join(missing)
    with open("/proc/filesystems", encoding="utf-8") as file:
        if "overlay" not in file.read().split():
            return "needs a kernel with overlayfs"
    folder = cgroup_folder()
    if folder is None:
        return "needs the cgroup2 hierarchy"
    try:
        trial = os.path.join(folder, f"quorate-trial-{os.getpid()}")
        os.mkdir(trial)
        os.rmdir(trial)
    except OSError as error:
        return f"may not make a cgroup: {error}"
    return ""


class Machine:
    def __init__(self, name, folder, network_of, base="/"):
        self.name = name
        self.folder = folder
        self.cgroup = os.path.join(cgroup_folder(), f"quorate-{os.getpid()}-{name}")
        os.mkdir(self.cgroup)
        for part in ("root", "upper", "work"):
            os.makedirs(os.path.join(folder, part), exist_ok=True)
        self.log = open(os.path.join(folder, "console"), "wb")
        # Into its cgroup first: the cgroup namespace begins where its first process stands.
        enter = 'echo $$ >"$0/cgroup.procs"; exec "$@"'
        self.boot = subprocess.Popen(
            [*WITH_US, "sh", "-c", enter, self.cgroup, "nsenter", f"--net=/proc/{network_of}/ns/net",
             "unshare", "--pid", "--mount", "--uts", "--ipc", "--cgroup", "--fork",
             "--kill-child", "sh", "-c", BOOT, "boot", folder, name, base],
            stdin=subprocess.DEVNULL, stdout=self.log, stderr=self.log)
        self.pid = None

    def wait_until_up(self):
        until = time.monotonic() + PATIENCE_S
        state = "no process"
        while time.monotonic() < until and self.boot.poll() is None:
            self.pid = self.pid or self.first_process()
            if self.pid is not None:
                state = self.run("systemctl is-system-running", check=False).stdout.strip()
                if state in ("running", "degraded"):
                    return
            time.sleep(0.05)
        with open(os.path.join(self.folder, "console"), encoding="utf-8", errors="replace") as file:
            raise RuntimeError(f"{self.name} does not come up ({state}): {file.read()}")

    def first_process(self):
        """The systemd, once it is one: before, commands would run on the lender's files."""
        found = subprocess.run(["pgrep", "-x", "-P", str(self.boot.pid), "systemd"],
                               capture_output=True, text=True, check=False).stdout.split()
        return int(found[0]) if found else None

    def words_for(self, command, user="root"):
        """What runs the line with bash, as a person who logged in to the machine."""
        home = "/root" if user == "root" else f"/home/{user}"
        # A leak checker can't look into a process that forbids others to, unless root runs it.
        line = ["nsenter", "--all", "--target", str(self.pid), "env", "-i", "ASAN_OPTIONS=detect_leaks=0",
                "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8",
                "DEBIAN_FRONTEND=noninteractive", f"HOME={home}", f"USER={user}"]
        if user != "root":
            line += ["runuser", "-u", user, "--"]
        return line + ["bash", "-c", f"cd {home} && {command}"]

    def run(self, command, check=True, user="root", stdin=None):
        done = subprocess.run(self.words_for(command, user), capture_output=True, text=True, check=False, input=stdin or "",
                              timeout=PATIENCE_S * 2)
        if check and done.returncode != 0:
            raise RuntimeError(f"{self.name}: {command}\nends with {done.returncode}:\n"
                               f"{done.stdout}{done.stderr}")
        return done

    def stop(self):
        self.boot.kill()  # and with it, by --kill-child, the first process, and all of the others
        self.boot.wait()
        self.log.close()
        until = time.monotonic() + PATIENCE_S
        for below, _, _ in os.walk(self.cgroup, topdown=False):
            while True:
                try:
                    os.rmdir(below)
                    break
                except OSError:  # its processes are still ending
                    if time.monotonic() > until:
                        print(f"{below} could not be removed", file=sys.stderr)
                        return
                    time.sleep(0.01)


class Machines(contextlib.ExitStack):
    """The machines by their names; machine number i has the address 127.0.1.i and that name. `lent` are folders
    of this machine that they see, each by its path there."""

    base = "/"

    def __init__(self, names, lent):
        super().__init__()
        self.names = names
        self.lent = "".join(f"{inside} {os.path.abspath(outside)}\n" for inside, outside in lent.items())
        self.machines, self.networks, self.hosts = {}, {}, "127.0.0.1 localhost\n"

    def __getitem__(self, name):
        return self.machines[name]

    def __iter__(self):
        return iter(self.machines.values())

    def new_network(self):
        """It has nothing but a loopback device, which systemd brings up. Returns the process that keeps it."""
        keeper = self.enter_context(subprocess.Popen([*WITH_US, "unshare", "--net", "sh", "-c", "echo up && exec sleep infinity"],
                                                     stdout=subprocess.PIPE, text=True))
        self.callback(keeper.kill)
        if keeper.stdout.readline() != "up\n":
            raise RuntimeError("no network of its own could be made")
        return keeper.pid

    def connect(self):
        self.networks = dict.fromkeys(self.names, self.new_network())
        self.hosts += "".join(f"127.0.1.{i} {name}.example {name}\n" for i, name in enumerate(self.names, 1))

    def boot(self, *names):
        for name in names:
            folder = self.folder / name
            folder.mkdir(exist_ok=True)
            (folder / "hosts").write_text(self.hosts)
            (folder / "lent").write_text(self.lent)
            self.machines[name] = Machine(name, str(folder), self.networks[name], self.base)
        for name in names:
            self[name].wait_until_up()

    def __enter__(self):
        try:
            self.folder = pathlib.Path(tempfile.mkdtemp(prefix="quorate-machines-"))
            self.callback(shutil.rmtree, self.folder, ignore_errors=True)
            self.connect()
            self.callback(lambda: [machine.stop() for machine in self])
            self.boot(*self.names)
        except BaseException:
            self.close()
            raise
        return self


class Hosts(Machines):
    """`names` has further names for each host. `base` is a folder with a Debian.
    Host number i is 192.0.2.i, on a bridge that leads nowhere else."""

    def __init__(self, names, base):
        super().__init__(names, {})
        self.base = base

    def connect(self):
        def ip(network, *lines):
            subprocess.run(["nsenter", f"--net=/proc/{network}/ns/net", "ip", "-batch", "-"], input="\n".join(lines), text=True, check=True)
        switch = self.new_network()
        ip(switch, "link add name switch up type bridge")
        for i, (name, others) in enumerate(self.names.items(), 1):
            own = self.networks[name] = self.new_network()
            ip(switch, f"link add name port{i} type veth peer name eth0 netns {own}", f"link set port{i} master switch up")
            ip(own, f"address add 192.0.2.{i}/24 dev eth0", "link set eth0 up")
            self.hosts += f"192.0.2.{i} {name}.example {name} {others}\n"

    def restart(self, cuts_power):
        """A cut kills all processes at once. It loses no write that the kernel has taken: the simulator plays that."""
        for machine in self:
            os.kill(machine.pid, signal.SIGKILL if cuts_power else signal.SIGRTMIN + 4)  # to systemd: power off
        for machine in self:
            machine.boot.wait(2 * PATIENCE_S)
            machine.stop()
        self.boot(*self.names)

    def replace(self, name):
        self[name].stop()
        shutil.rmtree(self.folder / name)
        self.boot(name)
