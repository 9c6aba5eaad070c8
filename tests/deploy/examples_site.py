"""What surrounds a proxy in examples_test.py: an imitated gateway, the application, and a visitor."""

import contextlib
import http.client
import http.server
import json
import os
import pathlib
import re
import signal
import socket
import socketserver
import ssl
import subprocess
import tempfile
import threading
import time
import typing

HERE = pathlib.Path(__file__).resolve().parent
EXAMPLES = HERE.parents[1] / "deploy"
HOST = "wiki.example.com"
OTHER_HOST = "secret.example.com"
LOGIN = f"https://{HOST}/quorate/login?to=/".ljust(8192, "a")
ALICE = {"Quorate-Subject": "alice", "Quorate-Email": "alice@corp.example", "Quorate-Groups": "staff,".ljust(4096, "g")}
PAGE = b"<!doctype html><p>revoked</p>".ljust(8000, b".")
PATIENCE = 60


class Gateway(http.server.BaseHTTPRequestHandler):
    """Answers as docs/protocol/attestation.md says, and records the questions. Quorate-Session chooses the verdict."""
    protocol_version = "HTTP/1.1"

    def answer(self):
        self.server.asked.append((self.path, self.headers))
        session = self.headers.get("Quorate-Session")
        browser = "text/html" in self.headers.get("Accept", "") and self.headers.get("Sec-Fetch-Mode") != "cors"
        if self.path.startswith("/quorate/refused?"):
            self.refuse(self.path.partition("?")[2], browser)
        elif self.path == "/quorate/start":
            self.tell(303, {"Location": LOGIN})
        elif self.path.startswith("/quorate/"):
            self.tell(503 if session == "busy" else 200, {})
        elif session == "alice":
            self.tell(200, ALICE, b"allowed\n")
        elif session == "public":
            self.tell(200, dict.fromkeys(ALICE, ""))
        elif session == "revoked":
            self.refuse("revoked", browser)
        elif session == "busy":
            self.tell(503, {})
        elif session == "crash":
            self.close_connection = True
        elif browser and not self.path.startswith(("/v1/nginx", "/v1/ingress-nginx")):
            self.tell(303, {"Location": LOGIN})
        else:
            challenge = 'Basic realm="quorate"' if self.headers.get("User-Agent", "").startswith("git") else "Quorate"
            self.tell(401, {"WWW-Authenticate": challenge} | ({"Quorate-Login": LOGIN} if browser else {}))

    def refuse(self, code, browser):
        self.tell(403, {"Quorate-Reason": code, "Content-Type": "text/html" if browser else "text/plain"},
                  PAGE if browser else code.encode())

    def tell(self, status, headers, body=b""):
        self.send_response(status)
        for name, value in (headers | {"Content-Length": len(body)}).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    do_GET = do_HEAD = do_POST = do_PUT = do_OPTIONS = answer

    def handle(self):
        with contextlib.suppress(ConnectionError):  # nginx hangs up without reading the body
            super().handle()

    def log_message(self, *_):
        pass


