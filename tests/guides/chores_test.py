"""The chores of a company's first year, on one quorum with three operators. Each is typed out of its guide, and may take only as many
commands as its row allows.

    chores_test.py BIN [STEP...]
"""

import contextlib
import errno
import pathlib
import re
import subprocess
import sys

from company import OLGA, OMAR, Company
from pages import LINK, Command, steps_of
from servers import Server, open_chat
from steps import Steps, awaited, expect, same

BOB, SPARE, CAROL, DAVE, ERIN = "bob@laptop", "bob@spare", "carol@home", "dave@dell", "erin@attic"
DAY_S = 86400
GUIDES = [f"docs/{name}.md" for name in (
    "start/deploy", "use/add-a-person", "use/add-a-server", "use/approve", "use/list-certificates", "use/stolen-laptop",
    "use/somebody-leaves", "run/back-up", "run/upgrade", "run/calendar", "run/replace-a-node", "run/replace-a-root", "run/incidents",
    "use/change-the-policy")]
EDITS = re.compile(r"\b(vi|vim|nano|sed|tee|EDITOR)\b|>.*(node|policy|roster)\.toml")
# Keeps a small disk under a node's folder until its input ends.
SMALL_DISK = ('cp -a "$0" "$0.copy" && mount -t tmpfs -o size=32m none "$0" && cp -a "$0.copy/." "$0" && rm -r "$0.copy" '
              '&& echo ready && exec cat')

steps = Steps()
step = steps.step
table = []


@contextlib.contextmanager
def chore(c, name, should_be, ours, others=0, restarts=0):
    """A row of the table. At most `ours` commands of Quorate, and `others` of other programs, are typed within."""
    first, starts = len(c.typed), c.starts.copy()
    row = [name, "", "", "", should_be, "FAILED"]
    table.append(row)
    yield
    lines = [command.line for command in c.typed[first:]]
    counted = sum(bool(re.match(r"(runuser .* -- )?quorate(-node)? ", line)) for line in lines)
    restarted = sum(count - max(starts[node], 1) for node, count in c.starts.items())
    row[1:4] = map(str, (counted, len(lines) - counted, restarted))
    assert counted <= ours and len(lines) - counted <= others and restarted <= restarts, f"too much work: {row[:5]}\n" + "\n".join(lines)
    same([line for line in lines if EDITS.search(line)], [])
    row[5] = "met"


def print_table():
    rows = [["chore", "Quorate's commands", "other commands", "restarts", "should be", ""], ["---"] * 6, *table]
    print("\n" + "".join("| " + " | ".join(row) + " |\n" for row in rows))


def doctor_says(c, place=OLGA):
    return {problem["code"]: problem["text"] for problem in c.json(place, "quorate doctor", None)["problems"]}


def visit_web(c, root="tls"):
    """curl trusts what Olga hands out, and checks the CRL that the timer publishes."""
    c.run_service("alpha", "quorate-renew")
    tls = c.path("web", "etc/quorate/tls")
    with Server(tls / "nginx.pem", tls / "nginx.key") as site:
        c.run(OLGA, f"curl -fsS --cacert corp-public/tls.pem --crlfile {c.path('alpha', 'var/lib/quorate-trust')}/{root}.crl"
                    f" --resolve web.corp.example:{site.server_port}:127.0.0.1 https://web.corp.example:{site.server_port}/")


def let_timers_fire(c):
    c.run_service("alpha", "quorate-renew")
    c.run_service("web", "quorate-krl-fetch")


def signs_without(c, node, place):
    c.stop_node(node)
    c.run(place, "quorate ssh-cert")
    c.start_node(node)


@step()
def set_up(c):
    with chore(c, "three nodes, six roots, timers", "1 per operator", ours=3):
        typed = c.type_page("docs/start/deploy.md", "Set up")
    same(len({re.search(r"Fingerprint: .*\n.*qr1-.*", command.output)[0] for command in typed}), 1)
    with chore(c, "a CA for TLS", "1 per operator", ours=3):
        for command in c.type_page("docs/start/deploy.md", "Add a CA"):
            assert "UNKNOWN" not in command.output, command.output


