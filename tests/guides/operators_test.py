"""Three operators on one quorum, when things go wrong: an interrupted set-up, a node that is down, misused tokens, and an operator who
turns hostile. She has the real programs and edits her own node's files; the simulator's workload `operators` also forges messages.

    operators_test.py BIN [STEP...]
"""

import re
import sys

from company import OLGA, OMAR, OONA, Company
from pages import LINK, read_out_codes, steps_of
from steps import Steps, awaited, expect, same

BOB, DAVE, MALLORY = "bob@laptop", "dave@dell", "mallory@cafe"
steps = Steps()
step = steps.step


def states(c):
    return {one["name"]: one["state"] for one in c.json(OLGA, "quorate people --all")["people"]}


def enroll(c, machine, name, token, exit=0):
    c.run(machine, "test -e /etc/ssh/ssh_host_ed25519_key || ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key")
    return c.run(machine, f"quorate enroll --token-file {token} --name {name} --prefix {c.path(machine)}", exit).stderr


def failure_of(c, place, line):
    done = c.run(place, line, None)
    assert done.returncode in (1, 2, 3), f"{line} ended with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout + done.stderr


@step()
def a_set_up_survives_a_wrong_code_and_a_kill(c):
    commands = [what for heading, kind, what in steps_of("docs/start/deploy.md") if kind == "type" and heading.startswith("Set up")]
    for command in commands:
        c.type(command)
    olga, omar, oona = (terminal for _, terminal in c.open.values())
    olga.type("0000-0000-0000-0000-0000")
    olga.wait_for("That is not the code")
    assert "omar" not in olga.text, olga.text
    read_out_codes([olga, omar, oona])
    awaited("ssh-users", lambda: c.run(OLGA, "ls .config/quorate/roots", None).stdout)
    olga.kill()
    c.open["desk"] = commands[0], c.start(commands[0])
    c.finish("desk", "den", "loft")
    same(len({re.search("Fingerprint: .*", command.output)[0] for command in commands}), 1)
    for node in c.members:
        settings = c.path(node, f"var/lib/quorate/{node}/node.toml").read_text()
        assert not re.search("^offer|founder", settings, re.MULTILINE), settings
    c.add_engineer(DAVE, "dave")


set_up = a_set_up_survives_a_wrong_code_and_a_kill


@step(set_up)
def all_chores_work_while_a_node_is_down(c):
    c.agree("quorate trust renew", approver=OONA)  # bravo still lists this as waiting, and omar must not be asked
    c.stop_node("charlie")
    c.add_engineer(BOB, "bob")
    c.agree("quorate invite web db mail -o token")
    enroll(c, "web", "web", c.home(OLGA) / "token")
    c.ssh(DAVE, "dave")
    c.agree("quorate revoke dave")
    c.run_service("web", "quorate-krl-fetch")
    expect("revoked", c.ssh(DAVE, "dave", is_let_in=False))
    expect("don't know this computer", c.run(DAVE, "quorate ssh-cert --nodes alpha,bravo --timeout 3600", 3).stderr)
    expect("does not check whether it is revoked", c.run(DAVE, "quorate doctor", None).stdout)
    c.agree("EDITOR='sed -i s/12h/14h/' quorate policy edit")

    c.start_node("charlie")
    with_charlie = "quorate ssh-cert -V +13h --nodes bravo,charlie"
    failure_of(c, BOB, with_charlie)
    c.run_service("charlie", "quorate-renew")
    c.run(BOB, with_charlie)
    same(c.json(OLGA, "quorate doctor")["problems"], [])
    c.run(OLGA, "quorate audit pull && quorate audit verify")


chores = all_chores_work_while_a_node_is_down


@step(chores)
def a_new_home_is_not_asked_about_a_bundle_from_before_its_time(c):
    c.agree("quorate trust renew")
    c.stop_node("charlie")  # now only alpha says that the bundle before this one was signed
    c.run(OMAR, "rm -r .config/quorate/trust")
    expect("no change, revocation, bundle or ceremony waits", c.terminal(OMAR, "quorate approve --all").finish(1))
    c.start_node("charlie")


