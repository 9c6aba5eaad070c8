"""A subscriber's machine, which shows proofs by HTTP, by TLS and in DNS. Its methods are the ways of acme_client.py."""

import datetime
import http.server
import ipaddress
import socketserver
import ssl
import tempfile
import threading

from cryptography import x509
from cryptography.hazmat.primitives import hashes

from acme_client import PEM, Key, b64, general_name, is_address, sha256

HTTP_PORT, TLS_PORT = 5002, 5001
CHALLENGES = "/.well-known/acme-challenge/"


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 256

    def __init__(self, address, handler, host):
        super().__init__(address, handler)
        self.host = host
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Pages(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.host.asked.append((self.headers["Host"], self.path))
        page = self.server.host.pages.get(self.path, answer(b"", 404))
        try:
            self.wfile.write(page(self.headers["Host"]) if callable(page) else page)
        except OSError:  # a prober hangs up when it has read enough
            pass


class Handshakes(socketserver.BaseRequestHandler):
    def handle(self):
        def choose(connection, name, _):
            connection.context = self.server.host.contexts.get(name, first)
        first = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        first.sni_callback = choose
        try:
            with first.wrap_socket(self.request, server_side=True) as connection:
                if connection.recv(4096):
                    connection.sendall(answer(b"hello"))
        except OSError:
            pass


def answer(body, status=200, **headers):
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    return f"HTTP/1.1 {status} Status\r\nConnection: close\r\nContent-Length: {len(body)}\r\n{lines}\r\n".encode() + body


def server_context(chain_and_key):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    with tempfile.NamedTemporaryFile() as file:
        file.write(chain_and_key)
        file.flush()
        context.load_cert_chain(file.name)
    return context


class WebHost:
    """`pages` has for each path the whole answer, or a function of the Host that makes it. `asked` has each Host and path.

    `contexts` has the TLS context for each server name.
    """

    def __init__(self, address, zone):
        self.address, self.zone, self.pages, self.contexts, self.asked = address, zone, {}, {}, []
        self.servers = [Server((address, HTTP_PORT), Pages, self), Server((address, TLS_PORT), Handshakes, self)]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for server in self.servers:
            server.__exit__()

    def http_01(self, name, challenge, proof):
        self.pages[CHALLENGES + challenge["token"]] = answer(proof.encode())

    def answering(self, make_page):
        """The way of http-01, with the page that `make_page(path, proof)` returns."""
        def http_01(name, challenge, proof):
            path = CHALLENGES + challenge["token"]
            self.pages[path] = make_page(path, proof.encode())
        return http_01

    def dns_01(self, name, challenge, proof):
        question = f"_acme-challenge.{name.lower()}", "TXT"
        self.zone[question] = [*self.zone.find(*question), b64(sha256(proof.encode()))]

    def dns_persist_01(self, name, challenge, proof):
        """The record was made beforehand, once for all orders."""

    def tls_alpn_01(self, name, challenge, proof, is_critical=True, other_names=()):
        key, subject = Key(), x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "proof")])
        digest = x509.UnrecognizedExtension(x509.ObjectIdentifier("1.3.6.1.5.5.7.1.31"), b"\x04\x20" + sha256(proof.encode()))
        names = x509.SubjectAlternativeName(map(general_name, [name, *other_names]))
        certificate = (x509.CertificateBuilder(subject, subject, key.private.public_key(), 1)
                       .not_valid_before(datetime.datetime(2020, 1, 1)).not_valid_after(datetime.datetime(2099, 1, 1))
                       .add_extension(names, False).add_extension(digest, is_critical).sign(key.private, hashes.SHA256()))
        context = server_context(certificate.public_bytes(PEM) + key.pem())
        context.set_alpn_protocols(["acme-tls/1"])
        self.contexts[ipaddress.ip_address(name).reverse_pointer if is_address(name) else name] = context
