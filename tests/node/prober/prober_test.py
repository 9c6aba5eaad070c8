"""The real prober against nsd, signed and split, and against servers that are slow, endless or malformed. The test plays the
node, with the layout of node/prober/server.h, in a namespace that has loopback alone.

    prober_test.py BIN
"""

import concurrent.futures
import contextlib
import importlib
import os
import pathlib
import shutil
import socket
import socketserver
import ssl
import struct
import subprocess
import sys
import tempfile
import threading

sys.path.insert(0, str(pathlib.Path(__file__).parents[2] / "acme"))
namespace = importlib.import_module("namespace")

A, TXT, AAAA, CAA = 1, 16, 28, 257
DNS, BOGUS, NOT_CONNECTED, TIMEOUT, CLOSED, TLS, MALFORMED, LONG_HEADER, TOO_LARGE, PROBER = (bytes([1, n]) for n in range(1, 11))
OUTSIDE, INSIDE = ("127.0.0.1", 5301), ("127.0.0.1", 5302)
DIGEST = bytes([4, 32]) + bytes(range(32))
SHORT_MS = 1500
SOA = "@ 60 SOA ns hostmaster 1 60 60 60 60\n@ 60 NS ns\nns 60 A 127.0.0.1\n"


def blob(data):
    return struct.pack(">I", len(data)) + data


def text(string):
    return struct.pack(">H", len(string)) + string.encode()


def listed(items):
    return struct.pack(">H", len(items)) + b"".join(items)


def packed(address):
    return socket.inet_pton(socket.AF_INET6 if ":" in address else socket.AF_INET, address)


def endpoint(place):
    return blob(packed(place[0])) + struct.pack(">H", place[1])


def ask(kind, body, timeout_ms):
    with socket.socket(socket.AF_UNIX) as node:
        node.settimeout(namespace.PATIENCE_S)
        node.connect("socket")
        node.sendall(blob(struct.pack(">BIB", 1, timeout_ms, kind) + body))
        with node.makefile("rb") as stream:
            framed = stream.read()
    assert framed == blob(framed[4:]), framed
    return framed[4:]


def query(name, kind=A, resolvers=(OUTSIDE,), zones=(), anchors="", unsigned=(), timeout_ms=10_000, servers=None):
    return ask(1, text(name) + struct.pack(">H", kind) + listed([endpoint(one) for one in resolvers])
               + listed([text(zone) + listed([endpoint((servers or {}).get(zone, INSIDE))]) for zone in zones]) + blob(anchors.encode())
               + listed([text(zone) for zone in unsigned]) + listed([]), timeout_ms)


def get(place, tls=False, host="web.corp.test", timeout_ms=10_000):
    return ask(2, endpoint(place) + bytes([tls]) + text(host) + text("/proof"), timeout_ms)


def handshake(place, timeout_ms=10_000):
    return ask(3, endpoint(place) + text("web.corp.test"), timeout_ms)


def addresses(*found):
    return b"\2" + listed([blob(packed(one)) for one in found])


def page(status, location=b"", body=b""):
    return b"\5" + struct.pack(">H", status) + blob(location) + blob(body)


def expect(got, wanted):
    assert got == wanted, f"got {got[:200]!r}, wanted {wanted[:200]!r}"


