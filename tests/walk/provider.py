"""An identity provider with the code flow. It believes whatever the browser adds to the link: `&sub=...&email=...`."""

import http.server
import json
import ssl
import threading
import urllib.parse

from acme_client import Key


class Pages(http.server.BaseHTTPRequestHandler):
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def answer(self, body, status=200, **headers):
        data = json.dumps(body).encode()
        self.send_response(status)
        for name, value in (headers | {"Content-Length": len(data)}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self):
        provider, (path, _, query) = self.server, self.path.partition("?")
        if path == "/keys":
            self.answer({"keys": [provider.key.jwk | {"kid": "one"}]})
        elif path == "/auth":
            asked = dict(urllib.parse.parse_qsl(query))
            provider.visits.append(asked)
            self.answer({}, 302, Location=f"{asked['redirect_uri']}?code={len(provider.visits) - 1}&state={asked['state']}")
        else:
            self.answer({"issuer": provider.url, "jwks_uri": f"{provider.url}/keys",
                         "authorization_endpoint": f"{provider.url}/auth", "token_endpoint": f"{provider.url}/token"})

    def do_POST(self):
        provider = self.server
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        asked, now = provider.visits[int(form["code"])], provider.now()
        claims = {"iss": provider.url, "aud": "quorate", "iat": now, "exp": now + 600, "groups": ["eng"], "email_verified": True}
        signed = provider.key.jws(claims | {name: asked[name] for name in ("sub", "email", "nonce")}, kid="one")
        self.answer({"id_token": ".".join(signed.values())})


class Provider(http.server.ThreadingHTTPServer):
    def __init__(self, certificate, key, now):
        super().__init__(("127.0.0.1", 0), Pages)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        self.socket = context.wrap_socket(self.socket, server_side=True)
        self.url, self.key, self.visits, self.now = f"https://127.0.0.1:{self.server_port}", Key("EdDSA"), [], now
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
