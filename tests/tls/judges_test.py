"""What TLS libraries and linters make of certificates, CRLs and issuing CAs, under roots of both algorithms."""

import functools
import ipaddress
import json
import shutil
from typing import NamedTuple

from ports import reserve_port
from private_ca import HERE, P256, REPOSITORY, Case, guide, quorum, root


class Question(NamedTuple):
    root: str
    chain: str
    host: str  # -: a client
    crl: str  # -: none
    answer: str  # a pattern


OK, REVOKED, NAME, USAGE = "^ok$", "revoked", "match|not valid for|valid for .*, not", "usage|purpose"


def make_issuing_ca(folder: str, name: str) -> None:
    typed = guide("Allow only servers", page="issuing-cas.md").replace("infra", name)
    if name != "infra":
        typed = typed.replace("root deal", "root create").replace("rsa-2048", "ed25519")
    quorum().run(f"""set -e; cd {folder}\n{typed}
        cp {name}.pem top.pem
        below() {{
          openssl req -x509 -CA cluster.pem -CAkey cluster.key {P256} -nodes -keyout $1.key -subj /CN=$2 -out $1.pem \\
            -addext basicConstraints=CA:false -addext subjectAltName=DNS:$2 -addext extendedKeyUsage=$3
          cat cluster.pem >>$1.pem
        }}
        below pod pod.k8s.corp.example serverAuth; below outside web.corp.example serverAuth; below person p.k8s.corp.example clientAuth
        printf '%s\\n' '[ca]' default_ca=ca database=index default_md=sha256 crlnumber=number crl_extensions=more \\
          '[more]' authorityKeyIdentifier=keyid >ca.conf; touch index; echo 01 >number
        openssl ca -config ca.conf -cert cluster.pem -keyfile cluster.key -gencrl -crldays 1 -out cluster.crl""")


@functools.cache
def questions() -> list[Question]:
    found = []
    for name, top in (("rsa", "infra"), ("ed", "ed-infra")):
        at = f"{quorum().folder}/{name}"
        quorum().run(f"""set -e; mkdir {at}; cd {at}; cp {root(name)} root.pem
            issue() {{ quorate x509-cert --root {name} -V +7d "$@"; }}
            openssl req -new -newkey rsa:2048 -nodes -keyout web.key -subj /CN=web.corp.example -out web.csr
            issue --csr web.csr --name web.corp.example,bücher.corp.example,10.1.2.3
            issue --name '*.corp.example' -o star.pem; issue --name 2001:db8::1 -o address.pem
            issue --common-name requester --organization staff -o client.pem
            issue --common-name requester --name Alice@corp.example -o mailbox.pem""")
        make_issuing_ca(at, top)
        quorum().run(f"""set -e; cd {at}; quorate revoke --renew --to before; quorate revoke star.pem cluster.pem --to after
            for when in before after; do cp $when/{name}.crl $when.crl; cat $when/{top}.crl cluster.crl >top-$when.crl; done""")
        pod = "pod.k8s.corp.example"
        for anchor, chain, host, crl, answer in (
                ("root", "web", "web.corp.example", "after", OK), ("root", "web", "xn--bcher-kva.corp.example", "", OK),
                ("root", "web", "10.1.2.3", "", OK), ("root", "address", "2001:db8::1", "", OK), ("root", "client", "-", "after", OK),
                ("root", "web", "db.corp.example", "", NAME), ("root", "web", "-", "", USAGE), ("root", "mailbox", "-", "", OK),
                ("root", "star", "a.corp.example", "before", OK), ("root", "star", "a.corp.example", "after", REVOKED),
                ("top", "web", "web.corp.example", "", "issuer|authority|path"),
                ("top", "pod", pod, "top-before", OK), ("top", "pod", pod, "top-after", REVOKED),
                ("top", "outside", "web.corp.example", "", "constraint|permitted"), ("top", "person", "-", "", USAGE)):
            found.append(Question(f"{at}/{anchor}.pem", f"{at}/{chain}.pem", host, f"{at}/{crl}.crl" if crl else "-", answer))
    return found


def is_address(host: str) -> bool:
    try:
        return ipaddress.ip_address(host) is not None
    except ValueError:
        return False