def run(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()


@contextlib.contextmanager
def running(*command, **options):
    with subprocess.Popen(command, **options) as process:
        try:
            yield process
        finally:
            process.terminate()


def nsd(place, zones):
    """The command that serves these files."""
    settings = pathlib.Path(f"nsd{place[1]}.conf")
    settings.write_text(
        f'server:\n ip-address: {place[0]}@{place[1]}\n username: ""\n zonesdir: "{os.getcwd()}"\n database: ""\n pidfile: ""\n'
        f' zonelistfile: "list{place[1]}"\n xfrdfile: ""\n xfrdir: "{os.getcwd()}"\n rrl-ratelimit: 0\n'
        "remote-control:\n control-enable: no\n"
        + "".join(f"zone:\n name: {name}\n zonefile: {file}\n" for name, file in zones.items()))
    return "nsd", "-d", "-c", settings


def write_zones():
    """Returns the anchor of the signed zone."""
    pathlib.Path("outside").write_text(
        "$ORIGIN corp.test.\n" + SOA + "web 60 A 127.0.0.7\nweb 60 AAAA ::1\nforged 60 A 127.0.0.8\nalias 60 CNAME web\n"
        'proof 60 TXT "one" "two"\n@ 60 CAA 128 issue "ca.test; a=b"\n'
        + "".join(f'many 60 TXT "{number}"\n' for number in range(1025)))
    key = run("ldns-keygen", "-a", "ED25519", "-k", "corp.test")
    run("ldns-signzone", "outside", key)
    signed = pathlib.Path("outside.signed")
    signed.write_text(signed.read_text().replace("127.0.0.8", "127.0.0.66"))
    pathlib.Path("inside").write_text(SOA + "web 60 A 127.0.0.9\nout 60 CNAME web.corp.test.\n")
    return " ".join(pathlib.Path(f"{key}.ds").read_text().split()) + "\n"


def serve(behave, tls=None, address="127.0.0.1"):
    """A server that treats one connection so. Returns its place."""
    listener = socket.create_server((address, 0), family=socket.AF_INET6 if ":" in address else socket.AF_INET)

    def take():
        with listener, contextlib.suppress(OSError):
            connection = listener.accept()[0]
            with tls.wrap_socket(connection, server_side=True) if tls else connection as peer:
                behave(peer)
    place = listener.getsockname()[:2]
    threading.Thread(target=take, daemon=True).start()
    return place


def says(first, for_ever=b"", heard=None):
    def behave(peer):
        request = peer.recv(65536)
        if heard is not None:
            heard.append(request)
        peer.sendall(first)
        while for_ever:
            peer.sendall(for_ever)
    return behave


def stalls(first=b""):
    def behave(peer):
        says(first)(peer)
        while peer.recv(65536):
            pass
    return behave


def tls_server(*extensions, alpn=("acme-tls/1",)):
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=x",
        "-keyout", "key.pem", "-out", "cert.pem", *(word for one in extensions for word in ("-addext", one)))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("cert.pem", "key.pem")
    context.set_alpn_protocols(alpn)
    return context


def reads_records():
    expect(query("alias.corp.test"), addresses("127.0.0.7"))
    expect(query("web.corp.test", AAAA), addresses("::1"))
    expect(query("absent.corp.test"), addresses())
    expect(query("proof.corp.test", TXT), b"\3" + listed([blob(b"onetwo")]))
    expect(query("corp.test", CAA), b"\4" + listed([b"\x80" + blob(b"issue") + blob(b"ca.test; a=b")]))
    expect(query("many.corp.test", TXT), TOO_LARGE)
    expect(query("other.test"), DNS)


def asks_zones_at_their_own_servers():
    expect(query("web.corp.test", zones=["corp.test"]), addresses("127.0.0.9"))
    expect(query("web.home.arpa", resolvers=[], zones=["home.arpa"]), addresses("127.0.0.9"))
    expect(query("out.home.arpa", zones=["home.arpa"]), addresses("127.0.0.7"))
    expect(query("out.home.arpa", resolvers=[], zones=["home.arpa"]), DNS)
    for resolvers in ([], [OUTSIDE]):
        expect(query("app.localhost", resolvers=resolvers), addresses("127.0.0.1"))
    expect(query("web.corp.test", zones=["orp.test"]), addresses("127.0.0.7"))


def rr(name, kind, data, family=1):
    owner = b"".join(bytes([len(label)]) + label.encode() for label in name.split(".")) + b"\0"
    return owner + struct.pack(">HHIH", kind, family, 3600, len(data)) + data


