"""docs/use/container-images.md with cosign, skopeo and a registry. The CI system's ID tokens are imitated."""

import base64
import functools
import hashlib
import json
import re
import shlex

from guide_case import APPROVAL, NEW_CERTIFICATE, REPOSITORY, THREE, GuideCase, blocks, conda, main

guide = functools.partial(blocks, "container-images.md")
JOB = "github:repo:octo/app:ref:refs/tags/v1"
POLICY, CREATE = guide("Create the root", "toml")[0], guide("Create the root")[0]
*SETTINGS, SIGN, VERIFY = guide("Sign an image")[0].splitlines()
SIGN_OLD = guide("Sign for podman and skopeo")[0].strip()
ATTEST = SIGN.replace("cosign sign", "cosign attest")
SKOPEO = "skopeo --policy policy.json --registries.d registries.d"
PULL = f"{SKOPEO} copy docker://$IMAGE dir:pulled"


class Images(GuideCase):
    def deploy(self, policy=POLICY, create=CREATE):
        modulus = self.q.run("openssl genrsa -out provider 2048 && openssl rsa -in provider -noout -modulus").stdout.split("=")[1]
        key = {"kty": "RSA", "kid": "1", "e": "AQAB", "n": base64.urlsafe_b64encode(bytes.fromhex(modulus)).decode().rstrip("=")}
        self.write("jwks", {"keys": [key]})
        jobs = blocks("ci.md", "Allow the jobs in the policy", "toml")[0].split("[[profile]]")[0]
        self.start(re.sub(r"(?m)^url", f'keys_file = "{self.q.folder}/jwks"\nissuer', jobs) + policy)
        self.sh(create)
        self.sh(f"{NEW_CERTIFICATE} -keyout tls.key -out tls.pem -subj /CN=registry -addext subjectAltName=DNS:images.corp.example")
        self.write("registry.yml", {"version": "0.1", "storage": {"inmemory": {}},
                                    "http": {"addr": "127.0.0.1:443", "tls": {"certificate": "tls.pem", "key": "tls.key"}}})
        self.enterContext(self.server("docker-registry serve registry.yml", 443))
        self.q.environment |= dict(line.removeprefix("export ").split("=") for line in SETTINGS)
        self.q.environment |= {"QUORATE_TOKEN_COMMAND": f"{REPOSITORY}/tests/releases/job-token provider {{audience}}",
                               "SSL_CERT_FILE": "tls.pem"}
        self.q.environment["IMAGE"] = self.push("shop/app")
        self.write("provenance.json", {"buildDefinition": {"buildType": "urn:make"}, "runDetails": {"builder": {"id": "urn:ci"}}})
        self.write("registries.d/corp.yaml", guide("Sign for podman and skopeo", "yaml")[0])
        self.write("policy.json", guide("Sign for podman and skopeo", "json")[0].replace("/etc/containers", str(self.q.folder)))

    def push(self, repository):
        name = f"images.corp.example/{repository}"
        self.sh(f"echo {name} >app; tar -cf app.tar app; skopeo --insecure-policy copy --digestfile digest tarball:app.tar docker://{name}")
        return f"{name}@{self.read('digest')}"

    def follow_guide(self, command):
        self.deploy(create=CREATE.replace("create", command))
        self.sh(f"quorate root {command} other --purpose cosign {THREE}; quorate trust draft >draft; quorate trust propose draft")
        self.q.kill("alpha")
        self.fails(VERIFY, "no signatures found")
        self.sh(guide("Sign an image")[0] + guide("Attest an image or a file")[0])
        self.fails(PULL, "signature")
        self.sh(f"{SIGN_OLD}; {PULL}; {VERIFY} --new-bundle-format=false")
        self.assertNotIn("quorate:", self.sh(f"{SIGN_OLD}; {VERIFY.replace('cosign.pub', 'quorate://images')}"))
        self.fails(VERIFY.replace("cosign.pub", "quorate://other"), "accepted signatures")
        traced = self.sh("".join(guide("Find out who signed")).replace("skopeo", SKOPEO))
        self.assertEqual(traced.count("approved: 2 ledgers"), 3, traced)
        self.assertIn(self.read("digest"), traced)
        self.assertEqual(self.q.json("audit trace app.sigstore.json")["asked_by"], [JOB])
        self.sh("quorate root show other --format pem >cosign.pub")
        self.fails(VERIFY, "no matching|accepted signatures")
        self.fails(PULL, "cryptographic signature verification failed")

    def test_the_guide_under_ed25519_with_a_node_stopped(self):
        self.follow_guide("create")

    def test_the_guide_under_rsa_with_a_node_stopped(self):
        self.follow_guide("deal --algorithm rsa-2048")

    def test_an_approval_arrives_while_cosign_waits(self):
        self.deploy(POLICY.replace("[profile.cosign]", f"{APPROVAL}\n[profile.cosign]"))
        approve = guide("Require an approval")[0].strip() + " --yes"
        wrong = f"REVIEWED_IMAGE={self.push('shop/other')}; {approve} || quorate decline $ID --reason 'another image'"
        self.assertRegex(self.approved(SIGN, wrong, 1), "(?s)is not what the request names.*plugin returned error: declined")
        self.fails(f"{SIGN} --timeout 8s", "longer --timeout|killed|deadline exceeded")
        self.fails(VERIFY, "no signatures found")
        output = self.approved(f"{SIGN} --timeout 1h -a env=prod -a 'pad=a  b'",
                               f"quorate request list; quorate request show $ID --json >shown; REVIEWED_IMAGE=$IMAGE; {approve}")
        self.assertIn(f"cosign signature for {self.q.environment['IMAGE'][-64:]}", output)
        self.assertRegex(output, r"waits for approvals until .*\(in \d+ min\)")  # and not for the usual day
        self.assertEqual(json.loads(json.loads(self.read("shown"))["payload"])["subject"][0]["annotations"]["env"], "prod")
        self.assertRegex(output, r'"prod","pad":"a \\x20b"}\n *type +\S+/sign/v1\n *SHA-256 +[0-9a-f]{64}\n *signed with +the root images')
        self.sh(f"{VERIFY} -a env=prod; cosign download signature $IMAGE >signature")
        self.assertEqual(self.q.json("audit trace signature")["approved_by"], ["approver"])

        subjects = [{"digest": {"sha256": hashlib.sha256(text.encode()).hexdigest()}} for text in (self.read("app"), "evil")]
        self.write("two", {"_type": "https://in-toto.io/Statement/v1", "predicateType": "https://slsa.dev/provenance/v1",
                           "subject": subjects})
        blob = "cosign attest-blob --key quorate://images --signing-config $NO_LOG --statement two --bundle two.json"
        output = self.approved(blob, "quorate approve $ID --file app --yes || quorate request sign $ID || quorate approve $ID --yes")
        self.assertRegex(output, "(?s)has 2 subjects.*run cosign again.*SHA-256 2 of 2")

    def test_each_refusal_names_its_cause(self):
        self.deploy(POLICY.replace("types = [", 'types = ["https://spdx.dev/Document", '))
        self.fails(f"{ATTEST} --predicate app", "types: profile images does not allow `https://cosign.sigstore.dev/attestation/v1`")
        self.fails(f"IMAGE={self.push('bank/app')}; {SIGN_OLD}", "does not allow `images.corp.example/bank/app`")
        self.fails("cosign sign-blob --key quorate://images --signing-config $NO_LOG --bundle out app.tar", "attest-blob")
        self.write("sbom", {"name": "x" * 768 * 1024})
        self.fails(f"{ATTEST} --type spdxjson --predicate sbom", "(?s)attest-blob.*too_large")
        self.fails(SIGN.replace("//images", "//files"), "has the purpose file")
        self.fails("quorate sign --root images app", "only through cosign")
        self.fails(VERIFY, "no signatures found")
        self.write("sbom", {"name": "x" * 766 * 1024})
        self.sh(f"{ATTEST} --type spdxjson --predicate sbom; {VERIFY}")  # any attestation passes for a signature
        self.sh(SIGN_OLD.replace("cosign sign", "cosign attest --type spdx --predicate app"))  # its predicate is a string

        sign = {"methodName": "signMessage", "initOptions": {"keyResourceID": "images"},
                "signMessage": {"signOptions": {"messageOptions": {"digest": "A" * 43 + "="}}}}
        for version, call, message, cause in (
                ("v1", sign, "", "bare digest"), ("v1", sign, "DSSEv1 10 text/plain 2 {}", "malformed"), ("v2", sign, "", "version v1"),
                ("v1", [], "", "version v1"), ("v1", {"methodName": "createKey"}, "", "createKey"), ("v1", {"methodName": 1}, "", "method"),
                ("v1", {"methodName": "publicKey", "initOptions": [1]}, "", "names no root")):
            done = self.q.run(f"printf %s '{message}' | sigstore-kms-quorate {version} {shlex.quote(json.dumps(call))}", None)
            self.assertIn(done.returncode, (1, 2))
            self.assertIn(cause, json.loads(done.stdout)["errorMessage"])

        self.assertNotIn("different approvals", self.sh("quorate-node policy check q/nodes/alpha"))
        self.q.add_policy(POLICY.replace('name = "images"', f'name = "careful"\n{APPROVAL}'))
        for warning in ("images and careful need different approvals", "QUORATE_PROFILE"):
            self.assertIn(warning, self.sh("quorate-node policy check q/nodes/alpha"))
        self.fails(f"for node in q/nodes/*; do quorate-node reload $node >/dev/null 2>&1; done; {SIGN}", "QUORATE_PROFILE")
        self.sh(f"QUORATE_PROFILE=images {SIGN}")

    def test_a_successor_takes_over_and_a_revoked_job_is_refused(self):
        self.deploy()
        self.sh(f"quorate root refresh images; {SIGN}; {VERIFY}; quorate status; quorate doctor")
        self.replace_root("images")
        old = self.read("cosign.pub")
        self.fails(f"quorate root show images-2 --format pem >cosign.pub; {VERIFY}", "no matching|accepted signatures")
        self.assertEqual(self.q.run("quorate root trust images").stdout, old + self.read("cosign.pub"))
        self.write("both.pub", self.read("cosign.pub") + old)
        self.fails(VERIFY.replace("cosign.pub", "both.pub"), "no matching")  # cosign reads only the first key
        sign = SIGN.replace("//images", "//images-2")
        self.sh(f"{sign} --bundle bundle; {sign}; {VERIFY}; quorate revoke {JOB}")
        self.fails(sign, "revoked")
        request = self.q.json("audit trace bundle")["requests"][0]
        self.assertIn(request[:8], self.sh(f"quorate audit show --who {JOB}"))
        self.assertIn(self.read("digest")[7:], self.sh(f"quorate audit statement {request}; quorate audit verify"))

    def test_the_older_format_is_traced_and_no_genuine_signature_covers_for_a_forged_one(self):
        self.deploy()
        self.sh(f"{SIGN} --bundle bundle")
        genuine = json.loads(self.read("bundle"))["dsseEnvelope"]
        payload = base64.b64encode(base64.b64decode(genuine["payload"]) + b" ").decode()
        attest = SIGN_OLD.replace("cosign sign", "cosign attest --type slsaprovenance1 --predicate provenance.json")
        older, trace = self.push("shop/older"), guide("Find out who signed")[0]
        self.sh(f"IMAGE={older}; {SIGN_OLD}; {attest}; cosign download attestation $IMAGE | quorate audit trace -\n{trace}")
        self.fails(f"IMAGE={self.push('shop/unsigned')}\n{trace}", "no signatures associated")  # although the other's files remain
        self.write("signature.0", genuine | {"payload": payload})  # sorts before the genuine ones
        self.fails(f"IMAGE={older}\n{trace}", "NOT ACCOUNTED FOR")
        self.sh("quorate sign --root files --save request app; skopeo inspect --raw docker://$IMAGE >manifest")
        for content, cause in ((genuine | {"payload": payload}, "NOT ACCOUNTED FOR"), (genuine | {"Payload": payload}, "unknown"),
                               ({"dsseEnvelope": genuine, "base64Signature": payload}, "unknown"),
                               ({"dsseEnvelope": genuine, "mediaType": self.read("request").replace("\n", "")}, "armour"),
                               (json.dumps(genuine) + "\n{}\n", "each line")):
            with self.subTest(cause):
                self.write("envelope", content)
                self.fails("quorate audit trace envelope", cause)
        self.sh("quorate audit trace bundle --file manifest")
        self.fails("quorate audit trace bundle --file app", "NOT a signature of app")


JUDGES = conda("cosign", "cosign=3.0.4", "skopeo=1.22.0")
main(JUDGES / "cosign", JUDGES / "skopeo")