@step(chores)
def a_token_gives_only_its_open_names(c):
    token = c.home(OLGA) / "token"
    c.agree("quorate dismiss mail")
    for name in ("web", "mail", "bob", "other"):
        expect("no open invitation", enroll(c, "thief", name, token, 1))
    (c.home("db") / "cut").write_text(token.read_text()[:-9])
    expect("does not contain a complete token", enroll(c, "db", "db", "cut", 2))
    (c.home("db") / "saved").write_text("\ufeff" + token.read_text().replace("\n", "\r\n"))
    enroll(c, "db", "db", "saved")
    enroll(c, "db", "db", token)  # now that the token has no name left
    failure_of(c, "db", "quorate people --home /var/lib/quorate-tls")
    failure_of(c, OLGA, "quorate invite bob -o second --yes")
    assert not (c.home(OLGA) / "second").exists()
    expect("only dismissed", c.agree("quorate dismiss db"))
    c.agree("quorate invite db -o second")
    enroll(c, "reinstalled", "db", c.home(OLGA) / "second")


@step(chores)
def a_server_finishes_a_claim_that_too_few_nodes_have(c):
    token = c.home(OLGA) / "third"
    c.agree("quorate invite cache -o third")
    c.stop_node("bravo")
    enroll(c, "cache", "cache", token)
    c.stop_node("charlie")
    expect("has claimed cache", enroll(c, "cache", "cache", token, 3))
    c.start_node("bravo")  # it knows only the token, and alpha only the server, as after a kill between the two
    [claim] = c.path("cache", "var/lib/quorate-tls/claims").iterdir()
    whole = claim.read_bytes()
    claim.write_bytes(whole[:-1])
    expect("is damaged", enroll(c, "cache", "cache", token, 2))
    claim.write_bytes(whole)
    enroll(c, "cache", "cache", token)
    c.start_node("charlie")


@step(chores)
def somebody_returns_to_their_account(c):
    expect("--account dave", c.run(OLGA, "quorate admit dave.card --group engineers --yes", 2).stderr)
    c.join_by_link("dave@new", "dave-2")
    c.agree("quorate admit dave-2.card --group engineers --account dave")
    c.run("dave@new", "quorate defaults principals=dave && quorate ssh-cert")
    c.ssh("dave@new", "dave")
    for verb in ("revoke", "dismiss"):
        expect("the account of dave-2", c.run(OLGA, f"quorate {verb} dave", 2).stderr)


@step(chores)
def a_certificate_from_between_proposal_and_approval_is_not_overlooked(c):
    c.add_engineer("erin@attic", "erin")
    c.run(OLGA, "quorate revoke erin", 1)
    c.run("erin@attic", "ssh-keygen -q -t ed25519 -N '' -f spare && quorate ssh-cert spare.pub")
    expect("NOT revoked", c.terminal(OMAR, "quorate approve --all").finish(1))
    c.agree("quorate revoke erin")
    c.run_service("web", "quorate-krl-fetch")
    expect("REVOKED", c.run("web", f"ssh-keygen -Q -f /etc/quorate/ssh/revoked_keys {c.home('erin@attic')}/spare-cert.pub", 1).stdout)


@step(chores)
def somebody_whom_one_node_never_had_is_revoked_while_another_is_down(c):
    c.stop_node("charlie")
    c.add_engineer("gail@porch", "gail")
    c.add_engineer("hugh@porch", "hugh")
    thumbs = {"gail": "A" * 43, "hugh": "E" * 43}
    for name, thumb in thumbs.items():
        c.agree(f"quorate admit {name} --acme-account {thumb}")
    c.agree("quorate dismiss gail hugh")
    c.start_node("charlie")
    c.run_service("charlie", "quorate-renew")  # it gets all changes at once, so its ledger never lists the two
    c.stop_node("alpha")
    # One ledger can't tie a name to an account, so neither revocation may pass for complete.
    for typed, in_doubt in (("gail", f"ACME:{thumbs['gail']}"), (f"ACME:{thumbs['hugh']}", "person:hugh")):
        c.terminal(OMAR, f"quorate revoke {typed}").finish(1)
        expect(f"{in_doubt} may be the same person, and is NOT revoked", c.terminal(OONA, "quorate approve --all").finish(1))
        c.agree(f"quorate revoke {in_doubt}", OMAR, OONA)
    c.run_service("web", "quorate-krl-fetch")
    expect("revoked", c.ssh("gail@porch", "gail", is_let_in=False))
    c.start_node("alpha")
    c.run_service("alpha", "quorate-renew")


