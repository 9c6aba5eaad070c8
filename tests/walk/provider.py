"""An identity provider. It believes whatever the browser adds to the link: `&sub=...&email=...`. Its Habits imitate a product.

The link may also have `typ` and `jku` for the token's header, and `azp` and a comma-separated `aud` for its claims."""

import base64
import dataclasses
import http.server
import json
import ssl
import threading
import typing
import urllib.parse

from acme_client import Key, b64, sha256


@dataclasses.dataclass
class Habits:
    # Of the ID token, from the person's address and the scopes that were asked for.
    claims: typing.Callable = lambda email, scopes: {"email": email, "email_verified": True, "groups": ["eng"]}
    path: str = ""  # of its issuer
    secret: str = ""
    device_error: str = ""  # with one, it names a device endpoint, and refuses this client there
    refuses_at_poll: bool = False
    backdating_s: int = 0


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

    def refuse(self, error, description):
        self.answer({"error": error, "error_description": description}, 400)

    def do_GET(self):
        provider, (path, _, query) = self.server, self.path.partition("?")
        if path == "/keys":
            self.answer({"keys": [provider.key.jwk | {"kid": "one"}]})
        elif path == "/auth":
            asked = dict(urllib.parse.parse_qsl(query))
            provider.visits.append(asked)
            said = {"error": "access_denied", "error_description": asked["deny"]} if "deny" in asked else {"code": len(provider.visits) - 1}
            self.answer({}, 302, Location=f"{asked['redirect_uri']}?{urllib.parse.urlencode(said)}&state={asked['state']}")
        elif path == provider.habits.path.rstrip("/") + "/.well-known/openid-configuration":
            device = {"device_authorization_endpoint": f"{provider.origin}/device"} if provider.habits.device_error else {}
            self.answer({"issuer": provider.url, "jwks_uri": f"{provider.origin}/keys",
                         "authorization_endpoint": f"{provider.origin}/auth", "token_endpoint": f"{provider.origin}/token"} | device)
        else:
            self.answer({}, 404)

    def do_POST(self):
        provider, habits = self.server, self.server.habits
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        basic = base64.b64decode(self.headers.get("Authorization", "").removeprefix("Basic ")).decode()
        if self.path == "/device" and habits.refuses_at_poll:
            return self.answer({"device_code": "1", "user_code": "ABCD", "verification_uri": provider.origin, "interval": 1})
        if "code" not in form:
            return self.refuse(habits.device_error, "no devices for this client")
        if basic and "client_id" in form:
            return self.refuse("invalid_request", "Cannot supply multiple client credentials")
        if (basic or f"{form['client_id']}:") != f"quorate:{habits.secret}":
            return self.refuse("invalid_request", "client_secret is missing")
        asked, now = provider.visits[int(form["code"])], provider.now()
        if b64(sha256(form["code_verifier"].encode())) != asked["code_challenge"]:
            return self.refuse("invalid_grant", "PKCE")
        claims = {"iss": provider.url, "aud": "quorate", "exp": now + 600, "sub": asked["sub"], "nonce": asked["nonce"]}
        claims |= dict.fromkeys(("iat", "nbf") if habits.backdating_s else ("iat",), now - habits.backdating_s)
        claims |= {name: asked[name].split(",") if "," in asked[name] else asked[name] for name in ("aud", "azp") if name in asked}
        header = {name: asked[name] for name in ("typ", "jku") if name in asked}
        signed = provider.key.jws(claims | habits.claims(asked["email"], asked["scope"].split()), kid="one", **header)
        self.answer({"id_token": ".".join(signed.values()), "access_token": "opaque", "token_type": "Bearer"},
                    **{"Content-Type": "application/json"})


class Provider(http.server.ThreadingHTTPServer):
    def __init__(self, certificate, key, now, habits=None):
        super().__init__(("127.0.0.1", 0), Pages)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        self.socket = context.wrap_socket(self.socket, server_side=True)
        self.habits, self.origin = habits or Habits(), f"https://127.0.0.1:{self.server_port}"
        self.url, self.key, self.visits, self.now = self.origin + self.habits.path, Key("RS256" if habits else "EdDSA"), [], now
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
