"""Earlier releases go on beside roots for mutual TLS and cosign, whose records they can't decode."""

import json

from earlier_release import RELEASES, folder_of, is_at_least, unpack_programs
from guide_case import REPOSITORY, THREE, GuideCase, blocks, main
from policy_text import profile

ROOTS = ("create mesh --purpose x509-ca --subject CN=mesh --scope cluster.local,svc --issuing --usage both",
         "create images --purpose cosign", "deal rsa --purpose cosign --algorithm rsa-2048")


class OlderRelease(GuideCase):
    def test_an_old_node_is_named_before_a_ceremony_begins(self):
        self.q.edit("policy.toml", lambda policy: policy.split("[[profile]]")[0])
        self.q.start("alpha", "bravo")
        self.q.start("charlie", programs=unpack_programs(self.q.folder, "611317e7"))
        for root in ROOTS:
            self.fails(f"quorate root {root} {THREE}", "upgrade charlie")

    def test_old_clients_use_the_other_roots_from_the_same_home(self):
        self.start(blocks("issuing-cas.md", "Create a root for mutual TLS", "toml")[0]
                   + "".join(profile(root, root, "cosign", 'cosign.repositories = ["**"]') for root in ("images", "rsa")))
        for root in ROOTS:
            self.sh(f"quorate root {root} {THREE}; quorate root refresh {root.split()[1]}")
        certify = blocks("issuing-cas.md", "Certify another CA")[0]
        self.approved(certify)
        self.fails(certify.replace("--wait -o cluster", "-o pending"), "waits for approvals")
        self.write("image", json.loads((REPOSITORY / "tests/vectors/integrations.json").read_text())["cosign"][3]["payload"])
        for root in ("images", "rsa"):
            call = json.dumps({"methodName": "signMessage", "initOptions": {"keyResourceID": root}})
            self.sh(f"sigstore-kms-quorate v1 '{call}' <image")
        key = self.q.run("quorate root show files --format ssh").stdout.strip()
        for release in RELEASES:
            old = unpack_programs(self.q.folder, release) / "quorate"
            with self.subTest(release):
                self.q.signs("files", key, program=old)
                self.assertNotRegex(self.q.run(f"{old} root list").stdout, "(?m)^(mesh|rsa) ")
                if is_at_least(release, "76be2d4a"):
                    for command in ("status", "request list", "revoke --renew", "audit pull", "audit verify", "certs"):
                        self.sh(f"{old} {command}")
        self.assertIn("Cluster CA", self.sh("quorate certs"))  # also where an old client has made the index


folder_of(RELEASES[-1])
main()