def reply(asked, *answers, flags=0x8580, authority=()):
    """To a question for web.corp.test."""
    return asked[:2] + struct.pack(">5H", flags, 1, len(answers), len(authority), 0) + asked[12:31] + b"".join((*answers, *authority))


@contextlib.contextmanager
def name_server(*firsts):
    """Gives these replies, and from then on 127.0.0.7. Yields its place, and the id and port of each question."""
    heard = []

    def answer(request, sender, _server):
        heard.append((request[0][:2], sender[1]))
        given = firsts[len(heard) - 1] if len(heard) <= len(firsts) else lambda asked: reply(asked, web("127.0.0.7"))
        if (packet := given(request[0])) is not None:
            request[1].sendto(packet, sender)
    with socketserver.UDPServer(("127.0.0.1", 0), answer) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server.server_address, heard
        server.shutdown()


def web(address):
    return rr("WEB.corp.test", A, packed(address))


def believes_only_a_plain_answer_to_its_own_question():
    wrong, soa = web("127.0.0.66"), bytes(22)
    for given, wanted in ((lambda asked: reply(asked, wrong), addresses("127.0.0.66")),
                          (lambda asked: reply(asked, authority=[rr("corp.test", 6, soa)]), addresses()),
                          (lambda asked: reply(asked, flags=0x8583, authority=[rr("test", 6, soa)]), addresses())):
        with name_server(*[given] * 99) as (place, _):  # a late reply is asked for again
            expect(query("web.corp.test", resolvers=[place]), wanted)
    for given in (lambda asked: reply(bytes([asked[0] ^ 1]) + asked[1:], wrong),
                  lambda asked: reply(asked[:13] + b"x" + asked[14:], wrong),
                  lambda asked: reply(asked[:28] + bytes([AAAA]) + asked[29:], wrong),
                  *(lambda asked, flags=flags: reply(asked, wrong, flags=flags) for flags in (0x0580, 0x8D80, 0x8780, 0x8582, 0x8583)),
                  lambda asked: reply(asked, wrong, rr("other.corp.test", A, packed("127.0.0.67"))),
                  lambda asked: reply(asked, rr("web.corp.test", A, packed("127.0.0.66"), family=3)),
                  lambda asked: reply(asked, rr("web.corp.test", TXT, b"\3abc")),
                  lambda asked: reply(asked, *[wrong] * 20),
                  lambda asked: reply(asked, wrong)[:-1],
                  lambda asked: reply(asked, b"\xc0\x1f" + wrong[15:]),  # a name that points at itself
                  lambda asked: reply(asked, authority=[rr("corp.test", 2, b"\0")]),
                  lambda asked: reply(asked, authority=[rr("orp.test", 6, soa)]),
                  lambda asked: reply(asked, flags=0x8582, authority=[rr("corp.test", 6, soa)]),
                  reply, lambda asked: b""):
        with name_server(given) as (place, _):
            expect(query("web.corp.test", resolvers=[place]), addresses("127.0.0.7"))
    with name_server(lambda asked: reply(asked, wrong, flags=0x8180)) as (place, _):  # from a cache, and not from the zone
        expect(query("web.corp.test", zones=["corp.test"], servers={"corp.test": place}), addresses("127.0.0.7"))


def does_not_take_a_referral_for_a_denial():
    def refers(asked):
        return reply(asked, flags=0x8100, authority=[rr("corp.test", 2, b"\2ns\4test\0")])
    with name_server(*[refers] * 99) as (place, _):
        expect(query("web.corp.test", CAA, resolvers=[place]), DNS)
    with name_server(*[reply] * 99) as (place, _):  # as dnsmasq denies, without a SOA
        expect(query("web.corp.test", CAA, resolvers=[place]), b"\4" + listed([]))


def gets_over_a_lost_packet_and_a_dead_server():
    with name_server(lambda asked: None) as (place, _), socket.socket(type=socket.SOCK_DGRAM) as silent:
        silent.bind(("127.0.0.1", 0))
        expect(query("web.corp.test", resolvers=[place]), addresses("127.0.0.7"))
        for _ in range(6):
            expect(query("web.corp.test", resolvers=[silent.getsockname(), place]), addresses("127.0.0.7"))


