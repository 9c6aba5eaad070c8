"""What clients, networks and operators in the field do otherwise than the RFC's examples. Takes the folder of the programs."""

import base64
import json
import time

from cryptography import x509

import namespace
from acme_client import Certificate, Client, Key, b64, compact
from acme_site import ANY, NAMES, OWNER, URL, Case, main
from orders_test import DAY_S, from_now, seconds
from web_host import Pages, Server, answer


def with_version(key, names, version):
    """`key` is RSA, so the new signature has the length of the old."""
    der = key.csr(names)
    csr = x509.load_der_x509_csr(der)
    signed = csr.tbs_certrequest_bytes.replace(b"\2\1\0", bytes([2, 1, version]), 1)
    return der.replace(csr.tbs_certrequest_bytes, signed).replace(csr.signature, key.sign(signed))


class Field(Case):
    @classmethod
    def set_up_site(cls):
        cls.q.make(3)
        cls.site.prepare()
        cls.change_settings()
        cls.site.start()

    @classmethod
    def change_settings(cls):
        pass

    def setUp(self):
        self.client = self.site.client()

    def gets(self, name="web.corp.example", way=None, **more):
        return self.client.obtain([name], way or self.host.http_01, **more)

    def ready(self, *names, **more):
        order = self.client.order(names or ["web.corp.example"], **more)
        self.client.prove(order, self.host.http_01)
        return order

    def revokes(self, certificate, **more):
        self.client.revoke(certificate, **more)
        self.site.renew_lists()
        self.assertTrue(self.site.is_revoked(certificate.chain))


class Forms(Field):
    def test_a_csr_may_have_another_version_if_its_signature_holds(self):
        order, key = self.ready(), Key("RS256")
        self.refused("badCSR", self.client.finalize, order, csr=key.csr(order.names).replace(b"\2\1\0", b"\2\1\2", 1))
        self.assertTrue(self.client.finalize(order, csr=with_version(key, order.names, 2)).is_for(key))

    def test_resource_may_have_its_fixed_value(self):
        order, key = self.ready(), Key()
        payload = {"csr": b64(key.csr(order.names))}
        for wrong in ({"resource": "revoke-cert"}, {"resource": 1}, {"other": "new-cert"}):
            self.refused("badCSR", self.client.post, order.body["finalize"], payload | wrong)
        self.client.post(order.body["finalize"], payload | {"resource": "new-cert"})
        certificate = self.client.fetch(order, key)
        self.refused("malformed", self.client.revoke, certificate, resource="new-cert")
        self.revokes(certificate, resource="revoke-cert")

    def test_base64_may_have_padding_and_the_other_alphabet(self):
        order, key = self.ready(), Key()
        signed = self.client.signed(order.body["finalize"], {"csr": base64.encodebytes(key.csr(order.names)).decode()})
        signed = {part: text + "=" * (-len(text) % 4) for part, text in signed.items()}
        signed["signature"] = base64.b64encode(self.client.key.sign("{protected}.{payload}".format(**signed).encode())).decode()
        self.client.send("POST", order.body["finalize"], compact(signed)).checked()
        self.assertTrue(self.client.fetch(order, key).is_for(key))

    def test_a_proof_may_have_what_editors_put_around_it(self):
        self.gets(way=self.host.answering(lambda _, proof: answer(b"\xef\xbb\xbf\r\n" + proof)))

    def test_a_start_of_about_now_is_given(self):
        order = self.ready(notBefore=from_now(0), notAfter=from_now(7 * DAY_S))
        self.assertEqual(self.client.finalize(order).validity(), [seconds(order.body[end]) for end in ("notBefore", "notAfter")])
        for start in (from_now(3600), from_now(-3600), "now"):
            self.refused("malformed", self.ready, notBefore=start)

    def test_answers_repeat_what_was_sent(self):
        order = self.client.order(["WIN-Srv05.corp.example", "*.Lab.corp.example"], replaces="AA.AQ")
        self.assertEqual({self.client.post(url).json()["identifier"]["value"] for url in order.body["authorizations"]},
                         {"WIN-Srv05.corp.example", "Lab.corp.example"})
        self.assertEqual((list(order.body)[-1], order.body["replaces"]), ("authorizations", "AA.AQ"))

    def test_head_has_the_length_of_get(self):
        length = self.client.send("HEAD", f"{URL}/directory").headers["Content-Length"]
        self.assertEqual(int(length), len(self.client.send("GET", f"{URL}/directory").body))

    def test_no_invitation_looks_like_an_option(self):
        for _ in range(20):
            self.assertRegex(json.loads(self.q.run("quorate-acme invite front web --json").stdout)["mac_key"], "^[A-Za-f]")

    def test_a_slow_resolver_is_waited_for(self):
        for resolver in self.q.resolvers.values():
            resolver.delays_s["_acme-challenge.slow.corp.example"] = 1.6
        self.gets("slow.corp.example", self.host.dns_01)

    def test_an_account_revokes_after_changes_of_key(self):
        first, certificate = self.client.key, self.gets()
        other = self.site.client()
        for client in (self.client, self.client, other):
            client.roll_over(Key())
        for stranger in (other, self.site.stranger(first)):
            self.refused("unauthorized", stranger.revoke, certificate)
        self.revokes(certificate)

    def test_other_revocations_do_not_delay_a_subscribers(self):
        (self.q.home / "subscribers-list-time").unlink(missing_ok=True)
        self.q.run("quorate revoke person:nobody")
        for is_due in (True, False):
            self.client.revoke(certificate := self.gets())
            self.q.run(f"quorate revoke --renew --acme {URL} --to trust")
            self.assertEqual(self.site.is_revoked(certificate.chain), is_due)

    def test_an_account_outlasts_a_change_of_url(self):
        new, former = "https://acme.corp.example:9443", self.client
        self.addCleanup(self.site.start_front_end)
        self.addCleanup(self.site.edit_settings, lambda text: text.replace(":9443", ":8443"))
        self.site.edit_settings(lambda text: text.replace(":8443", ":9443"))
        self.site.start_front_end()
        self.client = Client(f"{new}/directory", self.site.roots, former.key)
        self.client.account = former.account
        self.gets()
        own = former.account.replace(URL, new)
        self.client.post(own, url=former.account)  # as through a proxy at the old address
        self.refused("unauthorized", self.client.post, own, url=own.replace("acme.corp", "other.corp"))