@step(set_up)
def the_new_quorum_is_whole(c):
    roots = c.json(OLGA, "quorate status")["roots"]
    same({root["name"]: root["usable"] for root in roots},
         dict.fromkeys(("ssh-users", "ssh-hosts", "tls", "releases", "revocations", "trust", "access"), 3))
    c.type_page("docs/run/deliver-alerts.md", "Tell")
    for node in c.members:
        expect(c.address(f"{node}.example:9201"), c.path("desk", "etc/prometheus/quorate.targets.yml").read_text())
        awaited('quorate_root_share_usable{root="tls"', lambda: c.page(node, "metrics"))
    same(doctor_says(c), {})


@step(set_up)
def an_employee_joins(c):
    with chore(c, "an employee joins", "3", ours=3):
        joined, *approvals = c.type_page("docs/use/add-a-person.md", "1.", "2.")
    for command in approvals:
        expect(re.search(r"telephone: (\S+)", joined.output)[1], command.output)


@step(an_employee_joins)
def a_daily_login(c):
    with chore(c, "daily login", "defaults in the home", ours=1):
        [command] = c.type_page("docs/use/add-a-person.md", "Every day")
        assert " -" not in command.line, command.line
    c.type_page("docs/use/add-a-person.md", "Change the defaults")
    valid = re.search(r"Valid: from (\S+) to (\S+)", c.run(BOB, "quorate ssh-cert && ssh-keygen -L -f .ssh/id_ed25519-cert.pub").stdout)
    begins, ends = (int(c.run(BOB, f"date -d {one} +%s").stdout) for one in valid.groups())
    same(round((ends - begins) / 3600), 10)


@step(set_up)
def a_server_joins(c):
    c.run("web", "ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key")
    with chore(c, "40 servers join", "2, and 1 on each", ours=2 + 1):
        expect("db-39", c.type_page("docs/use/add-a-server.md", "Invite", "Enroll")[1].output)


@step(a_server_joins)
def the_server_gets_certificates(c):
    c.type_page("docs/use/add-a-server.md", "Get a TLS certificate")
    visit_web(c)
    certificate, asked = c.path("web", "etc/ssh/ssh_host_ed25519_key-cert.pub"), c.home("web") / "asked-of-the-system"
    first = certificate.read_text()
    asked.write_text("")
    c.run_service("web", "quorate-ssh-host")
    assert certificate.read_text() != first, "the timer has left the old host certificate"
    expect("systemctl try-reload-or-restart ssh.service", asked.read_text())
    refused = c.run("web", "quorate x509-cert --home /var/lib/quorate-tls --name mail.corp.example -o mail.pem", 1)
    expect("name_not_allowed", refused.stderr)


@step(a_daily_login, the_server_gets_certificates)
def ssh_lets_bob_in_as_bob_only(c):
    c.ssh(BOB, "bob")
    c.ssh(BOB, "olga", is_let_in=False)


@step(an_employee_joins)
def approval_from_afar(c):
    c.add_engineer(CAROL, "carol")
    c.carry(OLGA, "corp-public", BOB)
    chat = open_chat(c)
    c.type_page("docs/use/approve.md", "Name the approvers", "Tell them in a chat")
    c.run(BOB, "echo release >release.tar.gz && echo hotfix >hotfix.tar.gz")
    verify = "ssh-keygen -Y verify -f corp-public/allowed_signers -I releases -n file -s {0}.sig <{0}"

    def ask():
        [asked] = c.type_page("docs/use/approve.md", "Ask", finishes=False)
        message = chat.next_message()
        for words in ("bob", "carol", "release.tar.gz"):
            expect(words, message)
        c.answers["3fa94c01d2e87b55"] = re.search(r"quorate approve ([0-9a-f]+)", message)[1]
        return asked

    with chore(c, "approval from afar", "told; `approve ID`", ours=2):
        ask()
        same([one["requester"] for one in c.json(CAROL, "quorate request list")["requests"]], ["bob"])
        assert not (c.home(BOB) / "release.tar.gz.sig").exists()
        c.type_page("docs/use/approve.md", "Approve")
        assert re.search(r"requester +bob\b", c.typed[-1].output), c.typed[-1].output
    c.run(BOB, verify.format("release.tar.gz"))

    c.run(BOB, "rm release.tar.gz.sig && echo unreviewed >release.tar.gz")
    asked = ask()
    asked.exit = 1
    c.type_page("docs/use/approve.md", "Decline")
    expect("not the reviewed build", asked.output)
    assert not (c.home(BOB) / "release.tar.gz.sig").exists()

    c.type_page("docs/use/approve.md", "Use a file")
    c.run(BOB, verify.format("hotfix.tar.gz"))


