"""Certificates and roots that come to their end."""

import functools
import re

from certificate_authority import make_old_ca
from private_ca import REPOSITORY, THREE, Case, quorum, root

RENEW = "quorate x509-cert --renew-in a.pem"


@functools.cache
def old_ca() -> str:
    """Made by OpenSSL, and imported. Its folder."""
    make_old_ca(quorum(), "old-ca", "ed25519")
    quorum().run(f"quorate root import old --purpose x509-ca {THREE} --keep-key --old-crl none"
                 " --from old-ca/ca.key --certificate old-ca/ca.pem")
    return f"{quorum().folder}/old-ca"


class OfAnImportedCa(Case):
    def leaf(self, extensions: str, subject: str = "/CN=api.corp.example", days: int = 30) -> None:
        (self.folder / "extensions").write_text(extensions + "\n")
        self.sh(f"cp {old_ca()}/ca.pem .; openssl req -newkey ed25519 -nodes -keyout a.key -subj {subject} -out a.csr\n"
                f"openssl x509 -req -in a.csr -CA ca.pem -CAkey {old_ca()}/ca.key -days {days} -extfile extensions -out a.pem\n"
                "cp a.pem old")

    def test_subject_names_and_both_usages_are_kept(self) -> None:
        self.leaf("subjectAltName=DNS:api.corp.example,URI:spiffe://corp.example/api", "/OU=Ops/C=DE/CN=api.corp.example")
        same = "openssl x509 -in a.pem -noout -subject -pubkey -ext subjectAltName"
        before = self.sh(same)
        self.assertTrue(self.json("x509-cert --renew-in a.pem --before 31d")["renewed"])
        self.assertEqual(self.sh(same), before)
        self.sh("for as in sslserver sslclient; do openssl verify -CAfile ca.pem -purpose $as a.pem; done")
        self.sh(f"{RENEW} --before 31d --usage server; ! openssl verify -CAfile ca.pem -purpose sslclient a.pem")

    def test_nothing_is_lost_unless_a_flag_asks_for_it(self) -> None:
        names = "subjectAltName=DNS:api.corp.example"
        for extensions, subject, what in ((names + ",RID:1.2.3", "", "'a name of the type registeredID'"),
                                          (names + "\nextendedKeyUsage=serverAuth,codeSigning", "", "'the usage codeSigning'"),
                                          (names + "\ncertificatePolicies=1.2.3", "", "certificatePolicies"),
                                          (names, "/businessCategory=Bank", "businessCategory=Bank"),
                                          (names, "/OU=Sales", "OU=Sales"),
                                          (names + ",URI:spiffe://corp.example/db", "", "URI:spiffe://corp.example/db")):
            with self.subTest(what):
                self.leaf(extensions, subject + "/CN=api.corp.example")
                self.assertIn("--drop", self.sh(f"! {RENEW} --before 31d"))
                self.sh(f"cmp a.pem old; {RENEW} --before 31d --drop {what}; ! cmp a.pem old")

    def test_a_life_of_825_days_is_told_the_way_out(self) -> None:
        self.leaf("subjectAltName=DNS:api.corp.example", days=825)
        self.refused(f"{RENEW} --before 826d", "-V +90d", 1)
        self.sh(f"cmp a.pem old; {RENEW} --before 826d -V +90d; ! cmp a.pem old")

    def test_the_leaf_behind_a_ca_is_renewed_in_its_place(self) -> None:
        self.leaf("subjectAltName=DNS:api.corp.example")
        self.sh("{ echo '<ca>'; cat ca.pem; printf '</ca>\\n<cert>\\n'; cat a.pem; echo '</cert>'; cat a.key; } >a.ovpn\n"
                "cat ca.pem a.pem a.pem >two")
        before = (self.folder / "a.ovpn").read_text()
        self.sh("quorate x509-cert --renew-in a.ovpn --before 60d; sed -n '/<cert>/,$p' a.ovpn | openssl x509 -out new\n"
                "openssl verify -CAfile ca.pem new; ! cmp new old")
        old, new, after = ((self.folder / name).read_text() for name in ("old", "new", "a.ovpn"))
        self.assertEqual(after, before.replace(old, new))
        self.refused("quorate x509-cert --renew-in two", "several leaves")

    def test_der_stays_der_and_the_text_of_openssl_ca_is_written_anew(self) -> None:
        self.sh(f"cp {old_ca()}/ca.pem .; cat {old_ca()}/good.pem >a.pem; openssl x509 -in a.pem -outform der -out a.der; cp a.der old\n"
                f"{RENEW} --before 91d -V +9d; quorate x509-cert --renew-in a.der --before 91d -V +9d\n"
                "openssl x509 -inform der -in a.der -outform der | cmp a.der\n"
                "openssl verify -CAfile ca.pem -verify_hostname good.corp.example a.pem; ! cmp a.der old")
        end = self.sh("openssl x509 -in a.pem -noout -enddate").strip().removeprefix("notAfter=")
        self.assertEqual(re.findall("Not After : (.*)", (self.folder / "a.pem").read_text()), [end])


