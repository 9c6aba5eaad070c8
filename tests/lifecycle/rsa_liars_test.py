"""rsa_liars_test.py PROGRAMS: an RSA root of 2 of 4 real nodes. One is silent, one lies, one has its share inside its token."""

import signal
import sys

from local_quorum import Quorum


def issue(q: Quorum, options: str = "") -> str:
    """Stock OpenSSL judges. Returns what the command said."""
    done = q.run(f"rm -f web.*; quorate x509-cert --root ca --name web.corp.example -V +1h -o web.pem {options}")
    q.run("openssl verify -x509_strict -CAfile ca.pem web.pem")
    return str(done.stdout + done.stderr)


def a_resident_share_signs_after_a_restart(q: Quorum) -> None:
    assert q.keys_in_token("charlie") == q.keys_in_token("alpha") + 1
    q.kill("charlie")
    q.start("charlie")
    issue(q, "--nodes alpha,charlie")
    assert "RSA shares resident" in q.run("quorate status", None).stdout


def the_liar_is_named_with_evidence(q: Quorum) -> None:
    q.kill("alpha", "bravo")
    q.start("alpha", options=["--record", q.folder / "alpha.recording"])
    q.start("bravo", options=["--plant", "unchecked_partial"])
    q.running["delta"].send_signal(signal.SIGSTOP)
    # The request's id decides who is asked: the liar in two requests of three.
    assert any("wrong partial" in issue(q, "--record web.recording") for _ in range(30))
    [blame] = q.json("blame list")["blames"]
    assert "bravo (" in q.run(f"quorate audit verify --blame {blame['file']}").stdout
    q.kill("alpha")
    for recording in ("web", "alpha"):
        q.run(f"quorate-sim-real replay {recording}.recording")


with Quorum(sys.argv[1]) as quorum:
    quorum.make(4)
    quorum.allow_servers("ca")
    quorum.edit("node.toml", lambda text: text.replace("[custody]\n", '[custody]\nrsa_shares = "resident"\n'), ["charlie"])
    quorum.start(*quorum.names())
    quorum.create_ca("ca", "rsa-2048")
    quorum.run("quorate root show ca --format x509 >ca.pem")
    a_resident_share_signs_after_a_restart(quorum)
    the_liar_is_named_with_evidence(quorum)