@step(a_daily_login, the_server_gets_certificates)
def what_ends_next_month(c):
    with chore(c, "what ends next month?", "1 command", ours=1):
        [command] = c.type_page("docs/use/list-certificates.md", "What ends")
        same(sorted(re.findall(r"valid +(\S+) +web +web\.corp\.example", command.output)), ["ssh-host", "x509-server"])
    of_bob, of_web, of_tls = c.type_page("docs/use/list-certificates.md", "Find")
    serial = re.search(r"Serial: (\d+)", c.run(BOB, "ssh-keygen -L -f .ssh/id_ed25519-cert.pub").stdout)[1]
    expect(f"ssh-users:{serial}", of_bob.output)
    assert "web.corp.example" in of_web.output and "web.corp.example" not in of_bob.output
    serial = c.run("web", "openssl x509 -noout -serial -in /etc/quorate/tls/nginx.pem").stdout.strip().removeprefix("serial=")
    expect(serial.lower().lstrip("0"), of_tls.output.lower())


@step(an_employee_joins)
def the_policy_changes(c):
    c.run(BOB, "quorate ssh-cert -V +13h", 1)
    c.answers["quorate policy edit"] = "EDITOR='sed -i s/12h/14h/' quorate policy edit"
    with chore(c, "the policy changes", "2", ours=2):
        shown = c.type_page("docs/use/change-the-policy.md")[1].output
    assert re.search(r'- *max_validity = "12h"\s+\+ *max_validity = "14h"', shown), shown
    c.run(BOB, "quorate ssh-cert -V +13h")


@step(ssh_lets_bob_in_as_bob_only)
def a_laptop_is_stolen(c):
    [command] = c.type_page("docs/use/stolen-laptop.md", "1.")
    c.answers["SHA256:FINGERPRINT"] = re.search(r"key +(SHA256:\S+)", command.output)[1]
    with chore(c, "a laptop is stolen", "2", ours=2):
        c.type_page("docs/use/stolen-laptop.md", "2.")
        expect("revoked", c.run(BOB, "quorate ssh-cert", 1).stderr)
        let_timers_fire(c)
        expect("revoked", c.ssh(BOB, "bob", is_let_in=False))
    with chore(c, "its owner gets a new one", "3", ours=3):
        c.type_page("docs/use/stolen-laptop.md", "3.")
    c.run(SPARE, "quorate ssh-cert")
    c.ssh(SPARE, "bob")
    expect("client_unknown", doctor_says(c, BOB))
    c.successors[BOB] = SPARE


@step(the_server_gets_certificates)
def somebody_leaves(c):
    c.add_engineer(DAVE, "dave")
    c.ssh(DAVE, "dave")
    with chore(c, "somebody leaves", "2", ours=2):
        c.type_page("docs/use/somebody-leaves.md")
    let_timers_fire(c)
    expect("revoked", c.ssh(DAVE, "dave", is_let_in=False))
    expect("client_unknown", doctor_says(c, DAVE))
    visit_web(c)


@step(set_up)
def erin_only_ever_asks_for_certificates(c):
    """Whatever changes later, she types nothing else, and nobody sends her a file."""
    c.add_engineer(ERIN, "erin")


@step(set_up)
def upgrade(c):
    with chore(c, "upgrade", "a page", ours=4, others=4, restarts=3):
        c.type_page("docs/run/upgrade.md")


@step(an_employee_joins)
def the_calendar(c):
    expires = c.json(OLGA, "quorate status")["bundle_expires"]
    c.type_page("docs/run/calendar.md")
    assert c.json(OLGA, "quorate status")["bundle_expires"] > expires


@step(erin_only_ever_asks_for_certificates)
def an_address_changes(c):
    with chore(c, "an address changes", "followed", ours=3, others=2, restarts=1):
        c.type_page("docs/run/replace-a-node.md", "Move")
    signs_without(c, "charlie", ERIN)


@step(set_up)
def back_up(c):
    with chore(c, "backup", "a list", ours=1, others=1):
        c.type_page("docs/run/back-up.md", "Back up every day")


