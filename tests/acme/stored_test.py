"""Opens an ACME front end that a release stored, with today's programs: it must have lost nothing, and go on working.

    stored_test.py BIN STORED.tar.xz

An archive holds the folder q of a `quorate dev up --acme`, and in q/lego a subscriber's account with two certificates:
app.localhost, and gone.localhost, which is revoked. A front end removes orders and certificates when they are over. So
this test and all that it starts have a clock of their own, whatever the date is: first an hour after the archive was
made, and then a year later.
"""

import json
import os
import pathlib
import re
import sys
import time

import namespace
from acme_client import Certificate, Client, Key
from acme_site import AcmeQuorum, refusal
from web_host import WebHost

PROGRAMS, STORED = sys.argv[1:]
ROOT, CRL = "q/trust/acme.pem", "q/trust/acme.crl"
HOUR_S, YEAR_S = 3600, 366 * 86400


def stored_file(pattern):
    [file] = q.folder.glob(f"q/lego/{pattern}")
    return file.read_bytes()


def stored_certificate(name):
    return Certificate(stored_file(f"certificates/{name}.crt"), Key(pem=stored_file(f"certificates/{name}.key")))


def unpack():
    """The ports can stay, in a network of its own. Only the prober's socket is named by a whole path."""
    q.run(f"tar -x --no-same-owner -f '{pathlib.Path(STORED).resolve()}' && cp {ROOT} anchor.pem && rm q/*/pid")
    q.edit("node.toml", lambda text: re.sub(r"^prober = .*", f'prober = "{q.folder}/q/prober/socket"', text, flags=re.M))


def start_at(unix_s):
    """Returns the client of the stored account, which the front end must know by its key alone."""
    q.run("quorate dev down --dir q")
    os.environ["QUORATE_TEST_CLOCK"] = q.environment["QUORATE_TEST_CLOCK"] = str(q.write("clock", "0"))
    q.write("clock", str(unix_s - int(time.time())))
    assert abs(time.time() - unix_s) < 60, "the clock has not moved"
    directory = q.json("dev up --dir q")["acme"]["directory"]
    client = Client(directory, q.folder / "anchor.pem", Key(pem=stored_file("accounts/*/*/keys/*.key"))).register(onlyReturnExisting=True)
    stored = json.loads(stored_file("accounts/*/*/account.json"))["registration"]
    assert client.account == stored["uri"], client.account
    account = client.post(client.account).json()
    assert account.items() >= stored["body"].items(), account
    return client


def is_revoked(certificate):
    """By OpenSSL, under the root's certificate as it was stored."""
    q.write("leaf.pem", certificate.chain)
    judged = q.run(f"openssl verify -x509_strict -crl_check -CAfile anchor.pem -CRLfile {CRL} -purpose sslserver"
                   f" -verify_hostname {certificate.names()[0]} leaf.pem", None)
    assert judged.returncode == 0 or "certificate revoked" in judged.stderr, judged.stderr
    return judged.returncode != 0


def is_due(client, certificate):
    window = client.send("GET", f"{client.directory['renewalInfo']}/{certificate.id()}").checked().json()["suggestedWindow"]
    return window["start"] <= time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time()))


def has_orders_and_certificates(client, certificates):
    orders = [client.post(url).json() for url in client.post(client.post(client.account).json()["orders"]).json()["orders"]]
    assert len(orders) == len(certificates), orders
    for certificate in certificates:
        [name] = certificate.names()
        [order] = [one for one in orders if one["identifiers"] == [{"type": "dns", "value": name}]]
        assert (order["status"], order["certificate"]) == ("valid", json.loads(stored_file(f"certificates/{name}.json"))["certUrl"])
        assert [client.post(url).json()["status"] for url in order["authorizations"]] == ["valid"]
        assert client.post(order["certificate"]).body == certificate.chain


def renew(client, way, **more):
    order = client.order(["app.localhost"], **more)
    assert order.body.get("replaces") == more.get("replaces"), order.body
    client.prove(order, way)
    return client.finalize(order)


def revoke(client, certificate):
    client.revoke(certificate)
    namespace.wait_for("the CRL to have the certificate", lambda: is_revoked(certificate))


def play(host):
    app, gone = stored_certificate("app.localhost"), stored_certificate("gone.localhost")
    made_s = gone.validity()[0]
    client = start_at(made_s + HOUR_S)
    has_orders_and_certificates(client, (app, gone))
    assert is_due(client, gone) and not is_due(client, app)
    assert refusal(client.revoke, gone).kind == "alreadyRevoked"
    renewed = renew(client, host.http_01, replaces=app.id())
    assert not is_revoked(app)
    revoke(client, app)
    assert is_revoked(gone) and not is_revoked(renewed)  # by a CRL that is not the stored one

    # The list, the CRL and the front end's own certificate have ended by then.
    crl = (q.folder / CRL).read_bytes()
    client = start_at(made_s + YEAR_S)
    namespace.wait_for("a new CRL", lambda: (q.folder / CRL).read_bytes() != crl)
    renewed = renew(client, host.tls_alpn_01)
    assert not is_revoked(renewed)
    revoke(client, renewed)
    q.run("quorate audit pull && quorate audit verify && quorate audit trace q/lego/certificates/app.localhost.crt")


# This program starts anew in its namespace, and has the moved clock from then on.
os.environ["LD_PRELOAD"] = str(pathlib.Path(PROGRAMS, "../tests/lifecycle/libquorate_moved_clock.so").resolve(strict=True))
namespace.enter()
with AcmeQuorum(PROGRAMS) as q, WebHost("127.0.0.1", None) as subscriber:
    unpack()
    try:
        play(subscriber)
    finally:
        q.run("quorate dev down --dir q", None)
