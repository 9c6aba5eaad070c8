"""The operator of charlie is hostile, and so are the texts that people type. Nobody gains a signature or a place in a roster, and texts
stay text.

    hostile_test.py BIN [STEP...]
"""

import base64
import contextlib
import html.parser
import json
import re
import shlex
import sqlite3
import sys

from company import ALICE, Company
from servers import open_chat
from steps import Steps, awaited, expect, same

BOB, CAROL, MALLORY = "bob@laptop", "carol@home", "mallory@den"
CERTIFICATE = ".ssh/id_ed25519-cert.pub"
# For a shell, a page, a chat and JSON. It is short, because a node cuts a request's line.
LABEL = "$(touch pwned)`touch pwned`;<img src=x>\"'\\<!here>"
# For a terminal: its title, a clear screen, a line that is overwritten, a line that is made up, and text from right to left.
CONTROLS = "\x1b]0;pwned\x07\x1b[2J\r\napproved by alice\x9b2J\u202e"
NO_TEXT = re.compile("[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e]|^approved by alice", re.MULTILINE)
# A careful program of an operator's own.
RECORDER = '#!/bin/sh\n{ printf "%s\\n" "$QUORATE_WHAT"; cat; } >"$1.new" && mv "$1.new" "$1"\n'

steps = Steps()
step = steps.step


def shown(c, place, line, exit=0):
    """What reaches a terminal, which must be plain text."""
    text = c.terminal(place, line).finish(exit)
    assert not NO_TEXT.search(text), f"{place}: {line!r} printed {text!r}"
    return text


def roster_of(c, place):
    return {node["name"]: (node["identity"], node.get("moved_to") or node["address"])
            for node in c.json(place, "quorate roster show --all")["nodes"]}


def signed_part(card):
    """The body and the signature of a node's card."""
    both = base64.b64decode("".join(re.findall(r"^# ([A-Za-z0-9+/=]+)$", card, re.MULTILINE)))
    return both[:-64], both[-64:]


class Page(html.parser.HTMLParser):
    def __init__(self, source):
        super().__init__()
        self.tags, self.text = set(), ""
        self.feed(source)

    def handle_starttag(self, tag, _):
        self.tags.add(tag)

    def handle_data(self, data):
        self.text += data


@step()
def set_up(c):
    c.set_up_with_local_files()
    c.join(CAROL, "carol")
    c.admit("carol.card --group approvers")


@step(set_up)
def names_that_are_no_names_are_refused(c):
    for name in (LABEL, CONTROLS, "../bob"):
        word = shlex.quote(name)
        shown(c, "eve@den", f"quorate join {word} -o eve.card", 2)
        assert not (c.home("eve@den") / "eve.card").exists()
        shown(c, "alpha", f"quorate-node admit /var/lib/quorate/alpha {word} --group engineers", 2)
        shown(c, "alpha", f"quorate-node admit /var/lib/quorate/alpha bob --group {word}", 2)
        shown(c, "alpha", f"quorate-node dismiss /var/lib/quorate/alpha {word}", 1)
        shown(c, ALICE, f"quorate certs --who {word}", None)


@step(set_up)
def what_stands_around_a_card_is_not_shown(c):
    c.join("frank@den", "frank", to=["alpha"])
    card = c.home("alpha") / "frank.card"
    card.write_text(f"{CONTROLS}\n{card.read_text()}{LABEL}\n")
    expect("The card of frank", shown(c, "alpha", "quorate-node admit /var/lib/quorate/alpha frank.card --dry-run"))


@step(set_up)
def labels_and_reasons_stay_text(c):
    chat = open_chat(c)
    c.type_page("docs/use/approve.md", "Tell them in a chat")
    recorder, told = c.path("bravo", "recorder"), c.path("bravo", "told")
    recorder.write_text(RECORDER)
    recorder.chmod(0o755)
    c.run("bravo", f"quorate-node notify /var/lib/quorate/bravo {recorder} {told}")

    for name, words in ((LABEL, "$(touch pwned)`touch pwned`;<img src=x>"), ("x" + CONTROLS, "pwned")):
        told.unlink(missing_ok=True)
        (c.home(BOB) / name).write_text(name)
        asking = c.terminal(BOB, f"quorate sign --wait {shlex.quote(name)}")
        c.at_the_end.append(asking.kill)
        request = asking.wait_for(r"quorate approve ([0-9a-f]{16})")[1]

        message = chat.next_message()
        expect("pwned", message)
        assert message.count("`") == 6 and "<" not in message and not NO_TEXT.search(message), repr(message)
        variable, rest = awaited(request, lambda: c.run("bravo", f"cat {told}", None).stdout).split("\n", 1)
        expect(words, variable)
        same((json.loads(rest)["what"], json.loads(rest)["requester"]), (variable, "bob"))

        page = Page(awaited(request[:8], lambda: c.page("alpha")))
        expect(words, page.text)
        assert "img" not in page.tags
        expect(words, shown(c, CAROL, "quorate request list"))
        expect(words, shown(c, CAROL, f"quorate request show {request}"))

        shown(c, CAROL, f"quorate decline {request} --reason {shlex.quote(LABEL + CONTROLS)}")
        said = asking.finish(1)
        expect("$(touch pwned)", said)
        assert not NO_TEXT.search(said.replace(name, "")), repr(said)  # he may see the name of his own file
        shown(c, BOB, f"quorate request show {request}", None)
        assert "img" not in Page(c.page("alpha")).tags

    names = ["first", "second\nsigned"]
    for name in names:
        (c.home(BOB) / name).write_text(name)
    asking = c.terminal(BOB, f"quorate sign --wait {shlex.join(names)}")
    c.at_the_end.append(asking.kill)
    expect("second", asking.wait_for(r"[^\n]*signed needs approvals")[0])

    c.run(ALICE, "quorate audit pull")
    shown(c, ALICE, "quorate audit show")
    for node in c.nodes.values():  # a log at a terminal has colours of its own
        assert not NO_TEXT.search(re.sub(r"\x1b\[[0-9;]*m", "", node.text)), repr(node.text)
    same(list(c.folder.rglob("pwned")), [])