def asks_at_the_narrowest_zone():
    with name_server(*[lambda asked: reply(asked, web(f"127.0.1.{asked[2]}"))] * 99) as (place, _):  # 1 if recursion is desired
        expect(query("web.corp.test", resolvers=[place]), addresses("127.0.1.1"))
        for zones in (["test", "corp.test"], ["corp.test", "test"]):
            expect(query("web.corp.test", zones=zones, servers={"corp.test": place}), addresses("127.0.1.0"))


def remembers_nothing_between_queries():
    with name_server(*[lambda asked: reply(asked, web(f"127.0.1.{number}"))] * 999) as (place, heard):
        for number in range(50):
            expect(query("web.corp.test", resolvers=[place]), addresses(f"127.0.1.{number}"))
    assert all(len(set(drawn)) > 40 for drawn in zip(*heard)), heard


def verifies_dnssec(anchor):
    expect(query("web.corp.test", anchors=anchor), addresses("127.0.0.7"))
    expect(query("forged.corp.test"), addresses("127.0.0.66"))
    expect(query("forged.corp.test", anchors=anchor), BOGUS)
    private = {"zones": ["lab.corp.test"], "anchors": anchor}
    expect(query("web.lab.corp.test", **private), BOGUS)
    expect(query("web.lab.corp.test", unsigned=["lab.corp.test"], **private), addresses("127.0.0.9"))
    expect(query("web.corp.test", anchors="corp.test. DS x\n"), PROBER)


def fetches_pages():
    good, heard = b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nproof", []
    expect(get(serve(says(good, heard=heard))), page(200, body=b"proof"))
    assert heard[0].startswith(b"GET /proof HTTP/1.1\r\nHost: web.corp.test\r\n"), heard
    expect(get(serve(says(good), address="::1"), host="[::1]"), page(200, body=b"proof"))
    expect(get(serve(says(good), tls_server()), tls=True), page(200, body=b"proof"))
    expect(get(serve(says(b"HTTP/1.0 200 OK\r\n\r\n" + b"a" * 1024))), page(200, body=b"a" * 1024))
    expect(get(serve(stalls(b"HTTP/1.1 302 Found\r\nlocation:  /next \r\n\r\n"))), page(302, b"/next"))
    expect(get(serve(says(b"HTTP/1.1 404 Not Found\r\n\r\n", b"a" * 999))), page(404))