@step(chores)
def a_revocation_is_not_lost_while_it_waits(c):
    c.run(OLGA, "quorate revoke person:first", 1)
    renewal = "quorate revoke --renew --home /var/lib/quorate-client"
    expect("no other list", c.run("alpha", renewal).stderr)
    expect("may lack what subscribers", c.run("alpha", f"{renewal} --acme http://acme.example:80", 3).stderr)
    [second] = re.findall(r"the request (\w+)", failure_of(c, OLGA, "quorate revoke person:second"))
    c.run(OONA, f"quorate approve {second} --yes")
    assert re.search(r"NOT revoked:\s+person +first", c.terminal(OMAR, "quorate approve --all").finish(1))
    c.agree("quorate revoke person:first")


@step(chores)
def an_approver_sees_a_certificate_that_was_slipped_in(c):
    c.add_engineer("fred@shed", "fred")
    c.run(BOB, "quorate ssh-cert -o slipped-cert.pub")
    serial = re.search(r"Serial: (\d+)", c.run(BOB, "ssh-keygen -L -f slipped-cert.pub").stdout)[1]
    screen = c.agree(f"quorate revoke fred {c.home(BOB)}/slipped-cert.pub")
    same(len(set(re.findall(r"serial +(\S+)", screen))), 2)
    [marked] = re.findall(r"serial +\w+:(\w+).*\s+NOT found", screen)
    same(marked, serial)
    assert "only dismissed" not in screen and "WARNING" not in screen, screen


@step(chores)
def a_list_that_is_signed_and_withheld_is_finished_by_another_operator(c):
    [request] = re.findall(r"the request (\w+)", failure_of(c, OLGA, "quorate revoke person:withheld"))
    expect(request, c.run(OLGA, "quorate doctor").stdout)
    killer = f"LD_PRELOAD={c.programs}/../tests/lifecycle/libquorate_crash_points.so QUORATE_TEST_CRASH_WIDELY=1"
    for point in range(1, 500, 2):
        c.run(OONA, f"{killer} QUORATE_TEST_CRASH_AT={point} quorate approve {request} --yes", None)
        if request not in c.run(OLGA, "quorate request list").stdout:
            break
    assert "withheld" not in c.run(OLGA, "quorate revoke --list").stdout
    c.terminal(OMAR, "quorate approve --all").finish()
    expect("withheld", c.run(OLGA, "quorate revoke --list").stdout)


@step(chores)
def a_renewal_fails_if_it_carries_no_changes(c):
    expect("NOT carried", c.run(BOB, "quorate revoke --renew", 1).stderr)


@step(chores)
def an_audit_compares_changes_with_ledgers(c):
    same(c.json(OMAR, "quorate audit pull --nodes alpha,bravo")["changes"], {"pulled": True})
    expect("were not pulled", c.run(OMAR, "quorate audit pull --nodes alpha").stderr)
    c.run(OMAR, "quorate audit pull && quorate audit verify")
    file = c.home(OMAR) / ".config/quorate/audit/changes"
    seen = file.read_bytes()
    # In place of stolen shares: the file has another change than the nodes signed, seen long ago, and is from the future.
    file.write_bytes(seen[:32] + b"\x7f" * 8 + bytes(32 + 8) + seen[80:])
    same({one["kind"] for one in c.json(OMAR, "quorate audit verify", 1)["findings"]}, {"change_unrecorded", "change_withheld"})
    expect("is in no ledger", c.run(OMAR, "quorate audit verify", 1).stdout)
    file.write_bytes(seen[:-1])
    assert "problem" in c.json(OMAR, "quorate audit pull", None)["changes"]
    file.write_bytes(seen)


@step(chores)
def logins_are_not_called_off_while_they_wait(c):
    on = "quorate setup logins --issuer https://id.example:443 --client-id quorate --claim groups=eng --email-domain corp.example --yes"
    [change] = c.json(OLGA, on, 1)["changes"]
    c.run(OONA, f"quorate decline {change['request']} --reason 'not yet'")
    warnings = c.run(OLGA, on, 1).stderr
    expect("not yet", warnings)
    expect("check --issuer", warnings)
    c.run(OLGA, "quorate setup logins --off --yes", 1)
    c.run(OMAR, "quorate setup logins --off --yes")
    failure_of(c, OMAR, f"quorate approve {change['request']} --yes")
    expect("whoever controls the provider", c.agree(on))
    expect("only a guest", c.run("dana@inn", f"quorate join dana --to {c.answers[LINK]} && quorate doctor", 1).stdout)
    c.agree("quorate setup logins --off")
    expect("quorate admit dana.card", c.run("dana@inn", "quorate doctor", None).stdout)


