"""A quorum that an earlier release stored shares its people and policy, while charlie still runs that release. Then it goes back.
The steps are those of docs/run/local-files.md.

    adoption_test.py BIN COMMIT
"""

import sys

from earlier_release import unpack_release
from local_quorum import Quorum

OPERATORS = {"alpha": "olga", "bravo": "omar"}


def join(q, name):
    q.run(f"quorate join {name} --home {name} --key {name}.key --roster q/client/roster.toml -o {name}.card")


def agree(q, words, exit=0):
    [change] = q.json(f"{words} --home olga --yes", 1)["changes"]
    return q.run(f"quorate approve {change['request']} --home omar --yes", exit)


def signs(q, person, nodes="alpha,bravo,charlie", program="quorate"):
    who = "--home q/bob --key q/bob-key" if person == "bob" else f"--home {person}"
    return q.run(f"date +%N >file && {program} sign --root files --force --nodes {nodes} {who} file", None).returncode == 0


def adopt(q):
    for name in OPERATORS.values():
        join(q, name)
    q.run("quorate-node follow q/nodes/alpha olga.card omar.card --yes && quorate-node follow q/nodes/bravo omar.card olga.card --yes")
    q.run("quorate-node export q/nodes/alpha --shared -o shared")
    hidden = agree(q, "admit --export shared", 3).stderr
    assert "--tidy" in hidden, hidden
    for node in OPERATORS:
        q.run(f"quorate-node follow q/nodes/{node} --tidy --yes", 2)
        q.kill(node)
        assert signs(q, "bob")
        q.run(f"quorate-node follow q/nodes/{node} --tidy --yes")
        q.start(node)
    q.run("quorate admit --export shared --home olga --yes")


def main():
    with Quorum(sys.argv[1]) as q:
        earlier = unpack_release(q, sys.argv[2], "file")
        q.environment["HOME"] = str(q.folder)
        q.start("charlie", programs=earlier)
        q.start(*OPERATORS)
        adopt(q)
        q.run(f"{earlier}/quorate-node admit q/nodes/charlie olga.card omar.card --role auditor --role operator --yes")
        assert signs(q, "bob", "alpha,charlie") and signs(q, "bob", "alpha,bravo", earlier / "quorate")
        report = q.run("quorate doctor --home olga", None).stdout
        assert "reaches them: charlie" in report, report

        for name in ("carol", "dave"):
            join(q, name)
        assert "not at charlie" in agree(q, "admit carol.card dave.card --group requesters").stdout
        agree(q, "dismiss bob")
        assert signs(q, "carol") and not signs(q, "bob")
        q.run(f"quorate ssh-cert --home dave -n deploy dave.key.pub && {earlier}/quorate revoke dave")
        assert "REVOKED" in q.run("quorate krl make --to trust && ssh-keygen -Q -f trust/revocation.krl dave.key-cert.pub", 1).stdout

        for node in OPERATORS:
            q.kill(node)
            q.run(f"quorate-node follow q/nodes/{node} --off --yes")
            q.start(node, programs=earlier)
            assert signs(q, "carol") and not signs(q, "bob") and not signs(q, "dave")
        q.run("quorate root refresh files && quorate audit pull")


if __name__ == "__main__":
    main()
