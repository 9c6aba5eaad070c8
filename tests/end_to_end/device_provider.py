"""An identity provider with a device flow, at which erin@example.com of the group eng always agrees at the second poll.

    device_provider.py PORT CERTIFICATE KEY

Its tokens have the nonce, which RFC 8628 does not ask for. While the file `drop-nonce` exists they lack it.
"""

import base64
import http.server
import json
import os
import ssl
import sys
import time
import urllib.parse

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

ISSUER = f"https://127.0.0.1:{sys.argv[1]}"
KEY = Ed25519PrivateKey.generate()
NONCES = []
POLLED = set()


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def token(nonce):
    now = int(time.time())
    claims = {"iss": ISSUER, "sub": "erin", "aud": "quorate", "iat": now, "exp": now + 600, "groups": ["eng"],
              "email": "erin@example.com", "email_verified": True}
    if not os.path.exists("drop-nonce"):
        claims["nonce"] = nonce
    signed = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "EdDSA", "kid": "one"}, claims))
    return signed + "." + encoded(KEY.sign(signed.encode()))


class Pages(http.server.BaseHTTPRequestHandler):
    def answer(self, status, body):
        data = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self):
        if self.path == "/keys":
            public = encoded(KEY.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw))
            return self.answer(200, {"keys": [{"kty": "OKP", "crv": "Ed25519", "kid": "one", "x": public}]})
        self.answer(200, {"issuer": ISSUER, "jwks_uri": ISSUER + "/keys", "authorization_endpoint": ISSUER + "/auth",
                          "token_endpoint": ISSUER + "/token", "device_authorization_endpoint": ISSUER + "/device"})

    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        if self.path == "/device":
            NONCES.append(form["nonce"])
            return self.answer(200, {"device_code": str(len(NONCES) - 1), "user_code": "WDJB-MJHT", "interval": 1,
                                     "verification_uri": ISSUER + "/enter", "expires_in": 600})
        code = int(form["device_code"])
        if code not in POLLED:
            POLLED.add(code)
            return self.answer(400, {"error": "authorization_pending"})
        self.answer(200, {"id_token": token(NONCES[code])})


server = http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Pages)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(sys.argv[2], sys.argv[3])
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
