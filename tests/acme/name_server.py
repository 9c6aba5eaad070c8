"""Resolvers that answer from a table, over UDP. All share one zone, and each can be told something else."""

import ipaddress
import pathlib
import socketserver
import struct
import threading

TYPES = {1: "A", 5: "CNAME", 16: "TXT", 28: "AAAA", 257: "CAA"}
FAILS = "SERVFAIL"  # in the place of a list of records


class Zone:
    """`zone["web.corp.example", "A"] = ["127.0.1.1"]`; a CAA record is `(flags, tag, value)`. A name may begin with `*.`.

    Other programs add TXT records as the lines of the file `folder/NAME`.
    """

    def __init__(self, folder=None):
        self.records = {}
        self.folder = folder and pathlib.Path(folder)

    def __setitem__(self, question, records):
        self.records[question] = records

    def find(self, name, kind):
        if kind == "TXT" and self.folder and "/" not in name and (self.folder / name).is_file():
            return (self.folder / name).read_text().splitlines()
        labels = name.split(".")
        owners = [name, *(".".join(["*", *labels[i:]]) for i in range(1, len(labels)))]
        return next((self.records[owner, kind] for owner in owners if (owner, kind) in self.records), [])


def wire_name(name):
    return b"".join(bytes([len(label)]) + label.encode() for label in name.split(".") if label) + b"\0"


def record(name, number, data):
    return wire_name(name) + struct.pack("!HHIH", number, 1, 0, len(data)) + data


def record_data(kind, value):
    if kind == "CNAME":
        return wire_name(value)
    if kind == "TXT":
        return b"".join(bytes([len(part)]) + part.encode() for part in ([value] if isinstance(value, str) else value))
    if kind == "CAA":
        return bytes([value[0], len(value[1])]) + (value[1] + value[2]).encode()
    return ipaddress.ip_address(value).packed


class Resolver(socketserver.UDPServer):
    """`lies` is a zone that it prefers, and `asked` has each name and type that it was asked for."""

    def __init__(self, address, zone, port=53):
        super().__init__((address, port), None)
        self.address, self.zone, self.lies, self.asked = address, zone, Zone(), []
        self.delays_s = {}  # by name
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def find(self, name, kind):
        return self.lies.find(name, kind) or self.zone.find(name, kind)

    def finish_request(self, request, client_address):
        query, at, labels = request[0], 12, []
        while query[at]:
            labels.append(query[at + 1:at + 1 + query[at]].decode().lower())
            at += 1 + query[at]
        name, number = ".".join(labels), int.from_bytes(query[at + 1:at + 3], "big")
        kind, answers = TYPES.get(number), []
        self.asked.append((name, kind))
        while kind != "CNAME" and len(answers) < 8 and (target := self.find(name, "CNAME")):
            answers.append(record(name, 5, wire_name(target[0])))
            name = target[0]
        found = self.find(name, kind)
        answers += [] if found == FAILS else [record(name, number, record_data(kind, value)) for value in found]
        # Without a start of authority libunbound takes an empty answer for a broken server's.
        start = [] if found else [record(name.split(".")[-1], 6, wire_name("ns.invalid") * 2 + struct.pack("!5I", 1, 60, 60, 60, 0))]
        header = query[:2] + struct.pack("!5H", 0x8180 | (2 if found == FAILS else 0), 1, len(answers), len(start), 0)
        reply = header + query[12:at + 5] + b"".join(answers + start), client_address
        if name in self.delays_s:
            threading.Timer(self.delays_s[name], request[1].sendto, reply).start()
        else:
            request[1].sendto(*reply)
