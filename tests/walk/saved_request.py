"""Rewrites the evidence in a file of `--save`, in ways that nodes accept and the client never writes."""

import base64
import struct


def blob(data):
    return struct.pack(">I", len(data)) + data


def take_blob(data):
    end = 4 + struct.unpack_from(">I", data)[0]
    return data[4:end], data[end:]


def put_certificate_for_key(file, certificate):
    """An SSHSIG does not cover its key field, which may hold any CA's certificate for the key."""
    lines = file.read_text().splitlines()
    first, last = (number for number, line in enumerate(lines) if line.startswith("-----"))
    request = base64.b64decode("".join(lines[first + 1:last]))
    statement, evidence = take_blob(request[1:])
    signature = take_blob(evidence[3:])[0]
    signature = signature[:10] + blob(base64.b64decode(certificate.read_text().split()[1])) + take_blob(signature[10:])[1]
    changed = request[:1] + blob(statement) + evidence[:3] + blob(signature)
    file.write_text(f"{lines[first]}\n{base64.encodebytes(changed).decode()}{lines[last]}\n")
