"""Orders by our own client, at three nodes and a front end that are real processes. Takes the folder of the programs."""

import concurrent.futures
import contextlib
import datetime
import functools
import json
import signal
import time

from cryptography import x509

import namespace
from acme_client import ALGORITHMS, Key, Problem, b64, compact, jws
from acme_site import IDENTITY, OWNER, URL, Case, main, refusal
from name_server import FAILS
from web_host import answer

DAY_S = 86400
SECRET = "what-only-the-inside-may-read"


def seconds(text):
    return datetime.datetime.fromisoformat(text).timestamp()


def from_now(ahead_s):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + ahead_s))


class Orders(Case):
    @classmethod
    def set_up_site(cls):
        cls.alice = Key()
        cls.q.make(3)
        cls.site.prepare()
        cls.site.offer("short", validity="6d")
        cls.site.offer("both", usages=["server", "client"])
        cls.site.add_profile("by-caa", f'accounts = "caa", identity = "{IDENTITY}"')
        cls.site.add_profile("listed", 'accounts = "listed"', more='requester = { groups = ["subscribers"] }')
        cls.site.add_profile("scarce", 'accounts = "any", methods = ["http-01"]', per_name="1/1d")
        cls.site.offer("too-long", validity="91d")
        cls.q.add_policy(f'[[person]]\nname = "alice"\nacme = ["{cls.alice.thumb}"]\n[[group]]\nname = "subscribers"\nmembers = ["alice"]')
        cls.site.start()

    def setUp(self):
        self.client = self.site.client()

    def gets(self, names, way=None, client=None, **more):
        certificate = (client or self.client).obtain(names, way or self.host.http_01, **more)
        self.assertEqual(certificate.names(), sorted(name.lower() for name in names))
        self.assertTrue(certificate.is_for(certificate.key))
        self.assertIn(self.site.roots.read_bytes().strip(), certificate.chain)
        self.site.verify(certificate.chain, names[-1].lower())
        return certificate

    def methods(self, name, **more):
        [authorization] = self.client.order([name], **more).body["authorizations"]
        return sorted(challenge["type"] for challenge in self.client.post(authorization).json()["challenges"])

    def status(self, order, client=None):
        return (client or self.client).post(order.url).json()["status"]

    def ready_order(self, name):
        order = self.client.order([name])
        self.client.prove(order, self.host.http_01)
        return order

    @contextlib.contextmanager
    def with_settings(self, change):
        before = (self.q.folder / "front/acme.toml").read_text()
        self.site.edit_settings(change)
        try:
            self.site.start_front_end()
            yield
        finally:
            self.site.edit_settings(lambda _: before)
            self.site.start_front_end()

    # The four methods.

    def test_every_node_fetches_an_http_proof_by_its_own_resolver(self):
        self.gets(["plain.corp.example"])
        self.assertEqual([host for host, _ in self.host.asked].count("plain.corp.example"), 3)
        for resolver in self.q.resolvers.values():
            self.assertIn(("plain.corp.example", "A"), resolver.asked)

    def test_a_proof_is_found_behind_an_alias_and_a_redirect_and_before_white_space(self):
        self.zone["alias.corp.example", "CNAME"] = ["real.corp.example"]

        def page(path, proof):
            moved = answer(b"", 302, Location=f"http://moved.corp.example{path}")
            return lambda host: answer(proof + b"\r\n") if host.startswith("moved.") else moved
        self.gets(["alias.corp.example"], self.host.answering(page))

    def test_tls_alpn_01(self):
        self.gets(["alpn.corp.example"], self.host.tls_alpn_01)

    def test_dns_01_proves_a_name_and_its_wildcard(self):
        self.gets(["wild.corp.example", "*.wild.corp.example"], self.host.dns_01)

    def test_one_dns_persist_01_record_serves_every_order_of_its_account(self):
        self.q.write("account.pem", self.client.key.pem())
        printed = self.q.run(f"quorate acme account account.pem --url {URL} --identity {IDENTITY}").stdout
        value = f"{IDENTITY}; accounturi={self.client.account}"
        self.assertIn(value, printed)
        self.zone["_validation-persist.lasting.corp.example", "TXT"] = [[value, "; policy=wildcard"]]
        challenge = self.client.prepare(self.client.order(["lasting.corp.example"]).body["authorizations"][0], self.host.dns_persist_01)
        self.assertEqual((challenge["issuer-domain-names"], challenge["accounturi"]), ([IDENTITY], self.client.account))
        for name in ("lasting.corp.example", "*.lasting.corp.example"):
            self.gets([name], self.host.dns_persist_01)

    def test_an_address_is_proved_by_http_and_by_tls(self):
        self.gets([OWNER], self.host.http_01)
        self.gets(["beside.corp.example", OWNER], self.host.tls_alpn_01)

    def test_only_the_methods_that_fit_the_name_and_the_profile_are_offered(self):
        self.assertEqual(self.methods("any.corp.example"), ["dns-01", "dns-persist-01", "http-01", "tls-alpn-01"])
        self.assertEqual(self.methods("*.any.corp.example"), ["dns-01", "dns-persist-01"])
        self.assertEqual(self.methods(OWNER), ["http-01", "tls-alpn-01"])
        self.assertEqual(self.methods("any.corp.example", profile="scarce"), ["http-01"])

    def test_names_come_back_as_they_were_sent(self):
        names = ["Zulu.Corp.Example", "a.b.c.corp.example"]
        self.assertEqual(sorted(self.client.order(names).names), sorted(names))
        self.gets(names)

    def test_every_type_of_key_makes_an_account_and_a_certificate(self):
        for algorithm in ALGORITHMS:
            with self.subTest(algorithm):
                self.gets(["keys.corp.example"], client=self.site.client(Key(algorithm)), key=Key(algorithm))

    def test_no_proof_serves_a_second_order(self):
        self.gets(["twice.corp.example"])
        self.assertEqual(self.status(self.client.order(["twice.corp.example"])), "pending")

    def test_what_a_host_or_a_resolver_gets_wrong_is_named_and_never_quoted(self):
        """All at once, because nodes look again for some seconds."""
        outside, host = self.site.add_host("127.0.2.1"), self.host
        self.zone["outside.corp.example", "A"] = [outside.address]
        self.zone["closed.corp.example", "A"] = ["127.0.1.99"]
        self.zone["unknown.corp.example", "A"] = []
        self.zone["failing.corp.example", "A"] = FAILS
        self.zone["failing-caa.corp.example", "CAA"] = FAILS
        self.zone["_acme-challenge.other-txt.corp.example", "TXT"] = [SECRET]
        self.zone["_validation-persist.other-account.corp.example", "TXT"] = [f"{IDENTITY}; accounturi={self.client.account}"]

        def redirect(to):
            return host.answering(lambda path, proof: answer(proof, 302, Location=to.replace("/PATH", path)))

        def changed(way, **how):
            return functools.update_wrapper(functools.partial(way, **how), way)

        def dns_01(*_):
            pass
        cases = {"missing": ("incorrectResponse", host.answering(lambda path, proof: answer(proof, 404))),
                 "other-text": ("incorrectResponse", host.answering(lambda path, proof: answer(SECRET.encode()))),
                 "more-text": ("incorrectResponse", host.answering(lambda path, proof: answer(proof + SECRET.encode()))),
                 "huge-body": ("incorrectResponse", host.answering(lambda path, proof: answer(proof + b" " * (4 << 20)))),
                 "huge-header": ("incorrectResponse", host.answering(lambda path, proof: answer(proof, Long="x" * 20000))),
                 "no-http": ("incorrectResponse", host.answering(lambda path, proof: f"{SECRET}\r\n\r\n".encode())),
                 "other-path": ("connection", redirect(f"/{SECRET}")),
                 "other-port": ("connection", redirect("http://other-port.corp.example:5001/PATH")),
                 "other-domain": ("connection", redirect("http://elsewhere.example/PATH")),
                 "to-outside": ("connection", redirect("http://outside.corp.example/PATH")),
                 "circle": ("connection", redirect("/PATH")),
                 "outside": ("connection", outside.http_01), "closed": ("connection", host.http_01),
                 "unknown": ("dns", host.http_01), "failing": ("dns", host.http_01), "failing-caa": ("dns", host.http_01),
                 "not-critical": ("incorrectResponse", changed(host.tls_alpn_01, is_critical=False)),
                 "two-names": ("incorrectResponse", changed(host.tls_alpn_01, other_names=[f"{SECRET}.corp.example"])),
                 "other-txt": ("incorrectResponse", dns_01), "other-account": ("incorrectResponse", host.dns_persist_01)}

        def fail(client, label):
            order = client.order([f"{label}.corp.example"])
            problem = refusal(client.prove, order, cases[label][1])
            return problem, self.status(order, client), refusal(client.finalize, order).kind
        with concurrent.futures.ThreadPoolExecutor(len(cases)) as pool:
            runs = {label: pool.submit(fail, self.site.client(), label) for label in cases}
        for label, run in runs.items():
            with self.subTest(label):
                problem, *afterwards = run.result()
                self.assertEqual(problem.kind, cases[label][0], problem)
                self.assertRegex(problem.detail, "alpha|bravo|charlie")
                self.assertNotIn(SECRET, problem.detail)
                self.assertEqual(afterwards, ["invalid", "orderNotReady"])
        self.assertRegex(runs["missing"].result()[0].detail, f"{OWNER}.*404")
        self.assertEqual(outside.asked, [])

    # Who may order.

    def test_caa_is_heeded_from_the_nearest_name_that_has_any(self):
        self.zone["caa.corp.example", "CAA"] = [(0, "issue", "other-ca.example")]
        self.zone["ours.caa.corp.example", "CAA"] = [(0, "issue", IDENTITY), (0, "issuewild", ";")]
        self.zone["by-dns.caa.corp.example", "CAA"] = [(0, "issue", f"{IDENTITY}; validationmethods=dns-01")]
        self.zone["critical.caa.corp.example", "CAA"] = [(0, "issue", IDENTITY), (128, "future", "x")]
        self.gets(["web.ours.caa.corp.example"])
        self.gets(["by-dns.caa.corp.example"], self.host.dns_01)
        for label in ("web", "by-dns", "critical"):
            self.refused("caa", self.client.obtain, [f"{label}.caa.corp.example"], self.host.http_01)
        self.refused("caa", self.client.obtain, ["*.ours.caa.corp.example"], self.host.dns_01)

    def test_caa_pins_an_account(self):
        names, other = ["pinned.corp.example"], self.site.client()
        self.zone[names[0], "CAA"] = [(0, "issue", IDENTITY)]
        self.refused("caa", self.client.obtain, names, self.host.http_01, profile="by-caa")
        self.zone[names[0], "CAA"] = [(0, "issue", f"{IDENTITY}; accounturi={self.client.account}")]
        self.gets(names, profile="by-caa")
        for profile in ("by-caa", "servers"):
            self.refused("caa", other.obtain, names, self.host.http_01, profile=profile)
        self.refused("rejectedIdentifier", self.client.order, [OWNER], profile="by-caa")

    def test_a_policy_pins_an_account(self):
        self.q.write("listed.pem", self.gets(["listed.corp.example"], client=self.site.client(self.alice), profile="listed").chain)
        self.assertEqual(self.q.json("audit trace listed.pem")["asked_by"], ["alice"])
        self.refused("unauthorized", self.client.order, ["listed.corp.example"], profile="listed")

    def test_a_names_rate_is_used_up_only_by_certificates(self):
        names = ["scarce.corp.example"]
        self.site.client().order(names, profile="scarce")
        self.gets(names, profile="scarce")
        problem = self.refused("rateLimited", self.client.order, names, profile="scarce")
        self.assertEqual(problem.status, 429)
        self.assertGreater(int(problem.headers["Retry-After"]), DAY_S / 2)
        self.gets(["plenty.corp.example"], profile="scarce")

    def test_invitations_and_the_limits_of_one_address(self):
        def stricter(text):
            return f'invitations = true\n{text}\n[limits]\norders = "2/1h"\n'

        def invite(options=""):
            printed = json.loads(self.q.run(f"quorate-acme invite front web-team --json {options}").stdout)
            return printed["key_id"], printed["mac_key"]
        with self.with_settings(stricter):
            stranger, once, thrice = self.site.stranger(), invite(), invite("--uses 3")
            self.assertTrue(stranger.directory["meta"]["externalAccountRequired"])
            self.refused("externalAccountRequired", stranger.register)
            self.refused("unauthorized", stranger.register, (once[0], thrice[1]))
            self.gets(["invited.corp.example"], client=stranger.register(once))
            self.assertIn("web-team", self.q.log("front"))
            self.refused("unauthorized", self.site.stranger().register, once)
            for mac in ("HS256", "HS384", "HS512"):
                self.site.stranger().register(thrice, mac)
            self.refused("unauthorized", self.site.stranger().register, thrice)

            stranger.order(["invited.corp.example"])
            self.assertIn("Retry-After", self.refused("rateLimited", stranger.order, ["invited.corp.example"]).headers)
            self.gets(["from-before.corp.example"])

    # Accounts.

    def test_a_roll_over_keeps_the_account_and_ends_its_open_orders(self):
        old, order = self.client.key, self.ready_order("rolled.corp.example")
        self.client.roll_over(Key("EdDSA"))
        self.assertEqual(self.status(order), "invalid")
        self.assertEqual(self.site.stranger(self.client.key).register(onlyReturnExisting=True).account, self.client.account)
        self.gets(["rolled.corp.example"])
        former = self.site.stranger(old)
        self.refused("unauthorized", former.register)
        self.assertIn(refusal(former.post, self.client.account, kid=self.client.account, jwk=None).kind, ("malformed", "unauthorized"))
        self.assertEqual(refusal(self.client.roll_over, self.site.client().key).status, 409)

    def test_a_deactivated_account_gets_nothing_more(self):
        order = self.ready_order("ended.corp.example")
        self.assertIn(order.url, self.client.post(f"{self.client.account}/orders").json()["orders"])
        self.client.post(self.client.account, {"status": "deactivated"})
        self.refused("unauthorized", self.client.finalize, order)
        self.refused("unauthorized", self.site.stranger(self.client.key).register)

    def test_what_is_another_accounts_can_be_neither_read_nor_finalized(self):
        order, other = self.ready_order("mine.corp.example"), self.site.client()
        self.refused("unauthorized", other.finalize, order)
        self.client.finalize(order)
        for url in (order.url, *order.body["authorizations"], self.client.post(order.url).json()["certificate"], self.client.account):
            self.assertEqual(self.refused("unauthorized", other.post, url).status, 403)

    # Profiles, renewing and revoking.

    def test_a_profile_is_chosen_by_name_or_by_directory(self):
        def days(**how):
            start, end = self.gets(["profile.corp.example"], **how).validity()
            return round((end - start) / DAY_S, 2)
        self.assertLessEqual({"servers", "short"}, set(self.client.directory["meta"]["profiles"]))
        self.assertEqual([days(), days(profile="short"), days(client=self.site.client(path="/p/short"))], [90, 6, 6])
        self.assertEqual(len(self.gets(["profile.corp.example"], profile="both").extension(x509.ExtendedKeyUsage)), 2)
        self.refused("invalidProfile", self.client.order, ["profile.corp.example"], profile="unheard-of")
        self.refused("malformed", self.client.order, ["profile.corp.example"], profile="too-long")  # for the nodes

    def test_renewal_is_advised_from_half_to_two_thirds_and_at_once_after_revoking(self):
        def advice():
            found = self.client.send("GET", f"{self.client.directory['renewalInfo']}/{certificate.id()}").checked()
            return *(seconds(found.json()["suggestedWindow"][side]) for side in ("start", "end")), int(found.headers["Retry-After"])
        wish = from_now(DAY_S)
        certificate = self.gets(["advised.corp.example"], notAfter=wish)
        start, end = certificate.validity()
        self.assertEqual(end, seconds(wish))
        for found, expected in zip(advice(), (start + (end - start) / 2, start + (end - start) * 2 / 3, (end - start) / 24)):
            self.assertAlmostEqual(found, expected, delta=2)
        self.assertEqual(self.client.order(["advised.corp.example"], replaces=certificate.id()).body["replaces"], certificate.id())
        self.assertIn("replaces", self.site.client().order(["advised.corp.example"], replaces=certificate.id()).body)
        self.client.revoke(certificate)
        self.assertLessEqual(advice()[1], time.time())

    def test_the_account_and_the_certificates_key_revoke_and_nobody_else(self):
        by_account, by_key, kept = (self.gets([f"{label}.corp.example"]) for label in ("by-account", "by-key", "kept"))
        self.refused("unauthorized", self.site.client().revoke, kept)
        self.refused("unauthorized", self.site.stranger(by_key.key).revoke, kept)
        self.refused("badRevocationReason", self.client.revoke, kept, reason=2)
        self.client.revoke(by_account, reason=4)
        self.site.stranger(by_key.key).revoke(by_key, reason=1)
        self.refused("alreadyRevoked", self.client.revoke, by_account)
        self.refused("badCSR", self.client.obtain, ["by-key.corp.example"], self.host.http_01, by_key.key)
        namespace.wait_for("the metric", lambda: self.site.metric("oldest_revocation_timestamp_seconds"))
        self.site.renew_lists()
        self.assertEqual([self.site.is_revoked(one.chain) for one in (by_account, by_key, kept)], [True, True, False])
        self.q.running["front"].send_signal(signal.SIGHUP)
        namespace.wait_for("the requests to wait no longer", lambda: self.client.send("GET", f"{URL}/revocations/tls").json() == [])

    def test_an_operator_revokes_an_account_with_its_certificates(self):
        certificate = self.gets(["banned.corp.example"])
        self.q.run(f"quorate revoke ACME:{self.client.key.thumb} --to trust")
        self.assertTrue(self.site.is_revoked(certificate.chain))
        self.refused("unauthorized", self.client.order, ["banned.corp.example"])

    # Bad input.

    def test_a_request_that_is_no_proper_jws_gets_a_problem_document(self):
        client, url = self.client, self.client.directory["newOrder"]
        wish = {"identifiers": [{"type": "dns", "value": "bad.corp.example"}]}

        def send(body, method="POST", to=url, **headers):
            client.send(method, to, body if body is None or isinstance(body, bytes) else compact(body), headers).checked()
        for body in (b"", b"\xff\0", b"[]", b"{}", b"[" * 60000, {"protected": "!", "payload": 1, "signature": None}):
            self.refused("malformed", send, body)
        for payload in (b"{", b"[" * 40000, {}, {"identifiers": []}, {"identifiers": [7]}, {"identifiers": [{"type": "dns", "value": 7}]}):
            self.refused("malformed", client.post, url, payload)
        self.assertEqual(refusal(send, client.signed(url, wish), **{"Content-Type": "text/plain"}).status, 415)
        self.assertEqual(refusal(send, b"", **{"Content-Length": "70000"}).status, 413)
        self.assertEqual(refusal(send, None, "GET").status, 405)
        self.assertEqual(refusal(send, None, "GET", f"{URL}/nowhere").status, 404)
        for path in ("order/x", "authz/x/y", f"chall/{'A' * 43}/999/http-01", f"cert/{'A' * 43}"):
            self.assertLess(refusal(client.post, f"{URL}/{path}").status, 500)
        self.assertLess(refusal(send, None, "GET", f"{URL}/renewal/..").status, 500)

        once = client.signed(url, wish)
        send(once)
        self.assertEqual(self.refused("badNonce", send, once).detail, "JWS has an invalid anti-replay nonce")
        self.refused("badNonce", client.post, url, wish, nonce=b64(bytes(32)))
        self.assertIn(refusal(send, client.signed(url, wish) | {"signature": once["signature"]}).kind, ("malformed", "unauthorized"))
        self.refused("unauthorized", client.post, url, wish, url=f"{URL}/new-account")
        self.refused("malformed", client.post, url, wish, jwk=client.key.jwk)
        self.refused("accountDoesNotExist", client.post, url, wish, kid=f"{URL}/acct/{Key().thumb}")
        for algorithm in ("none", "HS256"):
            header = {"alg": algorithm, "kid": client.account, "url": url, "nonce": client.nonce}
            self.refused("badSignatureAlgorithm", send, jws(header, wish, lambda _: bytes(32)))
        self.refused("badPublicKey", self.site.client, Key("RS256", 1024))
        self.gets(["bad.corp.example"])

    def test_a_name_or_a_time_that_is_not_allowed_is_refused_at_once(self):
        for name in ("web.elsewhere.example", "corp.example.", "my_app.corp.example", "a..corp.example", "a.*.corp.example", "127.0.2.1",
                     "bücher.corp.example", "\x1b[2J\r\nx.corp.example", "a." * 10 + "corp.example", f"{'a' * 64}.corp.example"):
            with self.subTest(name):
                self.refused("rejectedIdentifier", self.client.order, [name])
        self.assertNotIn("\x1b", self.q.log("front"))
        self.refused("rejectedIdentifier", self.client.order, [f"n{number}.corp.example" for number in range(101)])
        for wish in ({"notBefore": from_now(3600)}, {"notAfter": from_now(91 * DAY_S)}, {"notAfter": from_now(60)}, {"notAfter": "soon"}):
            self.refused("malformed", self.client.order, ["time.corp.example"], **wish)

    def test_a_csr_must_have_the_orders_names_and_gets_nothing_else(self):
        names, key = ["one.corp.example", "two.corp.example"], Key()
        order = self.client.order(names)
        self.refused("orderNotReady", self.client.finalize, order)
        self.client.prove(order, self.host.http_01)
        good = key.csr(names, names[1].upper(), [x509.BasicConstraints(True, None)])
        for csr in (key.csr(names[:1]), key.csr([*names, "three.corp.example"]), key.csr(names, "three.corp.example"), good[:40],
                    good[:-1] + bytes([good[-1] ^ 1]), self.client.key.csr(names), Key("RS256", 1024).csr(names)):
            self.refused("badCSR", self.client.finalize, order, csr=csr)
        with self.assertRaises(Problem):
            self.client.post(order.body["finalize"], {"csr": b64(good), "more": 1})
        self.assertEqual(self.status(order), "ready")
        certificate = self.client.finalize(order, key, good)
        self.assertEqual(certificate.leaf.subject.rfc4514_string(), f"CN={names[1]}")
        self.assertFalse(certificate.extension(x509.BasicConstraints).ca)

    # Commands.

    def test_check_says_what_each_node_finds(self):
        def check(name, exit):
            [root] = json.loads(self.q.run(f"quorate-acme check front {name} --json", exit).stdout)["roots"]
            return {node["node"]: (node["stamped"], node["code"]) for node in root["nodes"]}
        self.assertEqual(check("checked.corp.example", 0), dict.fromkeys(self.q.names(), (True, "proof_absent")))
        self.assertEqual(check("web.elsewhere.example", 1), dict.fromkeys(self.q.names(), (False, "name_not_allowed")))
        self.zone["unchecked.corp.example", "A"] = []
        self.assertEqual(check("unchecked.corp.example", 1), dict.fromkeys(self.q.names(), (True, "dns_failed")))

    def test_the_thumbprint_is_the_same_from_a_pem_and_from_a_jwk(self):
        for key in map(Key, ALGORITHMS):
            for content in (key.pem(), json.dumps(key.jwk, indent=2)):
                self.q.write("some.key", content)
                self.assertIn(f'acme = ["{key.thumb}"]', self.q.run("quorate acme account some.key").stdout)

    def test_the_audit_says_who_saw_what_from_where(self):
        self.q.write("traced.pem", self.gets(["traced.corp.example"]).chain)
        traced = self.q.json("audit trace traced.pem")
        self.assertEqual(traced["asked_by"], [f"ACME:{self.client.key.thumb}"])
        self.assertEqual(sorted(one["node"] for one in traced["acme"]["sightings"]), self.q.names())
        printed = self.q.run("quorate audit trace traced.pem && quorate audit verify").stdout
        for node in self.q.names():
            self.assertRegex(printed, f"{node} +saw traced.corp.example by http-01 at {OWNER}")
        namespace.wait_for("the metric", lambda: self.site.metric("orders_total", profile="servers", root="tls", outcome="issued"))


if __name__ == "__main__":
    namespace.enter()
    main()
