"""docs/use/acme-tutorial.md, line by line, as an ordinary user. Takes the folder of the programs."""

import os
import re
import sys
import unittest

import namespace
from private_ca import REPOSITORY, Case, machine

PAGE = (REPOSITORY / "docs/use/acme-tutorial.md").read_text()
ORDINARY = "QUORATE_TEST_IS_ORDINARY_USER"


def blocks(text, language="sh"):
    return "".join(re.findall(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE))


class Tutorial(Case):
    place = staticmethod(machine)

    def certificate(self):
        return (self.folder / "certbot/live/nginx.localhost/cert.pem").read_text()

    def nginx_shows(self, certificate):
        self.until("""curl -sS --cacert "$ROOT" -w '%{certs}' https://nginx.localhost:8443/""", certificate)

    def cron_renews_what_is_due(self):
        """The line of the crontab, with as little environment as cron gives it."""
        line = blocks(PAGE, "crontab").split(maxsplit=5)[5].replace("FOLDER", str(self.folder))
        cron, first = f"cd /; env -i PATH=/usr/bin:/bin {line}", self.certificate()
        self.sh(cron)
        self.assertEqual(self.certificate(), first)
        self.sh("sed -i '1i renew_before_expiry = 91 days' certbot/renewal/nginx.localhost.conf")
        self.sh(cron)
        self.assertNotEqual(self.certificate(), first)
        self.nginx_shows(self.certificate())

    def test_it_works_as_it_is_written(self):
        self.ports = {"8443": 8443}  # the namespace has every port free
        self.addCleanup(self.sh, "test ! -e caddy.pid || kill $(cat caddy.pid) || :; quorate dev down --dir quorum", None)
        try:
            for section in PAGE.split("\n## "):
                self.type_in(blocks(section))
                if "```crontab" in section:
                    self.cron_renews_what_is_due()
        except AssertionError:
            print(self.sh("tail -n 25 *.log quorum/*/log quorum/nodes/*/log", None), file=sys.stderr)
            raise
        self.assertEqual(len(list(self.folder.glob("certbot/archive/nginx.localhost/cert*.pem"))), 4)
        namespace.wait_for("the web servers to stop",
                           lambda: not any(namespace.is_listening(("127.0.0.1", port)) for port in (5001, 5002, 8443)))


if __name__ == "__main__":
    if ORDINARY not in os.environ:
        namespace.enter()
        # As root, nginx would change to a user that the namespace does not have.
        os.execvpe("unshare", ["unshare", "--map-user=65534", "--map-group=65534", sys.executable, "-B", *sys.argv],
                   os.environ | {ORDINARY: "1"})
    os.environ["QUORATE_PROGRAMS"] = sys.argv.pop(1)
    unittest.main(verbosity=2)
