"""A stored quorum's databases are migrated, taken back and migrated again, with a kill at each crash point.

    upgrade_database_test.py BIN COMMIT CUSTODY

What one release began, the other must end. A release with today's layout takes its turns without a migration or a downgrade.
earlier_release.py says where the programs and the quorum of that commit come from.
"""

import base64
import contextlib
import json
import signal
import sqlite3
import sys
import time

from earlier_release import opens_todays_database, speaks_only_first_protocol, unpack_release
from local_quorum import Quorum

PROGRAMS, COMMIT, CUSTODY = sys.argv[1:]
NODES = ("alpha", "bravo")
ROUNDS = ("first", "second", "third")
ASK = f"--nodes {','.join(NODES)} --force"
POLICY = """
[[issuer]]
name = "corp"
issuer = "https://id.example"
keys_file = "corp.json"
audience = "quorate"
algorithms = ["EdDSA"]

[[person]]
name = "dana"
oidc = [{ issuer = "corp", subject = "dana" }]

[[group]]
name = "staff"
members = ["dana"]

[[profile]]
name = "by-token"
root = "releases"
statement = "file"
requester = { groups = ["staff"], evidence = "oidc" }
file = { namespaces = ["file"] }
approval = [{ count = 1, groups = ["approvers"], within = "12h" }]
""" + "".join(f"""
[[profile]]
name = "{name}"
root = "ssh-users"
statement = "ssh-user"
requester = {{ groups = ["requesters"] }}
ssh = {{ principals = ["{name}"], max_validity = "24h", extensions = [] }}
limits = {{ per_requester = "1/24h" }}
""" for name in ROUNDS)