def ends_with_bad_web_servers():
    for wanted, behave in ((TOO_LARGE, says(b"HTTP/1.0 200 OK\r\n\r\n" + b"a" * 1025)),
                           (TOO_LARGE, says(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", b"1\r\na\r\n")),
                           (LONG_HEADER, says(b"HTTP/1.1 200 OK\r\n", b"A: b\r\n")),
                           (LONG_HEADER, says(b"HTTP/1.1 200 OK\r\nA: ", b"b" * 999)),
                           (LONG_HEADER, says(b"", b"HTTP/1.1 103 Early Hints\r\n\r\n")),
                           (MALFORMED, says(b"SSH-2.0-OpenSSH\r\n")),
                           (CLOSED, says(b"HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nproof")),
                           (CLOSED, says(b""))):
        expect(get(serve(behave)), wanted)
    expect(get(serve(stalls(b"no TLS here\r\n")), tls=True), TLS)
    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        expect(get(deaf.getsockname()), NOT_CONNECTED)
        expect(handshake(deaf.getsockname()), NOT_CONNECTED)


def reads_certificates():
    names = []
    context = tls_server("subjectAltName=DNS:web.corp.test", f"1.3.6.1.5.5.7.1.31=critical,DER:{DIGEST.hex()}")
    context.sni_callback = lambda _peer, name, _context: names.append(name)
    expect(handshake(serve(stalls(), context)),
           b"\6" + blob(b"acme-tls/1") + listed([b"\2" + blob(b"web.corp.test")]) + b"\2" + blob(DIGEST))
    assert names == ["web.corp.test"], names
    expect(handshake(serve(stalls(), tls_server("subjectAltName=IP:127.0.0.1,email:a@corp.test", alpn=["h2"]))),
           b"\6" + blob(b"") + listed([b"\7" + blob(packed("127.0.0.1")), b"\1" + blob(b"")]) + b"\0")
    expect(handshake(serve(stalls(b"HTTP/1.1 400 Bad Request\r\n\r\n"))), TLS)
    expect(handshake(serve(says(b""))), CLOSED)


def gives_up_on_silence_and_serves_others_meanwhile():
    with socket.socket(type=socket.SOCK_DGRAM) as silent, concurrent.futures.ThreadPoolExecutor(16) as pool:
        silent.bind(("127.0.0.1", 0))
        slow = [pool.submit(query, "web.corp.test", resolvers=[silent.getsockname()], timeout_ms=SHORT_MS),
                pool.submit(get, serve(stalls()), timeout_ms=SHORT_MS),
                pool.submit(get, serve(stalls(b"HTTP/1.1 200 OK\r\n\r\npro")), timeout_ms=SHORT_MS),
                pool.submit(handshake, serve(stalls()), timeout_ms=SHORT_MS)]
        for answer in pool.map(query, ["web.corp.test"] * 100):
            expect(answer, addresses("127.0.0.7"))
        for one in slow:
            expect(one.result(), TIMEOUT)


def takes_the_socket_of_systemd(program):
    with socket.socket(socket.AF_UNIX) as listener, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        listener.bind("socket")
        listener.listen()
        systemd.bind("notify")
        systemd.settimeout(namespace.PATIENCE_S)
        with running("sh", "-c", 'LISTEN_PID=$$ LISTEN_FDS=1 NOTIFY_SOCKET=$PWD/notify exec "$0" 3<&0', program, stdin=listener):
            expect(systemd.recv(100), b"READY=1")
            expect(query("localhost", resolvers=[]), addresses("127.0.0.1"))
    refused = subprocess.run([program], capture_output=True, text=True, check=False)
    assert refused.returncode == 2 and "--socket" in refused.stderr, refused


def main():
    namespace.enter()
    if not shutil.which("nsd") or not shutil.which("ldns-signzone"):
        namespace.skip("nsd and ldnsutils are not installed")
    program = os.path.abspath(os.path.join(sys.argv[1], "quorate-prober"))
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        anchor = write_zones()
        # The proxy is one that nobody listens at: no page would come through it.
        with (running(*nsd(OUTSIDE, {"corp.test": "outside.signed"})),
              running(*nsd(INSIDE, dict.fromkeys(("corp.test", "lab.corp.test", "home.arpa"), "inside"))),
              running(program, "--socket", "socket", stdout=subprocess.PIPE, env=os.environ | {"all_proxy": "127.0.0.1:9"}) as prober):
            assert b"ready" in prober.stdout.readline()
            assert os.stat("socket").st_mode & 0o777 == 0o600
            namespace.wait_for("nsd", lambda: namespace.is_listening(OUTSIDE) and namespace.is_listening(INSIDE))
            assert namespace.is_listening("socket")
            expect(ask(9, b"", 1000), PROBER)
            reads_records()
            asks_zones_at_their_own_servers()
            believes_only_a_plain_answer_to_its_own_question()
            does_not_take_a_referral_for_a_denial()
            gets_over_a_lost_packet_and_a_dead_server()
            asks_at_the_narrowest_zone()
            remembers_nothing_between_queries()
            verifies_dnssec(anchor)
            fetches_pages()
            ends_with_bad_web_servers()
            reads_certificates()
            gives_up_on_silence_and_serves_others_meanwhile()
        assert prober.returncode == 0 and not os.path.exists("socket")
        takes_the_socket_of_systemd(program)


if __name__ == "__main__":
    main()
