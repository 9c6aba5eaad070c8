"""A thief has the front end's keys and database, and all of the node charlie. Takes the folder of the programs.

His charlie resolves every name to his own machine. He needs one more partial signature, and asks alpha for it. Each test also
shows that alpha gives one where all is in order, so that no refusal is owed to a mistake in the test's bytes.
"""

import contextlib
import sqlite3
import time

import namespace
from acme_client import Key, b64, compact, from_b64
from acme_site import URL, Case, main, refusal
from node_wire import SIGNED, NodeWire, Refused, StampedOrder, Terms, blob, compact_jws, short_name

HIS, OTHERS = "thief.corp.example", "victim.corp.example"
MALFORMED, SIGNATURE_INVALID, ORDER_INVALID, CONTROL_UNPROVEN, NOT_ALLOWED, PROOF_ABSENT = 201, 202, 217, 218, 300, 314


class StolenFrontEnd(Case):
    @classmethod
    def set_up_site(cls):
        cls.q.make(3)
        cls.site.prepare()
        cls.his_host = cls.site.add_host("127.0.1.66")
        cls.zone[HIS, "A"] = cls.q.resolvers["charlie"].lies["*.corp.example", "A"] = [cls.his_host.address]
        cls.site.start()

    def setUp(self):
        self.wire = self.enterContext(NodeWire(self.q, self.q.folder / "front/client"))
        self.account, self.key = Key(), Key()

    def witnesses(self, order, host, nodes):
        order.show_proof(host)
        return [self.wire.witness(node, self.wire.look(node, order)) for node in nodes]

    def asks_alpha(self, order, names, witnesses):
        """For a certificate for the thief's key, in an order of his own account."""
        return self.wire.sign("alpha", order.terms.statement(self.key), order, order.finalize(self.key.csr(names)), witnesses)

    def refusal_code(self, action, *arguments):
        with self.assertRaises(Refused) as refused:
            action(*arguments)
        return refused.exception.code

    @contextlib.contextmanager
    def database(self):
        self.q.kill("front")
        with contextlib.closing(sqlite3.connect(self.q.folder / "front/acme.db")) as database, database:
            yield database
        self.site.start_front_end()

    def test_he_gets_no_name_that_he_does_not_control(self):
        own, order = self.wire.open(self.account, [HIS]), self.wire.open(self.account, [OTHERS])
        for_his_name = self.witnesses(own, self.his_host, ["alpha", "charlie"])
        [charlie] = self.witnesses(order, self.his_host, ["charlie"])
        self.assertEqual(self.refusal_code(self.wire.look, "alpha", order), PROOF_ABSENT)
        forged = self.wire.witness("alpha", charlie[32:])
        for what, witnesses, code in (("his node alone", [charlie], CONTROL_UNPROVEN),
                                      ("his node twice", [charlie, charlie], MALFORMED),
                                      ("his node's word as alpha's", [charlie, forged], SIGNATURE_INVALID),
                                      ("alpha's word on another order", [charlie, for_his_name[0]], SIGNATURE_INVALID)):
            self.assertEqual(self.asks_alpha(order, [OTHERS], witnesses), code, what)

        for names in ([OTHERS], [HIS, OTHERS]):
            self.assertEqual(self.asks_alpha(own, names, for_his_name), ORDER_INVALID)
        widened = own.terms.statement(self.key, order.terms.names)
        self.assertEqual(self.wire.sign("alpha", widened, own, own.finalize(self.key.csr([HIS])), for_his_name), ORDER_INVALID)
        restamped = StampedOrder(Terms(self.wire.root_id, self.account, [OTHERS]), own.stamps)
        self.assertEqual(self.refusal_code(self.wire.look, "alpha", restamped), ORDER_INVALID)
        self.assertEqual(self.asks_alpha(own, [HIS], for_his_name), SIGNED)

    def test_a_sighting_of_one_name_does_not_stand_for_the_next(self):
        order = self.wire.open(self.account, [HIS, OTHERS])
        for place in (0, 1):
            order.show_proof(self.his_host, place)
        first = self.wire.look("alpha", order)
        charlie = self.wire.witness("charlie", *(self.wire.look("charlie", order, place) for place in (0, 1)))
        self.assertEqual(self.asks_alpha(order, [HIS, OTHERS], [self.wire.witness("alpha", first, first), charlie]), SIGNATURE_INVALID)
        order.show_proof(self.host, 1)  # the owner lets him
        alpha = self.wire.witness("alpha", first, self.wire.look("alpha", order, 1))
        self.assertEqual(self.asks_alpha(order, [HIS, OTHERS], [alpha, charlie]), SIGNED)

    def test_a_node_signs_only_what_it_saw_itself(self):
        order = self.wire.open(self.account, [HIS])
        alpha, *others = self.witnesses(order, self.his_host, self.q.names())
        self.assertEqual(self.asks_alpha(order, [HIS], others), CONTROL_UNPROVEN)
        self.assertEqual(self.asks_alpha(order, [HIS], [alpha, *others]), SIGNED)

    def test_he_puts_no_other_key_into_an_order_that_passes_through_him(self):
        owner, owners_key, csr = Key(), Key(), self.key.csr([OTHERS])
        order, earlier = self.wire.open(owner, [OTHERS]), self.wire.open(owner, [OTHERS])
        witnesses = self.witnesses(order, self.host, ["alpha", "bravo"])
        owners, his = order.finalize(owners_key.csr([OTHERS])), order.finalize(csr, self.account)
        for what, jws, jwk, code in (("the owner's request beside his statement", owners, None, ORDER_INVALID),
                                     ("his CSR under the owner's signature", owners | {"payload": his["payload"]}, None, SIGNATURE_INVALID),
                                     ("his signature", his, None, SIGNATURE_INVALID),
                                     ("his signature and account key", his, self.account.jwk, ORDER_INVALID),
                                     ("a key that the owner asked for in another order", earlier.finalize(csr), None, ORDER_INVALID)):
            self.assertEqual(self.wire.sign("alpha", order.terms.statement(self.key), order, jws, witnesses, jwk), code, what)
        self.assertEqual(self.wire.sign("alpha", order.terms.statement(owners_key), order, owners, witnesses), SIGNED)

    def test_an_order_that_he_makes_his_own_in_the_database_gives_him_nothing(self):
        owner, thief = self.site.client(), self.site.client()
        order = owner.order([OTHERS])
        owner.prove(order, self.host.http_01)
        with self.database() as database:
            moved = database.execute("UPDATE orders SET account = ? WHERE account = ?", [from_b64(c.key.thumb) for c in (thief, owner)])
            self.assertEqual(moved.rowcount, 1)
        approved = self.q.approvals()
        self.assertEqual(thief.post(order.url).json()["status"], "ready")
        refusal(thief.finalize, order)
        self.assertEqual(self.q.approvals(), approved)

    def test_the_front_ends_own_key_gets_only_its_own_name(self):
        ask = "quorate x509-cert --home front/client --root tls -V +1d"
        for options in ("", "--profile acme", "--profile acme-front"):
            self.q.run(f"rm -f stolen.*; {ask} --name {OTHERS} -o stolen.pem {options}", exit=1)
        self.q.run(f"{ask} --name acme.corp.example -o own.pem --profile acme-front")

    def test_a_client_without_the_role_has_no_node_look(self):
        order = self.wire.open(self.account, [HIS])
        with NodeWire(self.q, self.q.home) as other:
            self.assertEqual(self.refusal_code(other.open, self.account, [HIS]), NOT_ALLOWED)
            self.assertEqual(self.refusal_code(other.look, "alpha", order), NOT_ALLOWED)

    def test_he_revokes_no_certificate_of_another(self):
        owner, thief = self.site.client(), self.site.client()
        others, own = owner.obtain([OTHERS], self.host.http_01), thief.obtain([HIS], self.his_host.http_01)

        def request(signer, jwk, profile, certificate=others.der, **changed):
            jws = signer.jws({"certificate": b64(certificate)}, url=f"{URL}/revoke", nonce="any", kid="any") | changed
            return b"\1" + blob(compact(jwk)) + blob(compact_jws(jws)) + short_name(profile)
        root = self.q.folder / "tls.der"
        self.q.run(f"openssl x509 -in tls.pem -outform DER -out {root}")
        requests = [request(thief.key, thief.key.jwk, "acme"), request(own.key, own.key.jwk, ""),
                    request(thief.key, owner.key.jwk, "acme"), request(thief.key, others.key.jwk, ""),
                    request(owner.key, owner.key.jwk, "acme", own.der, payload=b64(compact({"certificate": b64(others.der)}))),
                    request(thief.key, thief.key.jwk, "acme", root.read_bytes()), b"\1 no request at all",
                    request(thief.key, thief.key.jwk, "acme", own.der)]
        now, end = int(time.time()), own.validity()[1]
        with self.database() as database:
            for number, one in enumerate(requests):
                database.execute("INSERT INTO revocations (root, serial, asked, valid_before, waits, due, request)"
                                 " VALUES (?, ?, ?, ?, 1, ?, ?)", (self.wire.root_id, bytes([64 + number] * 16), now, end, end, one))
        self.assertEqual(len(thief.send("GET", f"{URL}/revocations/tls").json()), len(requests))
        self.assertIn(f"{len(requests) - 1} invalid revocation requests", self.site.renew_lists())
        self.assertEqual([self.site.is_revoked(one.chain) for one in (others, own)], [False, True])

        self.q.write("others.pem", others.chain)
        self.assertNotEqual(self.q.run("quorate revoke others.pem --home front/client --no-ledgers", None).returncode, 0)
        self.assertEqual(len(self.q.json("revoke --list")["entries"]), 1)


if __name__ == "__main__":
    namespace.enter()
    main()