def base64url(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def add_policy():
    q.run("openssl genpkey -algorithm ed25519 -out provider.key && openssl pkey -in provider.key -pubout -outform der -out provider.der")
    key = {"kty": "OKP", "crv": "Ed25519", "kid": "k", "x": base64url((q.folder / "provider.der").read_bytes()[-32:])}
    for name in NODES:
        (q.node(name) / "corp.json").write_text(json.dumps({"keys": [key]}))
    q.add_policy(POLICY, NODES)


def ahead_s():
    return int((q.folder / "q/clock").read_text())


def shim(name):
    return str(q.programs / f"../tests/lifecycle/libquorate_{name}.so")


def restart(programs=None):
    """Every ID token has expired by then. With another policy file, a request that comes again is judged anew."""
    q.kill(*q.running)
    (q.folder / "q/clock").write_text(str(ahead_s() + 100))
    q.edit("policy.toml", lambda text: text + "# changed\n", NODES)
    q.start(*NODES, programs=programs, environment={"LD_PRELOAD": shim("moved_clock"), "QUORATE_TEST_CLOCK": str(q.folder / "q/clock")})


def save_with_token(name):
    q.run(f"echo {name} >q/{name} && {old} sign --root releases --profile by-token --unsigned --force --save q/{name}.request q/{name}")
    now = int(time.time()) + ahead_s()
    claims = {"iss": "https://id.example", "aud": "quorate", "sub": "dana", "iat": now, "exp": now + 30,
              "nonce": q.run(f"{old} request nonce q/{name}.request").stdout.strip()}
    signed = ".".join(base64url(json.dumps(part).encode()) for part in ({"alg": "EdDSA", "kid": "k"}, claims))
    (q.folder / "unsigned").write_text(signed)
    q.run("openssl pkeyutl -sign -inkey provider.key -rawin -in unsigned -out signature")
    (q.folder / f"q/{name}.token").write_text(f"{signed}.{base64url((q.folder / 'signature').read_bytes())}")


def send_with_token(name, exit):
    return q.run(f"{old} request sign q/{name}.request --token q/{name}.token {ASK}", exit).stderr


def save_certificate(name, file):
    q.run(f"{old} ssh-cert --root ssh-users --profile {name} -I id-{name} -n {name} -V +1h -O clear --save q/{file} q/user.pub")


def signed_verdicts(name):
    """Without their receipts, which are of the newest checkpoint."""
    answer = json.loads(q.run(f"{old} request sign q/{name}.ssh {ASK} --json -o q/{name}-cert.pub").stdout)
    verdicts = (bytes.fromhex(verdict["signed"]) for verdict in answer["verdicts"])
    return sorted(verdict[:4 + int.from_bytes(verdict[:4], "big") + 64].hex() for verdict in verdicts)


def begin(name):
    save_with_token(name)
    assert "approval_missing" in send_with_token(name, None)
    save_with_token(f"{name}-unseen")
    save_certificate(name, f"{name}.ssh")
    (q.folder / f"q/{name}.verdicts").write_text(json.dumps(signed_verdicts(name)))


def end(name):
    assert "token_expired" in send_with_token(f"{name}-unseen", None)
    q.run(f"{old} approve q/{name}.request --yes")
    send_with_token(name, 0)

    assert signed_verdicts(name) == json.loads((q.folder / f"q/{name}.verdicts").read_text())
    save_certificate(name, f"{name}.more")
    assert "rate_limited" in q.run(f"{old} request sign q/{name}.more {ASK} -o -", None).stderr

    if speaks_only_first_protocol(COMMIT):
        return  # that release keeps no statements
    q.run(f"rm -rf auditor && cp -a untouched auditor && {old} audit pull --home auditor --nodes alpha,bravo")
    for node in NODES:
        texts = next((q.folder / "auditor").rglob(f"{node}.texts")).read_bytes()
        assert all(f"id-{each}".encode() in texts for each in ROUNDS[:ROUNDS.index(name) + 1]), node


def layout():
    with contextlib.closing(sqlite3.connect(q.node("alpha") / "node.db")) as database:
        return database.execute("PRAGMA user_version").fetchone()[0]


def crash(command, point):
    q.kill(*q.running)
    doom = f"LD_PRELOAD={shim('crash_points')} QUORATE_TEST_CRASH_AT={point}"
    q.run(f"exec env {doom} quorate-node {command} q/nodes/alpha", exit=-signal.SIGKILL, timeout_s=60)


def play(point, stored_layout):
    """Point 1 is before the commit, and point 2 after it."""
    crash("run", point)
    assert layout() == (stored_layout, 4)[point - 1]
    restart()
    end("first")
    begin("second")
    assert "stop it first" in q.run("quorate-node database downgrade q/nodes/alpha", exit=2).stderr

    q.kill(*q.running)
    assert "layout 4" in q.run(f"{earlier}/quorate-node run q/nodes/alpha", exit=2).stderr
    crash("database downgrade", point)
    assert layout() == (4, stored_layout)[point - 1]
    said = json.loads(q.run("quorate-node database downgrade q/nodes/alpha --json").stdout)
    assert (said["result"], said["layout"]) == (("downgraded", "unchanged")[point - 1], stored_layout), said
    q.run(f"quorate-node database downgrade q/nodes/bravo && {earlier}/quorate-node ledger verify q/nodes/alpha")
    go_back_and_forward_again()


def play_without_migration(stored_layout):
    restart()
    end("first")
    begin("second")
    q.kill(*q.running)
    assert layout() == stored_layout
    q.run(f"{earlier}/quorate-node ledger verify q/nodes/alpha")
    go_back_and_forward_again()


def go_back_and_forward_again():
    restart(earlier)
    end("second")
    begin("third")

    restart()
    end("third")
    q.kill(*q.running)
    q.run("quorate-node ledger verify q/nodes/alpha")


with Quorum(PROGRAMS) as q:
    earlier = unpack_release(q, COMMIT, CUSTODY)
    old = earlier / "quorate"
    q.run("cp -a q/client untouched && echo 0 >q/clock")
    add_policy()
    restart(earlier)
    begin("first")
    q.kill(*q.running)
    first_layout = layout()
    if opens_todays_database(COMMIT):
        play_without_migration(first_layout)
    else:
        q.run("cp -a q before")
        for crash_point in (1, 2):
            q.run("rm -r q && cp -a before q")
            play(crash_point, first_layout)