class Renewal(Case):
    def test_only_serial_and_times_change(self) -> None:
        self.issue("real", "--name b.corp.example,a.corp.example,10.0.0.1 -V -5m:+90d", "rsa")
        self.sh(f"cat real.key real.pem {root('rsa')} >all; chmod 640 all; chown 1:1 all || :; ln -s all a.pem")
        same = ("openssl x509 -in a.pem -noout -text -certopt no_serial,no_validity,no_sigdump; stat -c '%a %u %g %F' all a.pem;"
                "openssl pkey -in a.pem; tail -n 15 a.pem; ls")
        before = self.sh(same)
        renewed = self.json("x509-cert --renew-in a.pem --before 91d --then 'echo reloaded'")
        self.assertEqual(self.sh(same), before)
        self.assertIn(renewed["serial"].upper(), self.sh("openssl x509 -in a.pem -noout -serial"))
        self.assertEqual(renewed["valid_before"] - renewed["valid_after"], 90 * 86400 + 300)
        self.sh(f"openssl verify -x509_strict -trusted {root('rsa')} a.pem")

    def test_a_reload_is_owed_until_it_succeeds(self) -> None:
        self.issue("a", "--common-name requester --organization staff")
        self.sh(f"{RENEW} --then false; cp a.pem old")
        self.sh(f"{RENEW} --before 8d --then 'kill -9 $PPID' || test $? = 137")
        self.sh("cmp a.pem old", 1)
        self.assertIn("ended with 3", self.sh(f"cp a.pem new; ! {RENEW} --then 'exit 3'"))
        self.sh(f"{RENEW} --then 'echo once >>log'; {RENEW} --then 'echo twice >>log'; cmp a.pem new")
        self.assertEqual(self.sh("cat log"), "once\n")

    def test_what_is_revoked_or_refused_stays_as_it_is(self) -> None:
        self.issue("a", "--name a.corp.example")
        self.sh("cp a.pem old")
        self.refused(f"{RENEW} --before 8d -V +91d --then 'touch ran'", "refused", 1)
        self.refused(f"{RENEW} --before 8d --nodes alpha", "too few", 3)
        self.refused(f"quorate revoke a.pem; {RENEW} --before 8d --then 'touch ran'", "is revoked, and is not renewed", 1)
        self.assertEqual(self.sh("cmp a.pem old; ls").split(), ["a.key", "a.pem", "old"])
        self.refused(f"cp {root('ed')} a.pem; {RENEW} --before 11y", "root certify ed")

    def test_the_command_of_the_timer_renews_in_the_last_third(self) -> None:
        self.issue("nginx", "--name a.corp.example -V -5m:+2m")
        unit = (REPOSITORY / "deploy/systemd/quorate-tls@.service").read_text()
        line = re.findall("ExecStart=/usr/bin/(.*)", unit)[0].replace("%i", "nginx").replace("/etc/quorate/tls/", "")
        # The unit's filter of system calls forbids it.
        self.sh("echo 'int fchown() { return -1; }' | cc -shared -x c -o no-chown.so -")
        self.assertIn("try-reload-or-restart nginx.service", self.sh("LD_PRELOAD=./no-chown.so " + line.replace("systemctl", "echo")))
        self.assertIn("not due", self.sh(line.replace("systemctl", "false")))

    def test_no_force_overwrites_a_key(self) -> None:
        self.issue("a", "--name a.corp.example")
        self.sh(f"cat a.key >>a.pem; cp a.pem both; openssl req -new -key a.key -subj /CN=a.corp.example -out a.csr\n"
                f"{RENEW} --before 8d --save a.request")
        for command in ("x509-cert --root ed --csr a.csr -V +1d", "request sign a.request"):
            self.refused(f"quorate {command} --force", "private key")
        self.sh("cmp a.pem both")

    def test_a_root_speaks_up_before_its_end_and_is_renewed(self) -> None:
        said = self.sh(f"quorate root create short --purpose x509-ca {THREE} --subject /CN=Short --scope any -V +30d")
        self.assertIn("3 of 3 shares have signed", said)
        self.assertIn("ends first", self.sh("quorate x509-cert --root short --name a.corp.example -V +90d -o a.pem"))
        for line in ("quorate status --page page", "cat page", "curl -sS http://$PAGE/"):
            self.until(line, "quorate root certify short -V")
        self.q.kill("charlie")
        try:
            renewed = self.q.json("root certify short -V +10y", 3)
        finally:
            self.q.start("charlie")
        self.assertEqual([one["name"] for one in renewed["shares_not_signed"]], ["charlie"])
        self.assertEqual(self.json("root certify short")["valid_before"], renewed["valid_before"])
        self.assertNotIn("root certify", self.sh("quorate status"))
        self.sh("quorate root show short --format x509 --nodes charlie >root.pem\n"
                "openssl verify -x509_strict -trusted root.pem a.pem; quorate x509-cert --renew-in a.pem --before 31d\n"
                f"openssl verify -x509_strict -attime {renewed['valid_after'] + 60 * 86400} -trusted root.pem a.pem")

    def test_a_node_tells_what_ends_next(self) -> None:
        issued = self.issue("a", "--name next.corp.example --nodes alpha,bravo -V +1h")
        self.issue("b", "--common-name requester --nodes alpha,bravo")
        self.until("curl -sS http://$PAGE/", "next.corp.example in ")
        metrics = self.sh("curl -sS http://$PAGE/metrics")
        ends = re.findall(r'quorate_certificate_expiry_timestamp_seconds\{root="ed",name="next.corp.example"\} (.*)', metrics)
        self.assertEqual([float(end) for end in ends], [issued["valid_before"]])
        self.assertIn('quorate_root_expiry_timestamp_seconds{root="ed"}', metrics)
        self.assertNotIn('"requester"', metrics)

    def test_root_show_knows_an_rsa_key(self) -> None:
        self.assertEqual(self.sh(f"openssl x509 -in {root('rsa')} -noout -pubkey"), self.sh("quorate root show rsa --format pem"))
        shown = self.json("root show rsa")
        self.assertEqual((shown["algorithm"], shown["dealt"], shown["terms"]["scope"][0]), ("rsa-2048", True, "corp.example"))
