"""What `x509-cert` is asked for by flags, by a CSR's usages and by a file's ending."""

from private_ca import P256, Case, root

WEB = "web.corp.example"
ASK = "quorate x509-cert --root ed -V +1d"
WIDE = "quorate x509-cert --root wide -V +1d"


class Leaf(Case):
    def setUp(self) -> None:
        super().setUp()
        root("ed")
        root("wide")

    def csr(self, subject: str, extension: str) -> None:
        self.sh(f"openssl req -new -utf8 -nodes {P256} -keyout k -out a.csr -subj '{subject}' -addext {extension}")

    def test_a_csrs_usages_are_asked_for(self) -> None:
        self.csr(f"/CN={WEB}", "extendedKeyUsage=serverAuth,clientAuth")
        self.assertIn(f"CN={WEB}", self.sh(f"{WIDE} --csr a.csr"))
        for purpose in ("sslserver", "sslclient"):
            self.sh(f"openssl verify -trusted {root('wide')} -purpose {purpose} -verify_hostname {WEB} a.pem")
        self.refused(f"{ASK} --csr a.csr --profile ed-servers -o b.pem", "--usage server", 1)
        self.sh(f"{ASK} --csr a.csr --usage server -o b.pem")
        self.csr("/CN=requester", "extendedKeyUsage=clientAuth")
        self.assertNotIn("carried over",
                         self.sh(f"{ASK} --csr a.csr -o c.pem; openssl verify -trusted {root('ed')} -purpose sslclient c.pem"))

    def test_subjects(self) -> None:
        self.csr("/CN=alice/O=Zoë, Inc./C=DE", "extendedKeyUsage=clientAuth")
        for flags, subject in (("--unit Ops --organization 'Zoë, Inc.' --locality Köln --state NRW --country DE",
                                "C=DE; ST=NRW; L=Köln; O=Zoë, Inc.; OU=Ops; CN=alice"),
                               ("--subject 'OU=Ops, CN=alice, C=DE'", "OU=Ops; CN=alice; C=DE"),
                               ("--keep-subject", "CN=alice; O=Zoë, Inc.; C=DE"), ("", "CN=alice")):
            with self.subTest(flags):
                self.sh(f"{WIDE} --csr a.csr --force {flags}")
                self.assertEqual(self.sh("openssl x509 -in a.pem -noout -subject -nameopt utf8,sep_semi_plus_space"),
                                 f"subject={subject}\n")
        self.refused(f"{WIDE} --csr a.csr --force --country FR", "C=FR", 1)
        self.refused(f"{WIDE} --csr a.csr --force --country DE --keep-subject", "twice")

    def test_uris_and_upns(self) -> None:
        self.csr("/O=x", "subjectAltName=URI:spiffe://corp.example/a")
        self.assertIn("URI:spiffe://corp.example/a", self.sh(f"{WIDE} --csr a.csr >/dev/null; openssl x509 -in a.pem -text"))
        self.sh(f"{WIDE} --common-name alice --uri spiffe://corp.example/b --upn alice@corp.example -o b.pem")
        self.assertRegex(self.sh("openssl x509 -in b.pem -text"), "URI:spiffe://corp.example/b, othername: UPN:+alice@corp.example")

    def test_key_types(self) -> None:
        for name, words in (("rsa", "2048 bit"), ("P-256", "P-256"), ("p384", "P-384"), ("ed25519", "ED25519 Public-Key")):
            with self.subTest(name):
                self.issue(name, f"--name {WEB} --key-type {name}")
                self.assertIn(words, self.sh(f"openssl pkey -in {name}.key -noout -text_pub"))
                self.assertEqual(self.sh(f"openssl pkey -in {name}.key -pubout"), self.sh(f"openssl x509 -in {name}.pem -noout -pubkey"))
        self.refused(f"{ASK} --name {WEB} --key-type dsa -o a.pem", "rsa-2048")

    def test_an_ending_gets_its_format_or_a_refusal(self) -> None:
        self.sh(f"{ASK} --name {WEB} --save a.request")
        for number, ask in enumerate((f"{ASK} --name {WEB}", "quorate request sign a.request")):
            self.sh(f"{ask} -o d{number}.der; openssl x509 -inform DER -in d{number}.der; ! grep -q BEGIN d{number}.der")
            self.sh(f"{ask} -o p{number}.p7b")
            self.assertEqual(self.sh(f"openssl pkcs7 -inform DER -in p{number}.p7b -print_certs").count("BEGIN CERTIFICATE"), 2)
            self.refused(f"{ask} -o a.jks", "NAME.p12")
        self.refused("quorate request sign a.request -o a.pfx", "openssl pkcs12 -export")

    def test_pkcs12(self) -> None:
        ask = f"{ASK} --name {WEB} -o web.PFX"
        self.refused(f"setsid -w {ask}", "--passphrase-file")
        self.sh(f"echo 'open sesame' >words; {ask} --passphrase-file words")
        self.assertEqual(self.sh("stat -c '%n %a' web*"), "web.PFX 600\n")
        self.assertIn("chain length: 2", self.sh("keytool -list -v -keystore web.PFX -storepass 'open sesame' -alias web"))
        self.sh(f"openssl pkcs12 -in web.PFX -passin file:words -nodes -out all.pem; openssl verify -trusted {root('ed')} all.pem")
        self.assertEqual(self.sh("openssl pkey -in all.pem -pubout"), self.sh("openssl x509 -in all.pem -noout -pubkey"))
        self.refused(f"{ask} --passphrase-file words --force", "never overwritten")

    def test_no_output_destroys_an_input(self) -> None:
        self.csr(f"/CN={WEB}", "extendedKeyUsage=serverAuth")
        self.sh(f"cp a.csr req.pem; ln -s . here; {ASK} --csr a.csr --save a.request; cp a.request before")
        for line in (f"{ASK} --csr req.pem", f"{ASK} --csr req.pem -o here/req.pem", f"{ASK} --csr - -o req.pem <req.pem",
                     f"{ASK} --csr req.pem --save req.pem", "quorate request sign a.request -o a.request"):
            self.refused(f"{line} --force", "is an input")
        self.sh("cmp a.csr req.pem; cmp a.request before")
