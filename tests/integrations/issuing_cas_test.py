"""docs/use/issuing-cas.md with step-ca, Vault and OpenSSL, and with Envoy where it is installed."""

import functools
import json
import re
import shutil
import subprocess
import unittest

import go_programs
from guide_case import NEW_CERTIFICATE, THREE, GuideCase, blocks, conda, main
from namespace import skip, wait_for

guide = functools.partial(blocks, "issuing-cas.md")
WARNING = "can name any client to every server that trusts"
CREATE = guide("Create a root for mutual TLS")[0]
CREATE_ED25519 = CREATE.replace("root deal", "root create").replace("rsa-2048", "ed25519")
CERTIFY = guide("Certify another CA")[0]


class IssuingCas(GuideCase):
    def setUp(self):
        super().setUp()
        self.start(guide("Create a root for mutual TLS", "toml")[0])

    def test_step_ca_renews_only_under_a_ca_for_mutual_tls(self):
        self.sh(CREATE + """echo secret >password; step ca init --deployment-type standalone --name Old --dns ca.cluster.local \
            --address 127.0.0.1:9000 --provisioner admin --password-file password""")
        self.q.kill("alpha")
        certify, use = guide("Certify step-ca")
        serve = "step-ca .step/config/ca.json --password-file password"
        self.assertIn("only servers", self.approved(certify.replace("--usage both", "")))
        with self.server(serve, 9000):
            self.fails(use, "error renewing")
        self.approved("rm step.* web.*\n" + certify)
        with self.server(serve, 9000) as pid:
            issue, renew = use.splitlines()
            self.sh(f"{issue}; cp web.pem first.pem; {renew}")
            self.sh("openssl verify -purpose sslclient -CAfile mesh.pem -untrusted web.pem web.pem")
            self.assertNotEqual(self.read("first.pem"), self.read("web.pem"))
            self.fails(issue.replace("web.cluster.local", "bank.example") + " --force", "not permitted|forbidden")
            self.approved(guide("Renew and revoke")[1].replace("30d", "91d").replace("systemctl reload step-ca", f"kill -HUP {pid}"))
            wait_for("the renewed CA", lambda: self.read("step.pem") in self.sh(f"{renew}; cat web.pem", None))

    def openssl(self, name):
        return (f"openssl s_server -www -accept 127.0.0.1:8443 -cert {name}.pem -cert_chain {name}.pem -key {name}.key"
                " -CAfile mesh.pem -Verify 5 -verify_return_error")

    def envoy(self, name):
        def typed(kind, **config):
            return {"name": kind, "typed_config": {"@type": f"type.googleapis.com/envoy.extensions.{kind}", **config}}
        tls = typed("transport_sockets.tls.v3.DownstreamTlsContext", require_client_certificate=True, common_tls_context={
            "tls_certificates": [{"certificate_chain": {"filename": f"{name}.pem"}, "private_key": {"filename": f"{name}.key"}}],
            "validation_context": {"trusted_ca": {"filename": "mesh.pem"}}})
        host = {"name": "all", "domains": ["*"], "routes": [{"match": {"prefix": "/"}, "direct_response": {"status": 200}}]}
        http = typed("filters.network.http_connection_manager.v3.HttpConnectionManager", stat_prefix="http",
                     route_config={"virtual_hosts": [host]}, http_filters=[typed("filters.http.router.v3.Router")])
        listener = {"address": {"socket_address": {"address": "127.0.0.1", "port_value": 8443}},
                    "filter_chains": [{"transport_socket": tls, "filters": [http]}]}
        self.write("envoy.json", {"static_resources": {"listeners": [listener]}})
        return "envoy --disable-hot-restart --concurrency 1 -c envoy.json"

    def issue(self, name, issuer, extension):
        self.sh(f"{NEW_CERTIFICATE} -config /dev/null -CA {issuer}.pem -CAkey {issuer}.key -keyout {name}.key -out {name}.pem"
                f" -subj /O={name} -addext {extension}; cat {issuer}.pem >>{name}.pem")

    def judge_mutual_tls(self, server_command):
        self.sh(CREATE)
        self.start_vault()
        self.approved(guide("Certify Vault")[0] + CERTIFY + CERTIFY.replace("--usage both", "").replace("cluster.pem", "narrow.pem"))
        self.approved(guide("Renew and revoke")[2].replace("30d", "91d"))
        for name in ("web", "api"):
            issued = json.loads(self.q.run(f"vault write -format=json pki/issue/services common_name={name}.cluster.local").stdout)["data"]
            self.write(f"{name}.pem", f"{issued['certificate']}\n{issued['issuing_ca']}\n")
            self.write(f"{name}.key", issued["private_key"])
            self.assertEqual(issued["issuing_ca"], self.read("vault.pem").strip())
        authority = "basicConstraints=critical,CA:true -addext keyUsage=keyCertSign"
        spiffe = "subjectAltName=URI:spiffe://cluster.local/api"
        for name, issuer, extension in (("spire", "cluster", authority), ("third", "spire", authority), ("workload", "spire", spiffe),
                                        ("too-deep", "third", spiffe), ("under-narrow", "narrow", spiffe),
                                        ("outside", "spire", "subjectAltName=DNS:bank.example")):
            self.issue(name, issuer, extension)

        def curl(client, host="web.cluster.local"):
            return f"curl -fsS --tls-max 1.2 --cacert mesh.pem --cert {client}.pem --key {client}.key https://{host}:8443/"
        with self.server(server_command("web"), 8443):
            self.sh(f"{curl('api')}; {curl('workload')}")
            for client in ("outside", "too-deep", "under-narrow"):
                self.fails(curl(client), "alert|reset")
        with self.server(server_command("outside"), 8443):
            self.fails(curl("api", "bank.example"), "permitted subtree violation")

    def test_openssl_accepts_vault_and_a_further_ca_within_the_scope(self):
        self.judge_mutual_tls(self.openssl)

    @unittest.skipUnless(shutil.which("envoy"), "Envoy is not installed")
    def test_so_does_envoy(self):
        self.judge_mutual_tls(self.envoy)

    def test_a_ca_is_renewed_under_a_successor_listed_traced_and_revoked(self):
        for output in (self.sh(CREATE_ED25519), self.sh("quorate root show mesh"), self.sh("quorate-node policy check q/nodes/alpha"),
                       self.approved(CERTIFY)):
            self.assertIn(WARNING, output)
        renew = guide("Renew and revoke")[0]
        self.assertIn("not due", self.sh(renew + "cp cluster.pem first.pem"))
        self.replace_root("mesh")
        self.approved(renew.replace("30d", "91d"))
        self.assertRegex(self.sh("openssl x509 -in cluster.pem -noout -text"), "(?s)Mesh Root 2.*pathlen:1.*Web Client Authentication")
        self.assertEqual(self.q.json("audit trace cluster.pem")["approved_by"], ["approver"])
        self.assertEqual([one["kind"] for one in self.q.json("certs")["certificates"]], ["x509-ca"] * 2)
        self.assertIn("Cluster CA", self.sh("quorate certs --ending 91d", None))
        self.sh("quorate revoke requester --key $QUORATE_HOME/admin --to trust; cat trust/*.pem trust/*.crl >trusted; quorate audit verify")
        for file in ("first.pem", "cluster.pem"):
            self.fails(f"openssl verify -crl_check -CAfile trusted {file}", "certificate revoked")

    def test_a_ca_of_the_same_name_does_not_hide_one_that_expires(self):
        self.approved(CREATE_ED25519 + CERTIFY.replace("90d", "10d") + CERTIFY.replace("cluster.pem", "other.pem"))
        self.assertEqual(len(self.q.json("certs --ending 30d")["certificates"]), 1)
        end = self.q.json("x509-cert --renew-in cluster.pem")["valid_before"]
        self.assertRegex(self.sh("quorate certs --metrics metrics; cat metrics"), rf"end_seconds.*Cluster CA.* {end}\n")
        self.approved("quorate x509-cert --renew-in cluster.pem --before 11d -V +90d --wait")
        self.assertEqual(self.q.json("certs --ending 30d")["certificates"], [])

    def test_a_parent_and_an_import_must_leave_room_for_two_cas(self):
        self.assertIn(f"{WARNING} the parent", self.sh(CREATE_ED25519 + "quorate root csr mesh -o mesh.csr"))
        for length in (1, 2, 3):
            self.sh(f"""openssl req -x509 -newkey ed25519 -nodes -keyout {length}.key -out {length}.pem -subj /CN=Parent{length} \
                -addext basicConstraints=critical,CA:true,pathlen:{length}
                openssl x509 -req -in mesh.csr -CA {length}.pem -CAkey {length}.key -copy_extensions copy -out below{length}.pem""")
        self.fails("quorate root chain mesh below2.pem 2.pem", "Parent2 has the path length 2")
        self.assertIn(f"{WARNING} the parent", self.sh("quorate root chain mesh below3.pem 3.pem"))
        take = f"quorate root import old --purpose x509-ca {THREE} --issuing --usage both --old-crl none --keep-key"
        self.fails(f"{take} --certificate 1.pem --from 1.key", "Parent1 has the path length 1")
        self.sh(f"{take} --certificate 2.pem --from 2.key")

    def test_options_that_do_not_fit_are_explained(self):
        self.fails(CREATE_ED25519.replace("--issuing", ""), "add --issuing")
        self.sh(CREATE_ED25519.replace("--usage both", ""))
        self.fails(CERTIFY, "made with --issuing --usage both")
        self.fails(CERTIFY.replace("both", "client"), "`server` or `both`")


if tuple(map(int, re.findall(r"\d+", subprocess.getoutput("go env GOVERSION 2>/dev/null")))) < (1, 21):
    skip("building step-ca needs Go 1.21 or later, which fetches a newer toolchain if necessary")
main(conda("vault", "vault=2.0.1") / "vault", go_programs.step_ca(), go_programs.step())