@step(chores)
def mistakes_are_refused_before_anybody_is_asked(c):
    for line, words in (("admit bob --group enginers", "there is no group"), ("dismiss bobb", "never listed"),
                        ("admit bob --role administrator", "role"), ("admit bob --account root", "--system-account"),
                        ("admit bob web --group operators", "none is a timer"),
                        ("invite web.corp.example -o t", "leave the domain out"), ("policy edit --file /dev/null", "no section"),
                        ("policy edit --file <(quorate policy show | sed s/max_validity/max_valid/)", "max_valid")):
        expect(words, c.run(OLGA, f"quorate {line} --yes", 2).stderr)
    expect("incomplete or damaged", c.run(MALLORY, f"quorate join mallory --to {c.answers[LINK][:-3]}", 2).stderr)
    expect("ask an operator", c.run(BOB, "quorate admit bob --group operators --yes", 1).stderr)
    expect("does not let you revoke", c.terminal(BOB, "quorate revoke person:olga").finish(1))
    expect("waits for you", c.terminal(OMAR, "quorate approve --all").finish(1))


@step(chores)
def a_card_with_another_nodes_address_spoils_no_link(c):
    def claim_address(node):
        c.stop_node("charlie")
        c.run("charlie", f"quorate-node move /var/lib/quorate/charlie --address {node}.example:7201 --listen charlie.example:7201")
        c.start_node("charlie")
        c.run(OLGA, "quorate root list")

    link = c.run(OLGA, "quorate link").stdout
    claim_address("alpha")
    expect("Its card names the address", c.run(OLGA, "quorate roster show").stdout)
    same(c.run(OLGA, "quorate link").stdout, link)
    claim_address("charlie")


@step(chores)
def a_server_gets_what_the_list_of_a_new_root_still_lacks(c):
    leading = c.terminal(OLGA, "quorate root create revocations-2 --like revocations --wait")
    leading.wait_for("waiting for the operators")
    for operator in (OMAR, OONA):
        c.terminal(operator, "quorate approve --all").finish()
    leading.finish()
    c.agree("quorate policy replace-root revocations revocations-2")
    c.agree("quorate trust renew --add revocations-2")
    c.run_service("alpha", "quorate-renew", "--root revocations-2")
    c.add_engineer("ivy@barn", "ivy")
    c.agree("quorate revoke ivy")
    c.agree("""quorate trust draft | sed '/^root = /s/"revocations"/"revocations-2"/' >next.toml && quorate trust propose next.toml""")
    c.run_service("web", "quorate-krl-fetch")
    expect("revoked", c.ssh("ivy@barn", "ivy", is_let_in=False))
    c.run("web", "quorate krl fetch /etc/quorate/ssh/revoked_keys --home /var/lib/quorate-tls --nodes alpha")
    expect("revoked", c.ssh("ivy@barn", "ivy", is_let_in=False))
    # This imitates a longer KRL of the same list, which lacks her: the header, and 99 other keys.
    installed = c.path("web", "etc/quorate/ssh/revoked_keys")
    krl = installed.read_bytes()
    keys = b"".join(b"\0\0\0\x20" + bytes([i]) * 32 for i in range(99))
    installed.write_bytes(krl[:44 + krl[43]] + b"\x05" + len(keys).to_bytes(4, "big") + keys)
    c.run_service("web", "quorate-krl-fetch")
    expect("revoked", c.ssh("ivy@barn", "ivy", is_let_in=False))
    assert keys[-36:] in installed.read_bytes()
    c.run_service("alpha", "quorate-renew")


