"""docs/use/private-ca.md, line by line."""

from ports import reserve_port
from private_ca import Case, guide, machine, root


class Guide(Case):
    place = staticmethod(machine)

    def test_it_works_as_it_is_written(self) -> None:
        self.addCleanup(self.sh, "quorate dev down --dir quorum", None)
        for heading in ("Create the root", "Issue certificates", "Set up nginx", "Set up PostgreSQL"):
            self.type_in(guide(heading))
        self.type_in(guide("Set up a browser") + guide("Revoke a stolen certificate"))
        self.type_in("chromium https://web.corp.localhost:8443/  # prints: 400 The SSL certificate error")
        self.type_in(guide("Renew a certificate"))
        renewed = (self.folder / "web.pem").read_text()
        self.until(f"curl -sS --cacert tls.pem -w '%{{certs}}' https://web.corp.localhost:{self.ports['8443']}/", renewed)
        self.type_in(guide("Clean up"))
        self.assertNotIn("corp-", self.sh('certutil -d "$NSSDB" -L'))

    def test_the_browsers_own_database_is_not_hidden(self) -> None:
        self.preamble += 'export HOME="$PWD"; mkdir -p .local/share/pki/nssdb\n'
        self.type_in(guide("Set up a browser").split("certutil")[0])
        self.sh('test "$NSSDB" = ~/.local/share/pki/nssdb; test ! -e ~/.pki')


class Ed25519(Case):
    def test_servers_take_it_and_scram_and_chromium_do_not(self) -> None:
        for host in ("web", "db"):
            self.issue(host, f"--name {host}.corp.localhost")
        self.issue("requester", "--common-name requester")
        self.sh(f"cp {root('ed')} tls.pem; quorate revoke --renew --to trust; cp trust/ed.crl trust/tls.crl")
        self.type_in((guide("Set up nginx") + guide("Set up PostgreSQL")).replace("alice", "requester").replace("=require", "=disable"))
        self.until('psql "$DB user=app password=secret" -c "SELECT 1"', "could not find digest", fails=True)
        self.sh(guide("Set up a browser").split("openssl")[0], None)
        port = reserve_port()
        self.serve("openssl", "s_server", "-quiet", "-www", "-accept", f"127.0.0.1:{port}", "-cert", "web.pem", "-key", "web.key")
        self.until(f"curl -sS --cacert tls.pem https://web.corp.localhost:{port}/", "s_server")
        self.assertRegex(self.sh(f"chromium https://web.corp.localhost:{port}/", None), "ERR_(CERT|SSL)_")