@step(set_up)
def whom_one_operator_admits_gets_no_signature(c):
    c.join(MALLORY, "mallory", "--admin", to=["charlie"])
    c.admit("mallory.card --group engineers --group servers --group admins --group approvers"
            " --role administrator --role operator --role auditor", at=["charlie"])
    # He may have any file that is not secret, so nothing fails for want of knowing the roots.
    c.run(MALLORY, f"cp -r {c.home(ALICE)}/.config/quorate/roots .config/quorate/ && echo evil >file")
    expect("mallory, in the groups", c.run(MALLORY, "quorate doctor", 1).stdout)
    for line in ("ssh-cert --root ssh-users", "ssh-cert --root ssh-users --nodes charlie,alpha", "sign --root releases file",
                 "revoke bob --root revocations", "root refresh ssh-users"):
        done = c.run(MALLORY, f"quorate {line} --timeout 10", None)
        assert done.returncode in (1, 3), done
    assert not (c.home(MALLORY) / CERTIFICATE).exists() and not (c.home(MALLORY) / "file.sig").exists()
    expect("charlie: group admins differs: also has mallory", c.run(ALICE, "quorate status").stdout)
    c.run(BOB, "quorate ssh-cert")


@step(set_up)
def rights_at_one_node_are_no_rights(c):
    """All nodes know Carol and Bob, so these requests are judged, and not turned away at the door."""
    c.admit("carol --group engineers", at=["charlie"])
    expect("requester_not_allowed", c.run(CAROL, "quorate ssh-cert", 1).stderr)
    assert not (c.home(CAROL) / CERTIFICATE).exists()

    c.admit("alice --group approvers", at=["charlie"])
    c.run(BOB, "echo unreviewed >build && quorate sign --save build.request build")
    c.carry(BOB, "build.request", ALICE)
    c.run(ALICE, "quorate approve --yes build.request")
    c.carry(ALICE, "build.request", BOB)
    c.run(BOB, "quorate request sign -o build.sig build.request", 1)
    assert not (c.home(BOB) / "build.sig").exists()


@step(set_up)
def a_card_in_anothers_name_gets_no_signature(c):
    twin = "twin@den"
    c.join(twin, "alice", to=["charlie"])
    c.admit("alice.card --add", at=["charlie"])
    c.run(twin, f"cp -r {c.home(ALICE)}/.config/quorate/roots .config/quorate/")
    done = c.run(twin, "quorate ssh-cert --root ssh-users --timeout 10", None)
    assert done.returncode in (1, 3) and not (c.home(twin) / CERTIFICATE).exists(), done


@step(set_up)
def no_client_takes_a_forged_roster_entry(c):
    before = roster_of(c, BOB)
    forged = []
    for name in ("alpha", "delta"):  # nodes of his own, with cards that are properly signed
        c.run("charlie", f"quorate-node init fake-{name} --name {name} --quorum corp --operator ops-{name} --custody file"
                         f" --listen fake{name}.example:7201 --card fake-{name}.card")
        forged.append(signed_part((c.home("charlie") / f"fake-{name}.card").read_text()))
    real = (c.home("alpha") / "alpha.card").read_text()
    body, signature = signed_part(real)
    port = re.compile(rb"127\.0\.0\.1..", re.DOTALL)  # alpha's own card, with the port of his node
    forged.append((body.replace(port.search(body)[0], port.search(forged[0][0])[0]), signature))

    # An honest node keeps only its partners' cards, so he writes them into its database.
    c.stop_node("charlie")
    with contextlib.closing(sqlite3.connect(c.path("charlie", "var/lib/quorate/charlie/node.db"))) as database, database:
        database.execute("DELETE FROM node_card")
        database.executemany("INSERT INTO node_card VALUES (?, ?)", forged)
    c.start_node("charlie")
    c.stop_node("alpha")  # a client would now be glad of another address
    c.run(BOB, "quorate ssh-cert && quorate status && quorate ssh-cert")
    same(roster_of(c, BOB), before)
    c.start_node("alpha")

    # A client of his brings them to the honest nodes too.
    c.carry("charlie", "fake-delta.card", CAROL)
    c.run(CAROL, "quorate status && quorate roster add fake-delta.card")
    for place in (BOB, ALICE):
        c.run(place, "quorate status && quorate ssh-cert")
        same(roster_of(c, place), before)

    # By mail: alpha's card with another address, and a card that claims alpha's name.
    (c.home(BOB) / "edited.card").write_text(real.replace(c.address("alpha.example:7201"), c.address("fakealpha.example:7201")))
    c.carry("charlie", "fake-alpha.card", BOB)
    for card in ("edited.card", "fake-alpha.card"):
        c.run(BOB, f"quorate roster add {card}", 2)
    same(roster_of(c, BOB), before)


@step(set_up)
def a_node_that_claims_anothers_address_displaces_nobody(c):
    before = roster_of(c, BOB)
    c.run("charlie", "quorate-node move /var/lib/quorate/charlie --address alpha.example:7201")
    c.run(BOB, "quorate status && quorate ssh-cert --nodes alpha,bravo")
    same(roster_of(c, BOB)["alpha"], before["alpha"])


if __name__ == "__main__":
    sys.exit(0 if steps.play(Company(sys.argv[1], has_tls=False), sys.argv[2:]) else 1)