class Settings(Field):
    @classmethod
    def change_settings(cls):
        cls.q.edit("node.toml", lambda text: text + "redirect_ports = [8080]\n")
        cls.q.add_policy(f'[[profile]]\nname = "wide"\nroot = "tls"\nstatement = "x509"\nacme = {{ {ANY} }}\n'
                         f'x509 = {{ {NAMES}, underscores = true, common_names = ["*.corp.example"] }}')
        both = ["server", "client"]
        for name, source, usages in (("named", "acme", ["server"]), ("forbidden", "acme", both), ("both", "wide", both)):
            cls.site.offer(name, [("tls", source)], usages=usages)
            cls.site.edit_settings(lambda text: text + "common_name = true\n")

    def test_a_profile_gives_a_common_name_and_nodes_decide_on_a_clients(self):
        self.assertEqual(self.gets().leaf.subject.rfc4514_string(), "")
        self.refused("rejectedIdentifier", self.gets, profile="forbidden")
        for profile, of_csr in (("named", None), ("both", "b.corp.example")):
            order = self.ready("b.corp.example", "a.corp.example", profile=profile)
            certificate = self.client.finalize(order, csr=Key().csr(order.names, of_csr))
            self.assertEqual(certificate.leaf.subject.rfc4514_string(), f"CN={of_csr or 'a.corp.example'}")
            self.revokes(certificate)

    def test_underscores_take_the_profiles_consent(self):
        self.assertIn("underscores = true", self.refused("rejectedIdentifier", self.gets, "my_app.corp.example").detail)
        certificate = self.gets("my_app.corp.example", profile="both")
        self.site.verify(certificate.chain, "my_app.corp.example")
        self.assertIn("http-01", self.q.run("quorate audit pull && quorate audit verify && quorate audit trace leaf.pem").stdout)
        self.revokes(certificate)

    def test_a_redirect_may_lead_to_the_operators_ports(self):
        def way(port):
            other = self.site.add_host(f"127.0.1.{port % 100}")
            self.enterContext(Server((OWNER, port), Pages, other))

            def page(path, proof):
                other.pages[path] = answer(proof)
                return answer(b"", 302, Location=f"http://web.corp.example:{port}{path}")
            return self.host.answering(page)
        self.gets(way=way(8080))
        self.assertIn("redirect_ports", self.refused("connection", self.gets, way=way(8081)).detail)


class Chain(Field):
    def put_under_parent(self, days):
        self.q.run(f"openssl x509 -req -in tls.csr -copy_extensions copy -CA parent.pem -CAkey parent.key -days {days} -out tls.crt"
                   " && quorate root chain tls tls.crt parent.pem")
        self.site.start_front_end()

    def end_of(self, file):
        return Certificate((self.q.folder / file).read_bytes(), None).validity()[1]

    @classmethod
    def change_settings(cls):
        cls.q.add_policy(f'[[profile]]\nname = "direct"\nroot = "tls"\nstatement = "x509"\nx509 = {{ {NAMES} }}\n'
                         'requester = { groups = ["requesters"] }')

    def test_no_road_gives_a_certificate_that_ends_after_its_chain(self):
        q, ask = self.q, "quorate x509-cert --root tls --name web.corp.example -V +90d"
        q.run("openssl req -x509 -newkey ed25519 -nodes -subj /CN=parent -days 200 -keyout parent.key -out parent.pem"
              f" && quorate root csr tls -o tls.csr && {ask} --save early.request && {ask} -o renewed.pem")
        early = self.ready()
        self.put_under_parent(20)
        order = self.ready()
        q.write("acme.pem", self.client.finalize(order).chain)
        q.run(f"{ask} -o direct.pem && {ask} --save saved.request && quorate request sign saved.request"
              " && quorate x509-cert --renew-in renewed.pem --before 91d")
        ends = {file: self.end_of(f"{file}.pem") for file in ("acme", "direct", "saved", "renewed")}
        self.assertEqual(ends, dict.fromkeys(ends, self.end_of("tls.crt")))
        self.assertEqual(seconds(order.body["notAfter"]), ends["acme"])
        self.assertIn("is shortened", q.log("front"))
        self.refused("unauthorized", self.client.finalize, early)
        self.assertIn("after its chain", q.run("quorate request sign early.request", 2).stderr)

        self.put_under_parent(100)
        for file in ("direct.pem", "renewed.pem"):
            q.run(f"quorate x509-cert --renew-in {file} --before 91d")
            self.assertEqual(round((self.end_of(file) - time.time()) / DAY_S), 90)
        self.assertEqual(list(q.folder.glob("*.lifetime")), [])


if __name__ == "__main__":
    namespace.enter()
    main()
