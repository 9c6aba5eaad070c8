"""An ACME client (RFC 8555) whose every step a test can take by itself, or take wrongly.

    client = Client(directory, "tls.pem").register()
    certificate = client.obtain(["web.corp.example"], host.http_01)

A *way* to prove control, like `host.http_01`, takes the identifier's value, the challenge and the proof. It is named after
its method.
"""

import base64
import hashlib
import hmac
import http.client
import ipaddress
import json
import ssl
import urllib.parse

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa, utils

from namespace import PATIENCE_S, wait_for

CURVES = {"ES256": (ec.SECP256R1, hashes.SHA256), "ES384": (ec.SECP384R1, hashes.SHA384), "ES512": (ec.SECP521R1, hashes.SHA512)}
ALGORITHMS = (*CURVES, "RS256", "EdDSA")
DER, PEM = serialization.Encoding.DER, serialization.Encoding.PEM


def b64(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def from_b64(text):
    return base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))


def compact(value):
    return json.dumps(value, sort_keys=True, separators=(",", ":")).encode()


def sha256(data):
    return hashlib.sha256(data).digest()


def big_endian(number, size=None):
    return number.to_bytes(size or (number.bit_length() + 7) // 8, "big")


def jws(header, payload, sign):
    """The payload is JSON, bytes, or None for a POST-as-GET."""
    parts = b64(compact(header)), b64(b"" if payload is None else payload if isinstance(payload, bytes) else compact(payload))
    return {"protected": parts[0], "payload": parts[1], "signature": b64(sign(".".join(parts).encode()))}


def is_address(name):
    return name[-1].isdigit()


def general_name(name):
    return x509.IPAddress(ipaddress.ip_address(name)) if is_address(name) else x509.DNSName(name)


def identifiers(names):
    return [{"type": "ip" if is_address(name) else "dns", "value": name} for name in names]


class Key:
    """An account's or a certificate's. It is new, unless `pem` has one of that algorithm."""

    def __init__(self, algorithm="ES256", bits=2048, pem=None):
        stored = pem and serialization.load_pem_private_key(pem, None)
        self.algorithm = algorithm
        if algorithm == "EdDSA":
            self.private = stored or ed25519.Ed25519PrivateKey.generate()
            raw = self.private.public_key().public_bytes(serialization.Encoding.Raw, serialization.PublicFormat.Raw)
            self.jwk = {"kty": "OKP", "crv": "Ed25519", "x": b64(raw)}
        elif algorithm == "RS256":
            self.private = stored or rsa.generate_private_key(65537, bits)
            numbers = self.private.public_key().public_numbers()
            self.jwk = {"kty": "RSA", "n": b64(big_endian(numbers.n)), "e": b64(big_endian(numbers.e))}
        else:
            self.private = stored or ec.generate_private_key(CURVES[algorithm][0]())
            self.size = (self.private.key_size + 7) // 8
            point = self.private.public_key().public_numbers()
            self.jwk = {"kty": "EC", "crv": f"P-{self.private.key_size}",
                        "x": b64(big_endian(point.x, self.size)), "y": b64(big_endian(point.y, self.size))}
        self.thumb = b64(sha256(compact(self.jwk)))

    def sign(self, data):
        if self.algorithm == "EdDSA":
            return self.private.sign(data)
        if self.algorithm == "RS256":
            return self.private.sign(data, padding.PKCS1v15(), hashes.SHA256())
        signature = self.private.sign(data, ec.ECDSA(CURVES[self.algorithm][1]()))
        return b"".join(big_endian(number, self.size) for number in utils.decode_dss_signature(signature))

    def jws(self, payload, **header):
        return jws({"alg": self.algorithm} | header, payload, self.sign)

    def pem(self):
        return self.private.private_bytes(PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())

    def csr(self, names, common_name=None, extensions=()):
        subject = [x509.NameAttribute(x509.NameOID.COMMON_NAME, common_name)] if common_name else []
        builder = x509.CertificateSigningRequestBuilder().subject_name(x509.Name(subject))
        for extension in (x509.SubjectAlternativeName(map(general_name, names)), *extensions):
            builder = builder.add_extension(extension, False)
        return builder.sign(self.private, None if self.algorithm == "EdDSA" else hashes.SHA256()).public_bytes(DER)


class Problem(AssertionError):
    """A problem document: of an answer, or without a status that of a challenge or an order."""

    def __init__(self, document, status=None, headers=None):
        super().__init__(f"{status or ''} {document}")
        self.kind = document["type"].removeprefix("urn:ietf:params:acme:error:")
        self.detail, self.status, self.headers = document.get("detail", ""), status, headers


class Answer:
    def __init__(self, response):
        self.status, self.headers, self.body = response.status, response.headers, response.read()

    def json(self):
        return json.loads(self.body)

    def checked(self):
        if self.status >= 400:
            assert self.headers.get_content_type() == "application/problem+json", f"{self.status} {self.body[:500]}"
            raise Problem(self.json(), self.status, self.headers)
        return self


class Certificate:
    def __init__(self, chain, key):
        self.chain, self.key = chain, key
        self.leaf = x509.load_pem_x509_certificate(chain)
        self.der = self.leaf.public_bytes(DER)

    def extension(self, kind):
        return self.leaf.extensions.get_extension_for_class(kind).value

    def is_for(self, key):
        form = DER, serialization.PublicFormat.SubjectPublicKeyInfo
        return self.leaf.public_key().public_bytes(*form) == key.private.public_key().public_bytes(*form)

    def names(self):
        return sorted(str(name.value) for name in self.extension(x509.SubjectAlternativeName))

    def validity(self):
        """In unix seconds. Only newer versions of the library have times with a zone."""
        times = [getattr(self.leaf, f"{end}_utc", None) or getattr(self.leaf, end) for end in ("not_valid_before", "not_valid_after")]
        return [ssl.cert_time_to_seconds(time.strftime("%b %d %H:%M:%S %Y GMT")) for time in times]

    def id(self):
        """RFC 9773."""
        serial = self.leaf.serial_number
        return f"{b64(self.extension(x509.AuthorityKeyIdentifier).key_identifier)}.{b64(big_endian(serial, serial.bit_length() // 8 + 1))}"


class Order:
    def __init__(self, answer):
        self.url, self.body = answer.headers["Location"], answer.json()
        self.names = [identifier["value"] for identifier in self.body["identifiers"]]


class Client:
    """Keeps one connection, from the address `source`. If that breaks, it calls `on_break` and asks once more."""

    def __init__(self, directory, roots, key=None, source=None):
        self.key, self.account, self.nonce, self.on_break = key or Key(), None, None, lambda: None
        place = urllib.parse.urlsplit(directory)
        self.base = f"{place.scheme}://{place.netloc}"
        options = {"timeout": PATIENCE_S, "source_address": source and (source, 0)}
        if place.scheme == "https":
            self.connection = http.client.HTTPSConnection(place.netloc, context=ssl.create_default_context(cafile=roots), **options)
        else:
            self.connection = http.client.HTTPConnection(place.netloc, **options)
        self.directory = self.send("GET", directory).checked().json()

    def __del__(self):
        self.connection.close()

    def send_once(self, method, url, body=None, headers=None):
        assert url.startswith(self.base + "/"), url
        usual = {"User-Agent": "quorate-tests"} | ({} if body is None else {"Content-Type": "application/jose+json"})
        self.connection.request(method, url.removeprefix(self.base), body, usual | (headers or {}))
        answer = Answer(self.connection.getresponse())
        self.nonce = answer.headers.get("Replay-Nonce", self.nonce)
        return answer

    def send(self, *request, **more):
        try:
            return self.send_once(*request, **more)
        except (ConnectionError, ssl.SSLEOFError, http.client.IncompleteRead):
            self.connection.close()
            self.on_break()
            return self.send_once(*request, **more)

    def signed(self, to, payload, **header):
        """The JWS for that address. A member of the header that is None is left out."""
        if not self.nonce:
            self.send("HEAD", self.directory["newNonce"]).checked()
        nonce, self.nonce = self.nonce, None
        header = {"url": to, "nonce": nonce} | ({"kid": self.account} if self.account else {"jwk": self.key.jwk}) | header
        return self.key.jws(payload, **{name: value for name, value in header.items() if value is not None})

    def post(self, to, payload=None, **header):
        """Raises a Problem. Like every client, it takes a new nonce when the server has forgotten the old one."""
        for _ in range(3):
            answer = self.send("POST", to, compact(self.signed(to, payload, **header)))
            if answer.status != 400 or b":badNonce" not in answer.body:
                break
        return answer.checked()

    def register(self, invitation=None, mac="HS256", **more):
        """An invitation is a key id and a MAC key in base64url."""
        url = self.directory["newAccount"]
        if invitation:
            more["externalAccountBinding"] = jws({"alg": mac, "kid": invitation[0], "url": url}, self.key.jwk,
                                                 lambda data: hmac.digest(from_b64(invitation[1]), data, f"sha{mac[2:]}"))
        self.account = self.post(url, {"termsOfServiceAgreed": True} | more, kid=None, jwk=self.key.jwk).headers["Location"]
        return self

    def roll_over(self, key):
        url = self.directory["keyChange"]
        self.post(url, key.jws({"account": self.account, "oldKey": self.key.jwk}, jwk=key.jwk, url=url))
        self.key = key

    def order(self, names, **more):
        return Order(self.post(self.directory["newOrder"], {"identifiers": identifiers(names)} | more))

    def settled(self, url, *unsettled):
        def look():
            found = self.post(url).json()
            return found["status"] not in unsettled and found
        return wait_for(f"{url} to be no longer {unsettled}", look)

    def prepare(self, authorization, way):
        """Puts the proof in its place, and returns the challenge."""
        found = self.post(authorization).json()
        [challenge] = [one for one in found["challenges"] if one["type"] == way.__name__.replace("_", "-")]
        way(found["identifier"]["value"], challenge, f"{challenge.get('token')}.{self.key.thumb}")
        return challenge

    def prove(self, order, way):
        """Raises the Problem of the first challenge that fails."""
        for authorization in order.body["authorizations"]:
            challenge = self.post(self.prepare(authorization, way)["url"], {}).json()
            if challenge["status"] != "valid":
                found = self.settled(authorization, "pending")
                if found["status"] != "valid":
                    raise Problem(next(one["error"] for one in found["challenges"] if "error" in one))

    def finalize(self, order, key=None, csr=None):
        key = key or Key()
        return self.fetch(order, key, self.post(order.body["finalize"], {"csr": b64(csr or key.csr(order.names))}).json())

    def fetch(self, order, key, known=None):
        found = known if known and known["status"] == "valid" else self.settled(order.url, "processing")
        if found["status"] != "valid":
            raise Problem(found.get("error", {"type": found["status"]}))
        return Certificate(self.post(found["certificate"]).body, key)

    def obtain(self, names, way, key=None, **more):
        order = self.order(names, **more)
        self.prove(order, way)
        return self.finalize(order, key)

    def revoke(self, certificate, **more):
        self.post(self.directory["revokeCert"], {"certificate": b64(certificate.der)} | more)