class Judges(Case):
    def need(self, program: str) -> None:
        if not shutil.which(program, path=self.q.environment["PATH"]):
            self.skipTest(f"LEFT OUT: script/tls-judges fetches {program}")

    def ask(self, command: str, asked: list[Question]) -> None:
        (self.folder / "questions").write_text("".join(" ".join(question[:4]) + "\n" for question in asked))
        answers = self.q.run(f"{self.preamble}{command} <questions").stdout.splitlines()
        for question, answer in zip(asked, answers, strict=True):
            with self.subTest(question):
                self.assertRegex(answer.lower(), question.answer)

    def run_tool(self, question: Question, line: str) -> None:
        done = self.q.run(line, None)
        with self.subTest(question):
            self.assertRegex("ok" if done.returncode == 0 else (done.stdout + done.stderr).lower(), question.answer)

    def documents(self, *patterns: str) -> list[str]:
        questions()
        return [f"{self.q.folder}/{name}/{file}" for name in ("rsa", "ed") for file in patterns]

    def test_openssl_strictly(self) -> None:
        for one in questions():
            purpose = "sslclient" if one.host == "-" else f"sslserver -verify_{'ip' if is_address(one.host) else 'hostname'} {one.host}"
            crl = "" if one.crl == "-" else f"-crl_check_all -CRLfile {one.crl}"
            self.run_tool(one, f"openssl verify -x509_strict -trusted {one.root} -untrusted {one.chain}"
                               f" -purpose {purpose} {crl} <{one.chain}")

    def test_gnutls(self) -> None:
        for one in questions():
            purpose = "2" if one.host == "-" else f"1 --verify-hostname {one.host}"
            crl = "" if one.crl == "-" else f"--load-crl {one.crl}"
            self.run_tool(one, f"certtool --verify --infile {one.chain} {crl} --load-ca-certificate {one.root}"
                               f" --verify-purpose 1.3.6.1.5.5.7.3.{purpose}")

    def test_go(self) -> None:
        self.ask(f"CGO_ENABLED=0 GOCACHE={REPOSITORY}/build/judges/go go run {HERE}/judges/judge.go", questions())

    def test_java(self) -> None:
        # It does not look at a CA's usages, which is why a root with issuing CAs signs for no clients.
        self.ask(f"java --add-exports java.base/sun.security.util=ALL-UNNAMED {HERE}/judges/Judge.java",
                 [one._replace(answer=OK) if one.chain.endswith("person.pem") else one for one in questions()])

    def test_rustls(self) -> None:
        self.need("rustls-judge")
        # It can't compare a mailbox with a constraint, and refuses.
        self.ask("rustls-judge", [one._replace(answer="constraint") if one.chain.endswith("mailbox.pem") else one for one in questions()])

    def test_pythons_cryptography_takes_rsa_alone(self) -> None:
        self.need("lint_pkix_cert")  # which brings a release that verifies
        self.ask(f"{REPOSITORY}/build/judges/bin/python {HERE}/judges/judge.py",
                 [one if one.root.endswith("/rsa/root.pem") else one._replace(answer="algorithm")
                  for one in questions() if one.host == "web.corp.example" and one.answer == OK])

    def test_zlint(self) -> None:
        self.need("zlint")
        for file in self.documents("root.pem", "top.pem", "cluster.pem", "web.pem", "star.pem", "address.pem", "mailbox.pem", "after.crl"):
            results = json.loads(self.sh(f"zlint -includeSources RFC5280,RFC5480,RFC5891 {file}"))
            with self.subTest(file):
                self.assertIn({"result": "pass"}, results.values())
                self.assertEqual([lint for lint, found in results.items() if found["result"] in ("warn", "error", "fatal")], [])

    def test_pkilint(self) -> None:
        self.need("lint_pkix_cert")
        for file in self.documents("root.pem", "cluster.pem", "web.pem", "address.pem", "client.pem", "after.crl"):
            with self.subTest(file):
                self.sh(f"{'lint_crl lint -t CRL -p PKIX' if file.endswith('.crl') else 'lint_pkix_cert lint'} -s WARNING {file}")
        found = self.sh(f"lint_pkix_cert lint -s WARNING {self.documents('star.pem')[0]}", 1)  # the number of its findings
        self.assertIn("pkix.invalid_domain_name_syntax", found)  # RFC 5280 knows no wildcards

    def test_the_step_ca_in_caddy_issues_below_an_issuing_ca(self) -> None:
        top, certificate, key = self.documents("top.pem", "cluster.pem", "cluster.key")[:3]
        host, port = "app.k8s.corp.example", reserve_port()
        # It reads some key for the root, and uses none.
        authority = {"install_trust": False, "root": {"certificate": top, "private_key": key},
                     "intermediate": {"certificate": certificate, "private_key": key}}
        server = {"listen": [f"127.0.0.1:{port}"], "automatic_https": {"disable_redirects": True}, "protocols": ["h1"],
                  "routes": [{"match": [{"host": [host]}], "handle": [{"handler": "static_response", "body": "hello"}]}]}
        (self.folder / "caddy.json").write_text(json.dumps({"admin": {"disabled": True}, "apps": {
            "pki": {"certificate_authorities": {"local": authority}}, "http": {"servers": {"app": server}},
            "tls": {"automation": {"policies": [{"issuers": [{"module": "internal"}]}]}}}}))
        self.serve("caddy", "run", "--config", "caddy.json")
        self.until(f"curl -sS --cacert {top} --resolve {host}:{port}:127.0.0.1 https://{host}:{port}/", "hello")

    def test_an_issuing_ca_waits_for_its_approval_also_when_it_is_renewed(self) -> None:
        questions()
        ask = "quorate x509-cert --root infra --issuing --common-name 'Cluster CA' -V +30d -o ca.pem --scope"
        self.refused(f"{ask} other.example", "other.example")
        waiting = json.loads(self.q.run(f"{self.preamble}{ask} k8s.corp.example --json", 1).stdout)["error"]["file"]
        self.assertIn("k8s.corp.example", self.sh(f"quorate approve --yes {waiting}; quorate request sign {waiting} -o ca.pem"))
        self.assertEqual(self.sh("openssl pkey -in ca.key -pubout"), self.sh("openssl x509 -in ca.pem -noout -pubkey"))
        self.sh("quorate x509-cert --renew-in ca.pem --before 31d --save next.request; quorate approve --yes next.request")
        self.assertEqual(self.json("request sign next.request")["scope"], ["k8s.corp.example"])
        self.refused("quorate x509-cert --root infra --common-name requester -V +1d -o client.pem", "client")