class Answer(typing.NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def received(self):
        """What the application says that it got."""
        assert self.status == 200, (self.status, self.body)
        return json.loads(self.body)

    def values(self, header):
        """The application's values of a header, under every name that CGI or PHP would take for it."""
        return [value for name, value in self.received()["headers"] if re.sub("[_.]", "-", name.lower()) == header.lower()]


def replaced(text, old, new):
    assert old in text, f"the example lacks {old}"
    return text.replace(old, new)


class Site(contextlib.ExitStack):
    """Everything listens on loopback or in a temporary folder, and ends with close()."""

    def prepare(self, options):
        self.options, self.asked = options, []
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.key, self.certificate = self.folder / "site.pem.key", self.folder / "site.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=site",
                        "-addext", f"subjectAltName=DNS:{HOST},DNS:{OTHER_HOST}", "-keyout", self.key, "-out", self.certificate],
                       check=True, capture_output=True)
        self.tls = ssl.create_default_context(cafile=self.certificate)
        self.serve(socketserver.ThreadingUnixStreamServer(str(self.folder / "socket"), Gateway))
        self.gateway_port = self.serve(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Gateway))[1]
        with socket.create_server(("127.0.0.1", 0)) as listener:
            self.application_port = listener.getsockname()[1]
            # Debian's Python has python3-aiohttp, whichever Python runs the test.
            self.spawn(["/usr/bin/python3", HERE / "examples_application.py", str(listener.fileno())], pass_fds=[listener.fileno()])
        with socket.create_server(("127.0.0.1", 0)) as probe:
            self.port = probe.getsockname()[1]

    def serve(self, server):
        server.asked, server.daemon_threads = self.asked, True
        self.enter_context(server)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.callback(server.shutdown)
        return server.server_address

    def spawn(self, command, **options):
        homes = dict.fromkeys(("HOME", "XDG_DATA_HOME", "XDG_CONFIG_HOME"), str(self.folder))
        process = subprocess.Popen(["setpriv", "--pdeathsig", "TERM", *command], cwd=self.folder, env=os.environ | homes,
                                   start_new_session=True, **options)

        def stop():
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
                process.wait()

        self.callback(stop)
        return process

    def example(self, path):
        """The example with this site's addresses. Lines that end in `  # OPTION` are uncommented for each of its options."""
        text = (EXAMPLES / path).read_text()
        for option in self.options:
            text = re.sub(rf"^([ \t]*)#(.*  # {option})$", r"\1\2", text, flags=re.MULTILINE)
        for old, new in (("/run/quorate-gateway/socket", self.folder / "socket"),
                         ("127.0.0.1:8180", f"127.0.0.1:{self.gateway_port}"),
                         ("127.0.0.1:8080", f"127.0.0.1:{self.application_port}"),
                         ("127.0.0.1, port_value: 8080", f"127.0.0.1, port_value: {self.application_port}"),
                         (f"/etc/ssl/certs/{HOST}.pem", self.certificate), (f"/etc/ssl/private/{HOST}.key", self.key)):
            text = text.replace(old, str(new))
        return text

    def write(self, name, text):
        (self.folder / name).write_text(text)
        return self.folder / name

    def start(self, command):
        self.log = self.folder / "log"
        with self.log.open("w") as log:
            self.proxy = self.spawn(command, stdout=log, stderr=log)
        deadline = time.monotonic() + PATIENCE
        while True:
            with contextlib.suppress(OSError):
                if self.ask(target="/quorate/ready").status == 200:
                    return
            assert self.proxy.poll() is None and time.monotonic() < deadline, f"the proxy does not start:\n{self.log.read_text()}"
            time.sleep(0.05)

    def send(self, *headers, method="GET", target="/page", host=HOST, tls_name=HOST, body=b""):
        self.asked.clear()
        connection = self.tls.wrap_socket(socket.create_connection(("127.0.0.1", self.port), PATIENCE), server_hostname=tls_name)
        if body and "Transfer-Encoding" not in dict(headers):
            headers += (("Content-Length", len(body)),)
        lines = "".join(f"{name}: {value}\r\n" for name, value in (("Host", host), *headers))
        connection.sendall(f"{method} {target} HTTP/1.1\r\n{lines}\r\n".encode() + body)
        return connection

    def ask(self, *headers, **request):
        with self.send(*headers, **request) as connection:
            return read_answer(connection, request.get("method"))

    def judged(self):
        """The target of the one question that the last request caused."""
        (path, headers), = self.asked
        if path.startswith("/v1/envoy/"):
            return path.removeprefix("/v1/envoy")
        if path.startswith("/v1/ingress-nginx/"):
            return headers["X-Original-URL"].removeprefix(f"https://{HOST}")
        target, = headers.get_all("X-Original-URI" if path == "/v1/nginx" else "X-Forwarded-Uri")
        return target


def read_answer(connection, method=None):
    with http.client.HTTPResponse(connection, method=method) as response:
        response.begin()
        return Answer(response.status, response.headers, response.read())
