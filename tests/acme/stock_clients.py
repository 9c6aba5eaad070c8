"""Other people's ACME clients, unmodified, each pointed at one directory.

Each has a name below corp.example, an address and a folder. get() and renew() return the chain; where the client is a web
server, that is what curl was shown and accepted.
"""

import json
import os
import pathlib
import re
import shutil

from web_host import HTTP_PORT, TLS_PORT


class StockClient:
    """`q` is an AcmeQuorum, for its folder and its logs."""

    def __init__(self, q, directory, roots, address):
        self.q, self.directory, self.roots, self.address = q, directory, roots, address
        self.label = type(self).__name__.lower()
        self.name = f"{self.label}.corp.example"
        self.folder = q.folder / self.label
        self.folder.mkdir()
        self.environment = {"HOME": str(self.folder), "REQUESTS_CA_BUNDLE": str(roots), "LEGO_CA_CERTIFICATES": str(roots)}

    def run(self, line):
        settings = " ".join(f"{name}={value}" for name, value in self.environment.items())
        return self.q.run(f"cd {self.folder} && {settings} {line}")

    def write(self, file, text):
        return self.q.write(f"{self.label}/{file}", text)

    def read(self, file):
        return (self.folder / file).read_text()


class Certbot(StockClient):
    """http-01."""

    program = "certbot"

    def certbot(self, command):
        self.run(f"{self.program} {command} --server {self.directory} -n --config-dir . --work-dir . --logs-dir .")

    def chain(self):
        return self.read(f"live/{self.name}/fullchain.pem")

    def key(self):
        return self.read(f"live/{self.name}/privkey.pem")

    def get(self):
        self.certbot(f"certonly --standalone --http-01-address {self.address} --http-01-port {HTTP_PORT} -d {self.name}"
                     " --agree-tos --register-unsafely-without-email")
        return self.chain()

    def renew(self):
        self.certbot("renew --force-renewal --no-random-sleep-on-renew")
        return self.chain()


class OldCertbot(Certbot):
    """As Ubuntu 22.04 has it."""

    library = pathlib.Path(__file__).resolve().parents[2] / "build/judges/certbot-1.21"
    program = f"PYTHONPATH={library} /usr/bin/python3 {library}/bin/certbot"

    def revoke(self):
        assert "1.21" in self.run(f"{self.program} --version").stdout
        self.certbot(f"revoke --cert-name {self.name} --no-delete-after-revoke")


class Ruby(StockClient):
    """Debian's ruby-acme-client, with dns-01."""

    def ruby(self, lines):
        self.write("run.rb", f"""require "acme-client"
client = Acme::Client.new(private_key: OpenSSL::PKey.read(File.read("account.key")), directory: "{self.directory}")
{lines}""")
        self.run(f"SSL_CERT_FILE={self.roots} /usr/bin/ruby run.rb")

    def get(self):
        self.run("openssl genrsa -out account.key")
        self.ruby(f"""client.new_account(contact: "mailto:ruby@corp.example", terms_of_service_agreed: true)
order = client.new_order(identifiers: ["{self.name}"])
challenge = order.authorizations.first.dns
File.write("{self.q.zone.folder}/_acme-challenge.{self.name}", challenge.record_content)
challenge.request_validation
order.reload while order.status == "pending"
order.finalize(csr: Acme::Client::CertificateRequest.new(names: ["{self.name}"]))
order.reload while order.status == "processing"
File.write("chain.pem", order.certificate)""")
        return self.read("chain.pem")

    def revoke(self):
        self.ruby('client.revoke(certificate: File.read("chain.pem"))')


