"""CSRs as other tools write them, and names as people type them."""

from private_ca import P256, THREE, Case, root

WEB = "web.corp.example"
ASK = "quorate x509-cert --root ed -V +1d"


class Input(Case):
    def setUp(self) -> None:
        super().setUp()
        root("ed")

    def csr(self, options: str = P256, subject: str = f"/CN={WEB}") -> str:
        self.sh(f"openssl req -new -utf8 -nodes -keyout a.key -out a.csr -subj '{subject}' {options}")
        return (self.folder / "a.csr").read_text()

    def gives(self, names: str, subject: str = f"CN = {WEB}", file: str = "a.csr") -> str:
        said = self.sh(f"{ASK} --csr {file} -o a.pem --force; openssl verify -x509_strict -trusted {root('ed')} a.pem")
        lines = self.sh("openssl x509 -in a.pem -noout -subject -ext subjectAltName").splitlines()
        self.assertEqual((lines[0], lines[-1].strip()), (f"subject={subject}", names))
        self.assertEqual(self.sh("openssl req -in a.csr -noout -pubkey"), self.sh("openssl x509 -in a.pem -noout -pubkey"))
        return said

    def test_keys_of_every_kind(self) -> None:
        for key in ("-newkey rsa:2048 -sha1", "-newkey ed25519", P256.replace("256", "384"), P256.replace("256", "521")):
            with self.subTest(key):
                self.csr(key)
                self.gives(f"DNS:{WEB}")
        for key, words in (("-newkey rsa:1024", "RSA of 1024 bits"), ("-newkey ed448", "ED448")):
            self.csr(key)
            self.refused(f"{ASK} --csr a.csr", words)

    def test_however_it_was_saved(self) -> None:
        text = self.csr()
        certreq = text.replace("CERTIFICATE", "NEW CERTIFICATE").replace("\n", "\r\n")
        self.sh("openssl req -in a.csr -outform DER -out a.der")
        for saved in (certreq.encode("utf-16"), certreq.encode("utf-16-be"), text.encode("utf-8-sig"), (self.folder / "a.der").read_bytes(),
                      f"0 Grüße,\n{text}\nBob".replace("\n", "\n> ").encode(), text.split("-----")[2].encode(),
                      self.sh("cat a.key; openssl req -in a.csr -text").encode()):
            with self.subTest(saved):
                (self.folder / "saved").write_bytes(saved)
                self.gives(f"DNS:{WEB}", file="saved")

    def test_keytool_asks_and_takes_the_answer(self) -> None:
        tool = "keytool -keystore store -storepass secret -alias web"
        self.sh(f"{tool} -genkeypair -keyalg EC -dname 'CN=Web.Corp.Example, OU=Unknown, C=Unknown'\n"
                f"{tool} -certreq -ext san=dns:{WEB},ip:10.0.0.1 -file a.csr")
        self.gives(f"DNS:{WEB}, IP Address:10.0.0.1")
        self.sh(f"cat a.pem {root('ed')} | {tool} -importcert -noprompt")

    def test_what_is_not_taken_is_named(self) -> None:
        self.csr(f"{P256} -addext subjectAltName=DNS:{WEB} -addext nsComment=hello", "/C=AU/ST=Some-State/O=staff/CN=My Server")
        said = self.gives(f"DNS:{WEB}")
        for words in ("C=AU", "O=staff", "CN=My Server", "nsComment", "--keep-subject"):
            self.assertIn(words, said)

    def test_what_a_csr_is_for_is_given_or_refused_with_the_way_out(self) -> None:
        for extension, way_out, exit in (("basicConstraints=critical,CA:TRUE", "--usage server", 2),
                                         ("extendedKeyUsage=codeSigning", "--usage server", 2),
                                         ("extendedKeyUsage=serverAuth,emailProtection", "--usage server", 2),
                                         (f"subjectAltName=DNS:{WEB},DNS:web", f"--name {WEB}", 2),
                                         (f"subjectAltName=DNS:{WEB},URI:spiffe://corp.example/a", f"--name {WEB}", 1)):
            with self.subTest(extension):
                self.csr(f"{P256} -addext {extension}")
                self.refused(f"{ASK} --csr a.csr --force", way_out, exit)
                self.assertIn("CA:FALSE", self.sh(f"{ASK} --csr a.csr --force {way_out}; openssl x509 -in a.pem -text"))
        self.csr(subject="/CN=nas")
        self.refused(f"{ASK} --csr a.csr --force", "--name", 1)

    def test_the_default_csrs_of_other_tools(self) -> None:
        for line in (f"cfssl print-defaults csr | sed s/example.net/{WEB}/g | sed /www/s/www.{WEB}/www.corp.example/"
                     " | cfssl genkey - | cfssljson -bare a",
                     f"certtool --generate-privkey --outfile k; echo 'cn = {WEB}' >template\n"
                     "certtool --generate-request --load-privkey k --template template --outfile a.csr",
                     f"easy='/usr/share/easy-rsa/easyrsa --batch'; $easy init-pki; $easy --req-cn={WEB} gen-req a nopass\n"
                     "cp pki/reqs/a.req a.csr"):
            with self.subTest(line):
                self.sh(line)
                self.gives(f"DNS:{WEB}, DNS:www.corp.example" if "cfssl" in line else f"DNS:{WEB}")

    def test_a_common_name_alone_is_read_by_its_form(self) -> None:
        for typed, names, subject in (("10.0.0.1", "IP Address:10.0.0.1", ""),
                                      ("requester", "No extensions in certificate", "CN = requester"),
                                      ("BÜCHER.corp.example.", "DNS:xn--bcher-kva.corp.example", "CN = xn--bcher-kva.corp.example")):
            self.csr(subject=f"/CN={typed}")
            self.gives(names, subject)

    def test_what_is_no_good_csr_is_told_why(self) -> None:
        self.csr()
        for made, words in (("cat a.key", "it is a private key"), (f"cat {root('ed')}", "it is a certificate"), (":", "empty"),
                            ("cat a.csr a.csr", "more than one"), ("head -n 3 a.csr", "a part was lost"),
                            ("openssl req -in a.csr -outform DER | LC_ALL=C sed s/web/www/", "signature does not verify"),
                            ("openssl req -in a.csr -outform DER | head -c 99", "damaged")):
            with self.subTest(made):
                self.refused(f"{made} | {ASK} --csr -", words)

    def test_spellings_of_one_name_are_one_name(self) -> None:
        typed = ("WEB.Corp.Example., DNS:web.corp.example,straße.corp.example,XN--STRAE-OQA.corp.example,bu\u0308cher.corp.example,"
                 "*.corp.example,r3--a.corp.example,[2001:DB8::1],2001:0db8:0:0:0:0:0:0001,IP:2001:db8::0.0.0.1")
        self.assertEqual(self.issue("a", f"--name '{typed}' --name '[2001:db8::1]'")["names"],
                         [WEB, "xn--strae-oqa.corp.example", "xn--bcher-kva.corp.example", "*.corp.example", "r3--a.corp.example",
                          "2001:db8::1"])

    def test_a_refusal_names_its_cause_and_leaves_no_file(self) -> None:
        for name, words in ((f"https://{WEB}", "URL"), (f"{WEB}:443", "port"), ("fe80::1%eth0", "zone"),
                            ("010.0.0.1", "010"), ("::ffff:10.0.0.1", "IPv4"), ("a.*.corp.example", "a.*"),
                            ("web.other.example", "scope"), ("Alice@corp.example", "--common-name"),
                            ("xn--a.corp.example", "international")):
            with self.subTest(name):
                self.refused(f"{ASK} --name '{name}' -o a.pem", words)
        self.refused(f"{ASK} --name a.b.corp.example -o a.pem", "a.b.corp.example", 1)
        self.refused(f"{ASK} --name a_b.corp.example -o a.pem", "underscores = true", 1)
        self.refused(f"quorate x509-cert --root ed --name {WEB} -V +2y -o a.pem", "at most 90 d", 1)
        for validity, words in (("+6M", "months"), ("90", "90d"), ("+11y", "3653")):
            self.refused(f"quorate x509-cert --root ed --name {WEB} -V {validity} -o a.pem", words)
        self.assertEqual(list(self.folder.iterdir()), [])

    def test_a_key_is_private_and_never_overwritten(self) -> None:
        self.issue("a", f"--name {WEB}")
        key = self.sh("cat a.key")
        self.refused(f"{ASK} --name {WEB} -o a.pem --force", "a.key exists")
        self.assertEqual(self.sh("stat -c %a a.key; cat a.key"), "600\n" + key)

    def test_terms_are_read_before_a_root_is_made(self) -> None:
        self.assertEqual(self.sh(f"openssl x509 -in {root('ed')} -noout -subject -nameopt utf8,sep_semi_plus_space"),
                         "subject=C=DE; O=Zoë, Inc.; CN=Root ed\n")
        for options, words in (("--subject CN=a", "--scope any"), ("--subject Root --scope any", "is not a subject"),
                               ("--subject 'O=a; CN=b' --scope any", "one value or two"), ("--subject C=Germany --scope any", "C=DE"),
                               ("--subject /CN=a --scope '*.corp.example'", "write corp.example"), ("--algorithm rsa-3072", "root deal"),
                               ("--subject CN=a --scope any --crl https://corp.example/", "http://")):
            with self.subTest(options):
                self.refused(f"quorate root create no --purpose x509-ca {THREE} {options}", words)
