"""A front end in the test's own hands, which says to the nodes what `quorate-acme` never would.

It is written from docs/protocol/README.md and acme.md, and shares no code with the product. It knows Ed25519 roots
in their first epoch, hosts, http-01, and certificates for P-256 keys without a common name.
"""

import os
import pathlib
import socket
import ssl
import struct
import time
import tomllib

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ed25519

from acme_client import PEM, b64, compact, from_b64, sha256
from namespace import PATIENCE_S

SIGNED, HTTP_01 = 0, 1


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def message(*fields):
    """Protobuf. A field is a number with an integer or bytes."""
    return b"".join(varint(number << 3) + varint(value) if isinstance(value, int) else varint(number << 3 | 2) + varint(len(value)) + value
                    for number, value in fields if value)


def fields_of(data):
    """The first field of each number."""
    def read_varint():
        byte = next(rest)
        return byte if byte < 128 else byte & 127 | read_varint() << 7
    rest, found = iter(data), {}
    for tag in rest:
        tag = tag if tag < 128 else tag & 127 | read_varint() << 7
        value = read_varint()
        found.setdefault(tag >> 3, bytes(next(rest) for _ in range(value)) if tag & 7 else value)
    return found


def blob(data):
    return struct.pack("!I", len(data)) + data


def short_name(name):
    return bytes([len(name)]) + name.encode()


def listed(items):
    return struct.pack("!H", len(items)) + b"".join(items)


def labelled_hash(label, data):
    return sha256(b"\0quorate/v1/" + label + b"\0" + data)


def compact_jws(parts):
    return "{protected}.{payload}.{signature}".format(**parts).encode()


class Refused(Exception):
    def __init__(self, code, reason):
        super().__init__(f"{code}: {reason}")
        self.code = code


class Terms:
    def __init__(self, root_id, account, names):
        self.account, self.opened = account, int(time.time())
        self.head = root_id + short_name("tls") + short_name("acme")
        self.names = listed([b"\2" + blob(name.encode()) for name in sorted(names)])
        self.valid_before = self.opened + 86400
        self.bytes = (b"\1" + self.head + from_b64(account.thumb) + os.urandom(16)
                      + struct.pack("!QQB", self.opened, self.valid_before, 1) + self.names)

    def statement(self, key, names=None):
        """The one that follows from these terms and a CSR of that key; or one with the names of other terms."""
        point = key.private.public_key().public_bytes(serialization.Encoding.X962, serialization.PublicFormat.UncompressedPoint)
        holder = blob(blob(b"ecdsa-sha2-nistp256") + blob(b"nistp256") + blob(point)) + listed([]) + b"\0\0"
        return (b"\1\x08" + self.head + from_b64(self.account.thumb)[:16] + struct.pack("!QQ", self.opened, self.opened + 8 * 3600)
                + holder + (names or self.names) + struct.pack("!QQB", self.opened - 60, self.valid_before, 1))


class StampedOrder:
    """`stamps` has a stamp for each identity key."""

    def __init__(self, terms, stamps):
        self.terms, self.stamps = terms, stamps
        self.bytes = blob(terms.bytes) + listed([identity + stamps[identity] for identity in sorted(stamps)])
        self.id = labelled_hash(b"acme-order", self.bytes)

    def show_proof(self, host, place=0):
        token = b64(labelled_hash(b"acme-token", self.id + bytes([place])))
        host.http_01(None, {"token": token}, f"{token}.{self.terms.account.thumb}")

    def finalize(self, csr, signer=None):
        """The JWS of a client."""
        return (signer or self.terms.account).jws({"csr": b64(csr)}, url=f"https://acme.corp.example/finalize/{b64(self.id)}",
                                                  nonce="any", kid="any")


def connect(folder, address):
    """With the key and certificate that the folder has."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.set_alpn_protocols(["quorate/3"])
    context.load_cert_chain(folder / "channel.pem", folder / "channel.key")
    with context.wrap_socket(socket.create_connection(address.split(":"), PATIENCE_S)) as connection:
        return connection.makefile("rwb")  # which keeps the socket open


def ask(channel, number, *fields):
    """Returns the fields of the answer's body, or raises Refused."""
    channel.write(blob(message((1, int.from_bytes(os.urandom(4), "big") + 1), (number, message(*fields)))))
    channel.flush()
    answer = fields_of(channel.read(int.from_bytes(channel.read(4), "big")))
    assert answer.pop(1, None), f"the node could not read the ask: {answer}"
    [(kind, body)] = answer.items()
    if kind == 6:
        raise Refused(fields_of(body)[1], fields_of(body).get(2))
    return fields_of(body)


class NodeWire:
    """Connects to each node of a home's roster with that home's identity key."""

    def __init__(self, q, home):
        home = pathlib.Path(home)
        self.root_id = bytes.fromhex(q.json("root show tls")["root_id"])
        nodes = tomllib.loads((home / "roster.toml").read_text())["node"]
        self.identities = {node["name"]: bytes.fromhex(node["identity"]) for node in nodes}
        key = ed25519.Ed25519PrivateKey.from_private_bytes(bytes.fromhex((home / "identity.key").read_text()))
        q.write("channel.key", key.private_bytes(PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))
        q.run("openssl req -x509 -key channel.key -subj /CN=client -out channel.pem")
        self.channels = {}
        for node in nodes:
            self.channels[node["name"]] = connect(q.folder, node["address"])
            self.ask(node["name"], 2, (1, b"acme"))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for channel in self.channels.values():
            channel.close()

    def ask(self, node, number, *fields):
        return ask(self.channels[node], number, *fields)

    def open(self, account, names):
        terms = Terms(self.root_id, account, names)
        return StampedOrder(terms, {identity: self.ask(node, 11, (1, terms.bytes))[1] for node, identity in self.identities.items()})

    def look(self, node, order, place=0):
        """The sighting."""
        signed = self.ask(node, 12, (1, order.bytes), (2, place), (3, HTTP_01))
        return signed[1][33:] + signed[2]

    def witness(self, node, *sightings):
        return self.identities[node] + b"".join(sightings)

    def sign(self, node, statement, order, jws, witnesses, jwk=None):
        """SIGNED if the node gives its partial signature, else the code of its refusal."""
        evidence = blob(order.bytes) + blob(compact(jwk or order.terms.account.jwk)) + blob(compact_jws(jws)) + listed(sorted(witnesses))
        request = b"\1" + blob(statement) + listed([b"\5" + blob(evidence)])
        signers = node, next(other for other in reversed(self.identities) if other != node)
        pairs = [self.ask(signer, 3, (1, self.root_id), (2, 1), (3, 1))[4] for signer in signers]
        try:
            self.ask(node, 4, (1, request), (2, self.root_id), (3, 1), *((4, pair) for pair in sorted(pairs)))
        except Refused as refused:
            return refused.code
        return SIGNED