@step(back_up)
def a_home_is_restored(c):
    c.run(OLGA, "mv .config lost-home")
    c.type_page("docs/run/incidents.md", "Restore an operator")
    c.type_page("docs/run/routine.md", "Audit")


@step(set_up)
def the_desk_is_lost_without_a_backup(c):
    [c.answers["SHA256:OLD-KEY"]] = c.fingerprints(OLGA, ".config/quorate/operator.pub")
    c.run(OLGA, "mv .config/quorate stolen")
    c.answers[LINK] = c.run(OMAR, "quorate link").stdout.strip()
    c.type_page("docs/run/incidents.md", "Replace an operator")
    expect("don't know this computer", c.run(OLGA, "quorate people --home stolen", None).stderr)
    c.agree("quorate admit olga --group engineers")
    c.run(OLGA, "ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519 && quorate ssh-cert")
    same([c.signer_of(OLGA)], c.fingerprints(OLGA, "corp-public/ssh_user_ca.pub"))


# This needs a clean audit. Once a ledger has burnt, its last requests turn into findings as time passes.
@step(erin_only_ever_asks_for_certificates)
def a_clock_was_ahead(c):
    c.set_clocks(7200, "alpha", "attic")
    try:
        c.run(ERIN, "quorate ssh-cert --nodes alpha,bravo", None)  # alpha writes down the wrong time
    finally:
        c.set_clocks(0, "alpha", "attic")
    expect("clock_behind", doctor_says(c))

    def findings():
        found = c.json(OLGA, "quorate audit verify", 1)["findings"]
        same([one["kind"] for one in found].count("time_went_back"), 1)
        return " ".join(one["id"] for one in found)

    c.answers["FINDING"] = findings
    with chore(c, "a clock was ahead", "settled once", ours=4, others=2, restarts=1):
        c.type_page("docs/run/incidents.md", "A node's clock was ahead")
        c.run(ERIN, "quorate ssh-cert --nodes alpha,bravo")
        c.run(OLGA, "quorate audit pull && quorate audit verify")


@step(erin_only_ever_asks_for_certificates)
def a_machine_burns(c):
    c.burn("charlie")
    c.members[c.members.index("charlie")] = "delta"
    c.answers[LINK] = c.run(OMAR, "quorate link").stdout.strip()
    with chore(c, "a machine burns", "a page", ours=9):
        for command in c.type_page("docs/run/replace-a-node.md", "1.", "2."):
            assert "UNKNOWN" not in command.output, command.output
    c.successors["oona@loft"] = "dora@deck"
    c.agree("quorate dismiss oona timer-charlie", approver="dora@deck")
    unspared = c.run(OLGA, "quorate root reshare --all --replace charlie=delta.card", None)
    expect("--without-ledger charlie", unspared.stderr)
    same(unspared.returncode, 3)


@step(a_machine_burns)
def rosters_follow_the_new_node(c):
    for root in c.json(OLGA, "quorate status")["roots"]:
        same((root["name"], sorted(one["name"] for one in root["members"] if one["usable"])), (root["name"], sorted(c.members)))
    c.run(ERIN, "quorate ssh-cert")
    signs_without(c, "alpha", ERIN)
    same([c.signer_of(ERIN)], c.fingerprints(OLGA, "corp-public/ssh_user_ca.pub"))
    c.run_service("alpha", "quorate-renew")


@step(erin_only_ever_asks_for_certificates, the_server_gets_certificates)
def the_ssh_ca_is_replaced(c):
    old = c.signer_of(ERIN)
    with chore(c, "the SSH CA is replaced", "a page; renewal moves over", ours=8, others=1):
        c.type_page("docs/run/replace-a-root.md", "Replace an SSH CA")
        c.ssh(ERIN, "erin")
        c.run(ERIN, "quorate ssh-cert")
        assert c.signer_of(ERIN) != old
        same([old, c.signer_of(ERIN)], c.fingerprints("web", "/etc/quorate/ssh_user_ca.pub"))
        c.ssh(ERIN, "erin")


@step(the_ssh_ca_is_replaced)
def the_old_ssh_ca_is_retired(c):
    c.type_page("docs/run/replace-a-root.md", "Retire")
    expect("root_retired", c.run(ERIN, "quorate ssh-cert --root ssh-users", None).stderr)
    c.run(ERIN, "quorate ssh-cert")


