"""What must be true of a company's quorum, by SECURITY.md and the guides. It knows nothing of how the programs work.

1. The revoked stay out. After a `revoke` that ended with 0 they get nothing by any road, and every later KRL and CRL has their
   certificates.
2. Nobody else is refused. An allowed request succeeds while enough members run, and no list has a certificate that nobody revoked.
3. Green means that it works. If `status` and `doctor` end with 0 in a home, its requests, revocations and renewals succeed.
4. `certs` and `audit` tell the truth. Each certificate is listed in its real state and can be traced, and no honest node is accused.
   They print the same with the index of the ledgers and without it.
5. No program crashes or hangs.
"""

import dataclasses
import enum

from acme_client import Key


class State(enum.IntEnum):
    """It only ever rises."""
    GOOD = 0
    UNSURE = 1  # a revocation was begun, and did not end with 0
    REVOKED = 2


@dataclasses.dataclass(eq=False)
class Revocable:
    name: str
    state: State = State.GOOD
    mistyped: set = dataclasses.field(default_factory=set, kw_only=True)  # others' subjects that a policy once gave to it

    def __str__(self):
        return self.name


@dataclasses.dataclass(eq=False)
class Account(Revocable):
    key: Key = dataclasses.field(default_factory=Key)
    is_listed: bool = False  # a policy gives or gave it to its owner. Until then nobody can tell whose it is


@dataclasses.dataclass(eq=False)
class Person(Revocable):
    """Everybody is in the provider's group, and has an ACME account."""
    laptop: Revocable = None  # the home and its key, once the person has joined
    is_admitted: bool = False
    joined_in_outage: bool = False  # a node was down
    has_listed_subject: bool = False
    has_logged_in: bool = False

    def __post_init__(self):
        self.subject, self.address = f"00u{self.name[::-1]}", f"{self.name}@corp.example"
        self.account = Account(f"account of {self.name}")

    def names(self):
        """All by which the docs let one name her."""
        names = [self.name, f"person:{self.name}", self.address] if self.laptop or self.has_logged_in else []
        names += [f"{self.laptop}.card"] if self.is_admitted else []
        names += [f"login:{self.subject}"] if self.has_logged_in or self.has_listed_subject else []
        return names + ([f"ACME:{self.account.key.thumb}"] if self.account.is_listed else [])


@dataclasses.dataclass(eq=False)
class Certificate(Revocable):
    """Its name is its file."""
    person: Person = None
    by: Revocable = None  # the laptop or account that asked; none for a login
    serial: str = ""
    ends: int = 0


class Model:
    def __init__(self):
        self.people = [Person(name) for name in ("bob", "carol", "dave", "erin", "frank")]
        self.certificates = []

    def valid_certificates(self, now):
        return [one for one in self.certificates if one.ends > now]

    def certificates_of(self, person):
        return [one for one in self.certificates if one.person is person and (one.by is not person.account or one.by.is_listed)]

    def revoke(self, what, state):
        reached = [what, *(one for one in self.certificates if one.by is what)]
        if isinstance(what, Person):
            reached += self.certificates_of(what) + ([what.account] if what.account.is_listed else [])
        for one in reached:
            one.state = max(one.state, state)

    @staticmethod
    def standing(person, by):
        """Of somebody who asks with this laptop or account."""
        return by.state if by is person.account else max(person.state, by.state if by else State.GOOD)
