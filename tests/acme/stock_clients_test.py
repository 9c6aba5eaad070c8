"""Other people's clients get and renew certificates, and OpenSSL and curl judge them. Takes the folder of the programs."""

import shutil
import time
import unittest

import namespace
from acme_client import Certificate
from acme_site import URL, Case, main
from stock_clients import Ansible, Apache, Caddy, Certbot, Dehydrated, Lego, OldCertbot, Ruby, Traefik, WebServer
from web_host import TLS_PORT, server_context


class StockClients(Case):
    @classmethod
    def set_up_site(cls):
        cls.addresses = (f"127.0.1.{number}" for number in range(10, 100))
        cls.q.make(3)
        cls.site.prepare()
        cls.site.start()

    def make(self, kind):
        client = kind(self.q, f"{URL}/directory", self.site.roots, next(self.addresses))
        self.zone[client.name, "A"] = [client.address]
        return client

    def gets_and_revokes(self, kind):
        client = self.make(kind)
        self.site.verify(chain := client.get(), client.name)
        client.revoke()
        self.site.renew_lists()
        self.assertTrue(self.site.is_revoked(chain))

    def gets_and_renews(self, kind):
        client = self.make(kind)
        if isinstance(client, WebServer):
            self.addCleanup(client.stop)
        serials = set()
        for step in (client.get, client.renew):
            chain = step()
            self.site.verify(chain, client.name)
            serials.add(Certificate(chain.encode(), None).leaf.serial_number)
            if not isinstance(client, WebServer):
                self.curl_accepts(client.name, chain + client.key())
            # Caddy renews with the same key, and two like orders of one second give one certificate.
            second = int(time.time())
            namespace.wait_for("the next second", lambda: int(time.time()) > second)
        self.assertEqual(len(serials), 2)
        return client

    def curl_accepts(self, name, chain_and_key):
        self.host.contexts[name] = server_context(chain_and_key.encode())
        fetched = self.q.run(f"curl -sS --cacert tls.pem --resolve {name}:{TLS_PORT}:{self.host.address} https://{name}:{TLS_PORT}/")
        self.assertEqual(fetched.stdout, "hello")

    def assert_proved_by(self, method):
        self.assertIn(method, self.q.run("quorate audit trace leaf.pem").stdout)

    def test_certbot(self):
        self.gets_and_renews(Certbot)
        self.assert_proved_by("http-01")

    @unittest.skipUnless(OldCertbot.library.exists(), "script/field-judges fetches certbot 1.21")
    def test_old_certbot(self):
        self.gets_and_revokes(OldCertbot)

    def test_ruby(self):
        self.gets_and_revokes(Ruby)

    def test_ansible(self):
        client = self.make(Ansible)
        self.site.verify(client.get(), client.name)

    def test_lego(self):
        self.gets_and_renews(Lego)
        self.assert_proved_by("tls-alpn-01")

    def test_dehydrated_with_a_wildcard(self):
        client = self.gets_and_renews(Dehydrated)
        self.assert_proved_by("dns-01")
        self.curl_accepts(f"any.{client.name}", (self.q.folder / "leaf.pem").read_text() + client.key())

    def test_caddy(self):
        self.gets_and_renews(Caddy)

    def test_apache(self):
        self.gets_and_renews(Apache)

    @unittest.skipUnless(shutil.which("traefik"), "Traefik is not installed")
    def test_traefik(self):
        self.gets_and_renews(Traefik)


if __name__ == "__main__":
    namespace.enter()
    main()