@step(the_server_gets_certificates)
def the_tls_root_is_replaced(c):
    issuer = "openssl x509 -noout -issuer -in /etc/quorate/tls/nginx.pem"
    old = c.run("web", issuer).stdout
    with chore(c, "the TLS root is replaced", "a page; renewal moves over", ours=8):
        c.type_page("docs/run/replace-a-root.md", "Replace the TLS root")
        visit_web(c)
        c.run_service("web", "quorate-tls@nginx", "--before 366d")  # as if it were due
        assert c.run("web", issuer).stdout != old
        visit_web(c, "tls-2")
    expect("try-reload-or-restart nginx", (c.home("web") / "asked-of-the-system").read_text())


@step(erin_only_ever_asks_for_certificates)
def two_clocks_are_behind(c):
    c.set_clocks(-7200, "alpha", "bravo")
    try:
        expect("clock_behind", c.run(ERIN, "quorate ssh-cert", 1).stderr)
        said = c.run(OLGA, "quorate doctor", 1).stdout
        for words in ("alpha: its clock is", "bravo: its clock is", "behind what it last recorded", "timedatectl set-ntp true"):
            expect(words, said)
    finally:
        c.set_clocks(0, "alpha", "bravo")
    c.run(ERIN, "quorate ssh-cert --nodes alpha,bravo")


@step(set_up)
def a_disk_is_full(c):
    if c.run("bravo", "unshare --map-root-user --mount mount -t tmpfs none .", None).returncode != 0:
        table.append(["a disk is full", "", "", "", "red, with the cause", "not played: this user can't mount a tmpfs"])
        return
    c.set_clocks(0)  # a later restart would leave the small disk
    c.stop_node("bravo")
    folder = c.path("bravo", "var/lib/quorate/bravo")
    disk = subprocess.Popen(["unshare", "--map-root-user", "--mount", "sh", "-c", SMALL_DISK, folder],
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    c.at_the_end.append(disk.communicate)
    same(disk.stdout.readline(), "ready\n")
    c.start_node("bravo", within=f"nsenter --target={disk.pid} --user --mount --preserve-credentials")
    filler = pathlib.Path(f"/proc/{disk.pid}/root{folder}/filler")
    try:
        filler.write_bytes(bytes(64 << 20))
    except OSError as full:
        same(full.errno, errno.ENOSPC)
    try:
        with chore(c, "a disk is full", "red, with the cause", ours=1):
            c.nodes["bravo"].wait_for("its disk is full")
            c.type(Command(OLGA, "quorate doctor", exit=1))
            expect("bravo: its disk is full", c.typed[-1].output)
            awaited("its disk is full", lambda: c.page("bravo"))
    finally:
        filler.unlink()
    c.nodes["bravo"].wait_for("disk_unwritable is over")


@step(the_server_gets_certificates)
def the_timer_is_forgotten(c):
    c.set_clocks(8 * DAY_S, "desk", *c.members)
    # A server's certificate, since OpenSSL 3.5 looks up no CRL for a root's own.
    leaf = c.run("web", "openssl x509 -in /etc/quorate/tls/nginx.pem").stdout
    verify_crl = (f"cat {c.path('alpha', 'var/lib/quorate-trust')}/*.crl >crls; echo '{leaf}' |"
                  " openssl verify -crl_check -CAfile corp-public/tls.pem -CRLfile crls")
    with chore(c, "the CRL timer is forgotten", "red, with the cause", ours=1):
        expect("CRL has expired", c.run(OLGA, verify_crl, 2).stderr)
        c.type(Command(OLGA, "quorate doctor", exit=1))
        expect("is overdue", c.typed[-1].output)
        awaited("is overdue", lambda: c.page("alpha"))
    c.type_page("docs/run/incidents.md", "Servers refuse everybody")
    assert "list_overdue" not in doctor_says(c)
    c.run(OLGA, verify_crl)


@step(*(function for function, _ in steps.all.values()))
def every_command_of_the_guides_was_typed(c):
    same({(page, heading) for page in GUIDES for heading, kind, _ in steps_of(page) if kind == "type"} - c.seen, set())


if __name__ == "__main__":
    is_well = steps.play(Company(sys.argv[1], with_hsm=["alpha"]), sys.argv[2:])
    print_table()
    sys.exit(0 if is_well else 1)