class Ansible(StockClient):
    """community.crypto, with dns-01, for a name in capitals."""

    def get(self):
        self.run("openssl genrsa -out account.key && openssl req -new -newkey rsa:2048 -nodes -keyout key -out csr"
                 f" -subj /CN={self.name.upper()} -addext subjectAltName=DNS:{self.name.upper()}")
        module = "community.crypto.acme_certificate"
        order = {"acme_directory": self.directory, "acme_version": 2, "account_key_src": "account.key", "terms_agreed": True,
                 "csr": "csr", "challenge": "dns-01", "fullchain_dest": f"{self.folder}/chain.pem"}
        record = {"dest": f"{self.q.zone.folder}/_acme-challenge.{self.name}",
                  "content": "{{ first.challenge_data_dns.values() | first | first }}"}
        tasks = [{module: order, "register": "first"}, {"copy": record}, {module: order | {"data": "{{ first }}"}}]
        self.write("play.yml", json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
        self.run(f"SSL_CERT_FILE={self.roots} LC_ALL=C.UTF-8 ANSIBLE_REMOTE_TMP={self.folder} ansible-playbook play.yml")
        return self.read("chain.pem")


class Lego(StockClient):
    """tls-alpn-01."""

    def lego(self, command):
        self.run(f"lego --server {self.directory} --path . --accept-tos --email lego@corp.example --domains {self.name}"
                 f" --tls --tls.port {self.address}:{TLS_PORT} {command}")
        return self.read(f"certificates/{self.name}.crt")

    def key(self):
        return self.read(f"certificates/{self.name}.key")

    def get(self):
        return self.lego("run")

    def renew(self):
        return self.lego("renew --days 9999 --no-random-sleep")


class Dehydrated(StockClient):
    """dns-01, for a name and its wildcard. The hook writes into the folder of the zone."""

    def dehydrated(self, options):
        self.run(f"dehydrated --config ./config --cron --accept-terms {options}")
        return self.read(f"certs/{self.name}/fullchain.pem")

    def key(self):
        return self.read(f"certs/{self.name}/privkey.pem")

    def get(self):
        self.write("hook", f"""#!/bin/sh
case $1 in
  deploy_challenge) printf '%s\\n' "$4" >>"{self.q.zone.folder}/_acme-challenge.$2" ;;
  clean_challenge) rm -f "{self.q.zone.folder}/_acme-challenge.$2" ;;
esac
""").chmod(0o755)
        self.write("domains.txt", f"{self.name} *.{self.name}\n")
        self.write("config", f'CA="{self.directory}"\nCURL_OPTS="--cacert {self.roots}"\nBASEDIR="{self.folder}"\n'
                   f'CHALLENGETYPE=dns-01\nHOOK="{self.folder}/hook"\nKEYSIZE=2048\n')
        return self.dehydrated("")

    def renew(self):
        return self.dehydrated("--force")


class WebServer(StockClient):
    def start(self, *command):
        self.q.spawn(self.label, *command, environment=self.environment)

    def stop(self):
        """Its children go with it, which SIGKILL would leave behind."""
        if process := self.q.running.pop(self.label, None):
            process.terminate()
            process.wait()

    def served(self, other_than=None):
        def fetch():
            said = self.q.run(f"curl -sS -m 10 -o /dev/null -w '%{{certs}}' --cacert {self.roots}"
                              f" --resolve {self.name}:{TLS_PORT}:{self.address} https://{self.name}:{TLS_PORT}/", None)
            chain = "".join(re.findall("-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----\n", said.stdout, re.DOTALL))
            return said.returncode == 0 and chain != other_than and chain
        self.chain = self.q.wait_until(self.label, fetch)
        return self.chain


class Caddy(WebServer):
    """tls-alpn-01."""

    def serve(self, window):
        self.stop()
        issuer = {"module": "acme", "ca": self.directory, "test_ca": self.directory, "trusted_roots_pem_files": [str(self.roots)],
                  "challenges": {"http": {"disabled": True}, "bind_host": self.address, "tls-alpn": {"alternate_port": TLS_PORT}}}
        server = {"listen": [f"{self.address}:{TLS_PORT}"], "automatic_https": {"disable_redirects": True},
                  "routes": [{"match": [{"host": [self.name]}], "handle": [{"handler": "static_response"}]}]}
        settings = {"admin": {"disabled": True}, "apps": {
            "http": {"http_port": HTTP_PORT, "https_port": TLS_PORT, "grace_period": "1s", "servers": {"web": server}},
            "tls": {"automation": {"policies": [{"issuers": [issuer], "renewal_window_ratio": window}]}}}}
        self.start("caddy", "run", "--config", self.write("caddy.json", json.dumps(settings)))

    def get(self):
        self.serve(0.3)
        return self.served()

    def renew(self):
        self.serve(1)
        return self.served(self.chain)


class Traefik(WebServer):
    """http-01. It renews four months ahead where it expects certificates for a year."""

    def serve(self, hours):
        self.stop()
        router = {"rule": f"Host(`{self.name}`)", "service": "noop@internal", "entryPoints": ["tls"], "tls": {"certResolver": "ours"}}
        acme = {"caServer": self.directory, "storage": f"{self.folder}/acme.json", "keyType": "EC256", "certificatesDuration": hours,
                "httpChallenge": {"entryPoint": "plain"}}
        settings = {"global": {"checkNewVersion": False, "sendAnonymousUsage": False}, "log": {"level": "INFO"},
                    "entryPoints": {"plain": {"address": f"{self.address}:{HTTP_PORT}"}, "tls": {"address": f"{self.address}:{TLS_PORT}"}},
                    "providers": {"file": {"filename": str(self.write("routes.yml", json.dumps({"http": {"routers": {"web": router}}})))}},
                    "certificatesResolvers": {"ours": {"acme": acme}}}
        self.start("traefik", f"--configFile={self.write('traefik.yml', json.dumps(settings))}")

    def get(self):
        self.serve(2160)
        return self.served()

    def renew(self):
        self.serve(8760)
        return self.served(self.chain)


class Apache(WebServer):
    """mod_md, by http-01. It uses a new certificate from its next start."""

    def serve(self, window):
        self.stop()
        modules = "".join(f"LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so\n"
                          for name in ("mpm_event", "authz_core", "ssl", "md"))
        settings = self.write("httpd.conf", f"""{modules}
ServerRoot {self.folder}
DefaultRuntimeDir {self.folder}
DocumentRoot {self.folder}
PidFile pid
ErrorLog {self.q.folder}/{self.label}.log
LogLevel warn md:info
ServerName {self.name}
Listen {self.address}:{HTTP_PORT}
Listen {self.address}:{TLS_PORT}
MDCertificateAuthority {self.directory}
MDCACertificateFile {self.roots}
MDCertificateAgreement accepted
MDContactEmail apache@corp.example
MDPortMap 80:{HTTP_PORT} 443:{TLS_PORT}
MDCAChallenges http-01
MDPrivateKeys secp256r1
MDRenewWindow {window}
MDomain {self.name}
<VirtualHost {self.address}:{TLS_PORT}>
  ServerName {self.name}
  SSLEngine on
</VirtualHost>
""")
        # As root it would change to a user that the namespace does not have.
        unprivileged = ["unshare", "--map-user=65534", "--map-group=65534"] if os.getuid() == 0 else []
        self.start(*unprivileged, shutil.which("apache2"), "-f", settings, "-D", "FOREGROUND")

    def obtain(self, window):
        def finished():
            return self.q.log(self.label).count("changes will be activated")
        before = finished()
        self.serve(window)
        self.q.wait_until(self.label, lambda: finished() > before)
        self.serve("1d")
        return self.served()

    def get(self):
        return self.obtain("1d")

    def renew(self):
        return self.obtain("9999d")