@step(chores)
def one_operator_alone_achieves_nothing(c):
    def everything():
        return states(c), c.run(OLGA, "quorate policy show && quorate revoke --list && quorate trust update >&2"
                                      " && quorate trust show | grep sha256").stdout.split("version = 1")[1]

    before = everything()
    # Her node takes her timer and an accomplice for further operators, and lets each of them revoke alone.
    c.join_by_link(MALLORY, "mallory", to=OONA)
    c.path("charlie", "var/lib/quorate/charlie/policy.toml").write_text(
        re.sub("^approval = .*", "", c.run(OONA, "quorate policy show").stdout, flags=re.MULTILINE))
    c.admit(f"{c.home(OONA)}/mallory.card /var/lib/quorate-client/card --group operators,engineers --role node-operator", at=["charlie"])
    timer = c.path("charlie", "var/lib/quorate-client")
    for line in ("admit mallory.card --group engineers --yes", "invite evil -o token --yes", "dismiss olga omar --yes",
                 "policy edit --yes --file <(quorate policy show | sed s/14h/99h/)", "revoke bob", "revoke olga", "trust renew"):
        for request in set(re.findall(r"approve ([0-9a-f]{16})", failure_of(c, OONA, f"quorate {line}"))):
            for key in (".config/quorate/operator", timer / "requester", c.home(MALLORY) / ".ssh/id_ed25519"):
                failure_of(c, OONA, f"quorate approve {request} --yes --key {key}")
    for line in ("revoke bob --no-ledgers", "dismiss bob --yes"):
        failure_of(c, "charlie", f"quorate {line} --home {timer}")
    for line in ("refresh trust", "create own --like trust"):
        leading = c.terminal(OONA, f"quorate root {line}")
        leading.wait_for("waiting for the operators of alpha and bravo")
        leading.kill()
    failure_of(c, OONA, "quorate root retire ssh-users --until 30d")
    failure_of(c, MALLORY, "quorate ssh-cert")
    enroll(c, "evil", "evil", c.home(OONA) / "token", 1)
    same(everything(), before)
    c.run(BOB, "quorate ssh-cert")


@step(one_operator_alone_achieves_nothing)
def she_cannot_stop_her_removal(c):
    # She proposes it herself, where bravo does not hear of it, and then fills her room in each inbox.
    [planted] = c.json(OONA, "quorate dismiss oona timer-charlie --yes --nodes alpha,charlie", 1)["changes"]
    c.run(OONA, "for i in $(seq 40); do quorate dismiss name-$i --force --yes; done", 1)
    [change] = c.json(OLGA, "quorate dismiss oona timer-charlie --yes", 1)["changes"]
    assert change["request"] != planted["request"]
    c.run(OONA, f"quorate decline {change['request']} --reason no; quorate revoke request:{change['request']}", None)
    c.stop_node("charlie")
    c.run(OMAR, f"quorate approve {change['request']} --yes")
    same((states(c)["oona"], states(c)["timer-charlie"]), ("dismissed", "dismissed"))
    [request] = re.findall(r"the request (\w+)", failure_of(c, OLGA, "quorate revoke oona timer-charlie"))
    c.run(OMAR, f"quorate approve {request} --yes")
    same((states(c)["olga"], states(c)["bob"]), ("person", "person"))
    expect("oona", c.run(OLGA, "quorate revoke --list").stdout)
    failure_of(c, OONA, "quorate people")


@step(chores)
def a_late_approver_is_not_offered_half_of_a_revocation(c):
    proposed = re.findall(r"(?:change|request) ([0-9a-f]{16})", failure_of(c, OLGA, "quorate revoke web"))
    same(len(set(proposed)), 2)
    for hours in (13, 26):
        c.set_clocks(hours * 3600, *c.members, "desk", "den")
        waiting = c.run(OMAR, "quorate request list").stdout
        same({request in waiting for request in proposed}, {hours < 24})


@step()
def one_person_tries_it_alone(c):
    place, names = "solo@solo", ("a", "b", "c")
    c.at_the_end.append(lambda: c.run(place, "kill -9 $(cat nodes/?/pid)", None))
    shown = c.terminal(place, "quorate setup quorum corp --as solo --domain corp.example --dir nodes --custody file --node a,b,c --hosts "
                       + ",".join(f"{name}={name}.example:7201" for name in names)).finish()
    expect("one person alone", shown)
    c.run(place, "quorate admit solo --group engineers --yes && quorate revoke person:nobody && quorate root refresh releases")
    report = c.run(place, "quorate doctor").stdout
    expect("only 1", report)
    expect("one person alone can revoke", report)


if __name__ == "__main__":
    sys.exit(0 if steps.play(Company(sys.argv[1]), sys.argv[2:]) else 1)
