"""A gateway with [tls], asked as a proxy asks it."""

import re
import signal

from ports import reserve_port
from private_ca import Case, root


class Gateway(Case):
    def start(self) -> None:
        root("rsa")
        self.sh("quorate trust draft >trust.toml; quorate trust propose trust.toml; quorate revoke --renew --to trust")
        first = re.findall(r"sha256 (\w{64})", self.sh("quorate trust show"))[0]
        self.port = reserve_port()
        (self.folder / "policy.toml").write_text('[require]\nrule = "access"\n')
        (self.folder / "gateway.toml").write_text(f"""
            name = "https://gateway.dev"
            listen = "127.0.0.1:{self.port}"
            policy = "policy.toml"
            memory = "gateway.db"
            certificate_header = "X-Client-Cert"
            trust = {{ first = "{first}", folder = "trust" }}
            tls = {{ roots = ["{self.json('root show rsa')['ssh']}"] }}
            [[route]]
            path = "/*"
            resource = "wiki/home"
            action = "read"
            """)
        self.sh("quorate-gateway check gateway.toml")
        self.gateway = self.serve("quorate-gateway", "run", "gateway.toml")

    def restart_after(self, line: str) -> None:
        self.gateway.terminate()
        self.gateway.wait()
        self.sh(f"rm own.json second.json && {line}")
        self.gateway = self.serve("quorate-gateway", "run", "gateway.toml")

    def visit(self, name: str, answer: str, is_attested: bool = True) -> None:
        self.sh(f"test -e {name}.json || quorate attest --policy policy.toml --aud https://gateway.dev --res wiki/home --act read"
                f" --cnf {name}.pem -o {name}.json")
        attestation = f'-H "Quorate-Attestation: $(basenc --base64url -w0 {name}.json | tr -d =)"' if is_attested else ""
        self.until(f'curl -siS {attestation} -H "X-Client-Cert: $(openssl x509 -in {name}.pem -outform DER | base64 -w0)"'
                   " -H 'X-Forwarded-Method: GET' -H 'X-Forwarded-Proto: https' -H 'X-Forwarded-Host: wiki' -H 'X-Forwarded-Uri: /'"
                   f" http://127.0.0.1:{self.port}/v1/forward", answer)

    def test_an_attestation_passes_with_its_subjects_own_certificate_alone(self) -> None:
        self.start()
        for name, options, by, answer in (
                ("own", "--common-name requester", "rsa", "Subject: requester"),
                ("second", "--common-name requester", "rsa", "Subject: requester"),
                ("another-root", "--common-name requester", "ed", "Reason: possession"),
                ("another-person", "--common-name admin --key $QUORATE_HOME/admin", "rsa", "Reason: possession"),
                ("server", "--name web.corp.example", "rsa", "Reason: possession"),
                ("later", "--common-name requester -V +1d:+2d", "rsa", "Reason: not_yet")):
            self.issue(name, options, by)
            self.visit(name, answer)
        self.visit("own", "HTTP/1.1 401", is_attested=False)
        self.sh("quorate revoke own.pem --to trust")
        self.gateway.send_signal(signal.SIGHUP)
        self.visit("own", "Reason: revoked")
        self.visit("second", "Subject: requester")

        # The entry moves into a batch, which comes late, and is then known from the memory alone.
        self.restart_after("quorate revoke --renew --batch --to trust && mkdir late && mv trust/batch-* late")
        self.visit("own", "Reason: revocation_stale")
        self.visit("second", "Reason: revocation_stale")
        self.sh("mv late/* trust")
        self.gateway.send_signal(signal.SIGHUP)
        self.visit("own", "Reason: revoked")
        self.visit("second", "Subject: requester")
        self.restart_after("rm trust/batch-*")
        self.visit("own", "Reason: revoked")
        self.visit("second", "Subject: requester")
