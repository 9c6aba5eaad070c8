"""docs/use/kubernetes-and-vault.md with kube-apiserver, kubectl and Vault."""

import functools
import json

from guide_case import NEW_CERTIFICATE, GuideCase, blocks, conda, main
from namespace import wait_for

guide = functools.partial(blocks, "kubernetes-and-vault.md")
PLUGIN = "quorate kube-credential --root people --group developers"


class Logins(GuideCase):
    def setUp(self):
        super().setUp()
        self.start(guide("Create the root", "toml")[0])
        self.sh(guide("Create the root")[0] + "quorate defaults name=requester")

    def test_kubectl_gets_in_with_its_user_and_groups(self):
        trust, grant = guide("Set up the cluster")
        self.sh(f"{NEW_CERTIFICATE} -keyout ca.key -out ca.crt -subj /O=system:masters/CN=admin; openssl genrsa -out key 2048")
        self.sh(trust.replace("/etc/kubernetes/pki/", ""))
        self.enterContext(self.server("etcd --data-dir etcd", 2379))
        self.enterContext(self.server(
            "kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --cert-dir certs"
            " --endpoint-reconciler-type none --service-account-key-file key --service-account-signing-key-file key"
            " --service-account-issuer https://127.0.0.1 --authorization-mode RBAC --client-ca-file client-cas.crt", 6443))
        wait_for("the API server", lambda: self.sh("curl -s --cacert certs/apiserver.crt https://127.0.0.1:6443/readyz", None) == "ok")
        self.sh("""kubectl config set-cluster corp --server https://127.0.0.1:6443 --certificate-authority certs/apiserver.crt
            kubectl config set-credentials admin --client-certificate ca.crt --client-key ca.key
            kubectl config set-context corp --cluster corp --user admin; kubectl config use-context corp""")
        wait_for("the namespace", lambda: "Active" in self.sh("kubectl get namespace default", None))
        self.q.kill("alpha")
        self.sh(grant + guide("Set up kubectl")[0])
        user = json.loads(self.sh("kubectl auth whoami -o json"))["status"]["userInfo"]
        self.assertEqual((user["username"], user["groups"]), ("requester", ["developers", "system:authenticated"]))
        wait_for("the role", lambda: "No resources found" in self.sh("kubectl get pods", None))
        self.fails("kubectl get secrets", "Forbidden")
        self.fails(f"{PLUGIN} --group system:masters", "system:masters")
        self.fails(f"{PLUGIN} --user admin", "common name")
        self.sh("quorate revoke requester --key $QUORATE_HOME/admin; kubectl get pods")  # Kubernetes reads no CRL
        self.fails("rm -r $QUORATE_HOME/kube; kubectl get pods", "revoked")

    def test_a_certificate_is_cached_until_shortly_before_it_expires(self):
        def credential(options=""):
            status = json.loads(self.sh(f"{PLUGIN} {options}"))["status"]
            self.write("both.pem", status["clientCertificateData"] + status["clientKeyData"])
            self.assertEqual(self.sh("openssl x509 -in both.pem -noout -pubkey"), self.sh("openssl pkey -in both.pem -pubout"))
            return status
        self.sh(f"for n in 1 2 3; do {PLUGIN} >$n & done; wait; cmp 1 2; cmp 1 3")
        self.assertEqual(self.sh("stat -c %a $QUORATE_HOME/kube/*/client.key"), "600\n")
        for damage in ("rm client.key", "truncate -s 99 client.pem", "truncate -s 99 client.key", "truncate -s 0 client.key",
                       "openssl genpkey -algorithm ec -pkeyopt group:P-256 -out client.key",
                       "sed -i '3s/^......../AAAAAAAA/' client.key"):  # inside the private scalar
            before = credential()
            self.sh(f"cd $QUORATE_HOME/kube/*/; {damage}")
            self.assertNotEqual(credential(), before)
        for validity in ("+299s", "+10m:+20m"):
            self.fails(f"{PLUGIN} -V {validity}", "must begin now")
        self.sh("""quorate x509-cert --root people --common-name requester -V +1m -o client.pem
            cp client.pem client.key $QUORATE_HOME/kube/*/""")
        self.assertNotEqual(credential()["clientCertificateData"], self.read("client.pem"))
        credential("-V +5m")
        before = credential()
        self.q.kill(*self.q.names())
        self.assertEqual(credential(), before)

    def test_vault_gives_its_policy_only_to_the_organization(self):
        self.start_vault()
        set_up, log_in = (block.replace("alice", "requester") for block in guide("Log in to Vault"))
        self.sh(set_up + log_in)
        token = json.loads(self.sh("vault token lookup -format=json"))["data"]
        self.assertEqual((token["meta"]["common_name"], token["policies"]), ("requester", ["default", "developers"]))
        self.fails(log_in.replace("--organization developers", ""), "constraints")


KUBERNETES = conda("kubernetes", "kubernetes-server", "kubernetes-client", "etcd")
main(conda("vault", "vault=2.0.1") / "vault", *(KUBERNETES / name for name in ("etcd", "kube-apiserver", "kubectl")))
