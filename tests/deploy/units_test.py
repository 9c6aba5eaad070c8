"""systemd's own judgement of our units: how much a service that was taken over could do, and whether every
line is understood.

    units_test.py BIN
"""

import glob
import os
import re
import shutil
import subprocess
import sys
import tempfile

UNITS = os.path.join(os.path.dirname(__file__), "..", "..", "deploy", "systemd")
WITHOUT_DEVICES = 20  # tenths: 0 is safe, 100 is not
WITH_DEVICES = 25
WITH_CHOWN = 21  # quorate-tls@ replaces other users' files


def told(*command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout + done.stderr


def copy_of(unit, folder, programs):
    """The unit, with this build's programs."""
    copy = os.path.join(folder, os.path.basename(unit))
    with open(unit, encoding="utf-8") as file:
        text = file.read()
    with open(copy, "w", encoding="utf-8") as file:
        file.write(re.sub(r"(=\+?)/usr/bin/quorate", lambda found: f"{found[1]}{programs}/quorate", text))
    return copy


def not_understood(unit):
    """What systemd does not understand of it."""
    _, words = told("systemd-analyze", "verify", "--man=no", unit)
    name = os.path.basename(unit).split(".")[0].rstrip("@")
    return "\n".join(line for line in words.splitlines() if name in line)


def judge(unit, most, programs, drop_in=None):
    """What is wrong with the unit, in words; with this drop-in beside it."""
    name = os.path.basename(unit)
    with tempfile.TemporaryDirectory() as folder:
        copy = copy_of(unit, folder, programs)
        if os.path.exists(socket := unit.removesuffix(".service") + ".socket"):
            copy_of(socket, folder, programs)
        if drop_in:
            os.mkdir(copy + ".d")
            shutil.copy(drop_in, copy + ".d")
        wrong = []
        # An instance is asked for by its template's file.
        status, words = told("systemd-analyze", "security", "--offline=yes", f"--threshold={most}", copy)
        if status != 0 or "exposure level" not in words:
            wrong.append(words)
        words = not_understood(copy)
        if words:
            wrong.append(words)
        print(f"{'WRONG' if wrong else 'fine'}  {name}" + (f" with {os.path.basename(drop_in)}" if drop_in else ""))
        return wrong


def judge_timer(timer, programs):
    """Together with the service that it starts."""
    with tempfile.TemporaryDirectory() as folder:
        copy_of(timer.removesuffix(".timer") + ".service", folder, programs)
        words = not_understood(copy_of(timer, folder, programs))
    print(f"{'WRONG' if words else 'fine'}  {os.path.basename(timer)}")
    return [words] if words else []


def missing_programs(unit, programs):
    with open(unit, encoding="utf-8") as file:
        ours = set(re.findall(r"^ExecStart=/usr/bin/(quorate\S*)", file.read(), re.MULTILINE))
    assert ours, unit
    return [program for program in sorted(ours) if not os.path.exists(os.path.join(programs, program))]


def may_chown(drop_in):
    """Of the privileged system calls, systemd names the first that the signer may make."""
    with tempfile.TemporaryDirectory() as folder:
        copy = shutil.copy(os.path.join(UNITS, "quorate-node@.service"), folder)
        os.mkdir(copy + ".d")
        shutil.copy(os.path.join(UNITS, "drop-in", drop_in), copy + ".d")
        return "chown is allowed" in told("systemd-analyze", "security", "--offline=yes", copy)[1]


def polkit_says(user, action):
    """Our rule, in the JavaScript engine that polkit uses."""
    with open(os.path.join(UNITS, "..", "polkit", "50-quorate-node.rules"), encoding="utf-8") as file:
        rule = file.read()
    polkit = ("var polkit = {Result: {YES: 'yes', NOT_HANDLED: null},"
              f" addRule: function (rule) {{ print(rule({{id: '{action}'}}, {{user: '{user}'}})); }}}};\n")
    return told("duk", "-e", polkit + rule)[1].strip()


def judge_device_access():
    wrong = []
    if not may_chown("opencryptoki.conf") or may_chown("tpm.conf"):
        wrong.append("opencryptoki needs chown, and no other device does")
    for user, action, expected in (("quorate-node", "org.debian.pcsc-lite.access_pcsc", "yes"),
                                   ("quorate-node", "org.debian.pcsc-lite.access_card", "yes"),
                                   ("quorate-node", "org.freedesktop.systemd1.manage-units", "null"),
                                   ("nobody", "org.debian.pcsc-lite.access_card", "null")):
        if (said := polkit_says(user, action)) != expected:
            wrong.append(f"polkit's rule says {said} to {user} for {action}")
    return wrong


def main():
    programs = os.path.abspath(sys.argv[1])
    wrong = judge_device_access()
    services = sorted(glob.glob(os.path.join(UNITS, "*.service")))
    timers = sorted(glob.glob(os.path.join(UNITS, "*.timer")))
    assert services and timers, UNITS
    for unit in services:
        missing = missing_programs(unit, programs)
        if missing:
            print(f"passed over {os.path.basename(unit)}: this build has no {missing[0]}")
            continue
        wrong += judge(unit, WITH_CHOWN if "quorate-tls@" in unit else WITHOUT_DEVICES, programs)
    for timer in timers:
        wrong += judge_timer(timer, programs)
    with tempfile.TemporaryDirectory() as folder:
        if words := not_understood(copy_of(os.path.join(UNITS, "user", "quorate-agent.service"), folder, programs)):
            wrong.append(words)
    signer = os.path.join(UNITS, "quorate-node@.service")
    for drop_in in sorted(glob.glob(os.path.join(UNITS, "drop-in", "*.conf"))):
        wrong += judge(signer, WITH_DEVICES, programs, drop_in)
    # It does judge: a unit that says nothing of itself may do anything.
    with tempfile.TemporaryDirectory() as folder:
        bare = os.path.join(folder, "bare.service")
        with open(bare, "w", encoding="utf-8") as file:
            file.write("[Service]\nExecStart=/bin/true\n")
        if told("systemd-analyze", "security", "--offline=yes", f"--threshold={WITH_DEVICES}", bare)[0] == 0:
            wrong.append("systemd-analyze finds nothing wrong with a unit that protects nothing")
    print("\n".join(wrong))
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
