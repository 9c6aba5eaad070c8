"""`quorate dev up --acme`, the line that it prints for certbot, and `certbot revoke`. Takes the folder of the programs."""

import pathlib
import re
import sys

import namespace
from acme_client import Client
from acme_site import AcmeQuorum
from web_host import WebHost

LIVE = "q/certbot/live/app.localhost"


def play(q):
    up = q.run("quorate dev up --acme --dir q")
    printed = up.stdout
    assert not up.stderr, up.stderr
    [setting], [line] = (re.findall(rf"^ *({start}.*)$", printed, re.M) for start in ("export REQUESTS_CA_BUNDLE=", "certbot "))
    acme = q.json("dev up --acme --dir q")["acme"]
    root = pathlib.Path(acme["root"])
    assert line.startswith(f"certbot certonly --server {acme['directory']} --standalone --http-01-port 5002 -d app.localhost"), line

    def certbot(command):
        q.run(f"{setting}; certbot {command} -n {line[line.index('--config-dir'):]}")

    def judge():
        return q.run(f"openssl verify -x509_strict -crl_check -CAfile {root} -CRLfile {root.with_suffix('.crl')} -purpose sslserver"
                     f" -verify_hostname app.localhost {LIVE}/cert.pem", None)
    q.run(f"{setting}; {line}")
    assert judge().returncode == 0, judge().stderr

    certbot(f"revoke --cert-path {LIVE}/cert.pem --server {acme['directory']} --no-delete-after-revoke")
    namespace.wait_for("the CRL to have the certificate", lambda: "certificate revoked" in judge().stderr)

    q.run("quorate dev down --dir q")
    assert not namespace.is_listening(("127.0.0.1", int(re.search(r":(\d+)", acme["directory"])[1])))
    assert q.json("dev up --dir q")["acme"] == acme
    certbot("renew --force-renewal --no-random-sleep-on-renew")
    assert judge().returncode == 0, judge().stderr

    with WebHost("127.0.0.1", None) as host:
        start, end = Client(acme["directory"], root).register().obtain(["127.0.0.1"], host.tls_alpn_01, profile="short").validity()
    assert (end - start) // 3600 == 6 * 24


namespace.enter()
with AcmeQuorum(sys.argv[1]) as quorum:
    try:
        play(quorum)
    finally:
        quorum.run("quorate dev down --dir q", None)
