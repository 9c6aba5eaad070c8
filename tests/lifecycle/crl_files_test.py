"""CRLs as files and at their address, and serials and files as people bring them to `revoke`. OpenSSL judges.

    crl_files_test.py BIN
"""

import functools
import http.server
import pathlib
import re
import sys
import threading
import unittest

from certificate_authority import MEMBERS, TERMS, allow_servers, make_old_ca
from local_quorum import Quorum

GUIDE = pathlib.Path(__file__).parents[2] / "docs/use/revoke.md"


class Served(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


def issue(name, root="tls"):
    """Returns its serial, as OpenSSL shows it."""
    q.run(f"quorate x509-cert --root {root} --name {name}.corp.example -V +30d -o {name}.pem")
    return shown(f"{name}.pem", "-serial")


def shown(file, option):
    return q.run(f"openssl x509 -noout {option} -in {file}").stdout.strip().split("=")[1]


def in_pairs(digits, separator):
    return separator.join(re.findall("..", digits))


def is_revoked(file, how="-CAfile tls.pem -crl_download"):
    judged = q.run(f"no_proxy=127.0.0.1 openssl verify -crl_check {how} {file}", None)
    assert judged.returncode == 0 or "certificate revoked" in judged.stderr, judged.stderr
    return judged.returncode != 0


class Files(unittest.TestCase):
    def assert_both(self, folder):
        q.run(f"cmp q/client/trust/tls.crl {folder}/tls.crl && grep -q 'BEGIN X509 CRL' {folder}/tls.crl && "
              f"openssl crl -in {folder}/tls.crl -outform der | cmp - {folder}/tls.crl.der")

    def test_clients_fetch_it_from_the_address_in_the_certificate(self):
        self.assertIn("NAME.crl.der", created)
        issue("fetched")
        q.run("quorate revoke --renew --to served")
        self.assertFalse(is_revoked("fetched.pem"))
        written = {crl["root"]: crl["written_der"] for crl in q.json("revoke fetched.pem --to served")["crls"]}
        self.assertEqual(written["tls"], "served/tls.crl.der")
        self.assertTrue(is_revoked("fetched.pem"))
        q.run("quorate audit trace served/tls.crl.der")

    def test_a_file_that_is_missing_or_old_is_written_from_the_other(self):
        issue("twin")
        q.run("quorate revoke --renew --to served && cp served/tls.crl.der earlier && quorate revoke twin.pem --to served")
        for damage in ("rm tls.crl.der", "rm tls.crl", f"cp {q.folder}/earlier tls.crl.der", "cp tls.crl tls.crl.der"):
            with self.subTest(damage):
                q.run(f"(cd served && {damage}) && cd q/client/trust && {damage}")
                self.assertFalse(any(crl["renewed"] for crl in q.json("revoke --renew --to served")["crls"]))
                self.assert_both("served")

    def test_a_mirror_gets_both_from_either(self):
        for missing in ("tls.crl", "tls.crl.der"):
            with self.subTest(missing):
                q.run("rm -rf host source mirror; quorate revoke --renew --to source && cp -r q/client host")
                q.run(f"rm host/trust/tls.crl* source/{missing} && quorate trust update --home host --from source --to mirror")
                self.assert_both("mirror")

    def test_the_guides_script_installs_what_is_signed_and_newer(self):
        script = re.search(r"```\n(#!/bin/sh\n.*?)```", GUIDE.read_text(), re.DOTALL)[1]
        script = script.replace("/etc/quorate/tls", "server").replace("http://trust.corp.example/tls.crl", f"{address}/offered")
        (q.folder / "fetch").write_text('systemctl() { test ! -e broken && echo reloaded; }\n' + script)

        def fetch(offered, exit=0):
            return q.run(f"cp {offered} served/offered && no_proxy=127.0.0.1 sh fetch", exit).stdout

        q.run("""set -e; quorate revoke --renew --to served; mkdir server; cp old/ca.pem server/tls.pem; cd old
                 echo 7F >crlnumber; openssl ca -config ca.cnf -gencrl -out 7f.crl
                 sed /crlnumber/d ca.cnf >easy.cnf; openssl ca -config easy.cnf -gencrl -out none.crl""")
        for before in ("true", "cp old/none.crl server/tls.crl", "cp old/7f.crl server/tls.crl"):
            for offered in ("served/old.crl", "served/old.crl.der"):
                with self.subTest(before=before, offered=offered):
                    q.run(f"rm -f server/tls.crl; {before}")
                    self.assertEqual((fetch(offered), fetch(offered)), ("reloaded\n", ""))
                    q.run("cmp served/old.crl server/tls.crl")
        for refused in ("old/7f.crl", "old/none.crl", "old/ca.pem"):
            fetch(refused, 1)
            q.run("cmp served/old.crl server/tls.crl")
        q.run("cp old/7f.crl server/tls.crl")
        fetch("served/tls.crl", 1)  # of another root
        q.run("cmp old/7f.crl server/tls.crl && touch server/broken")
        fetch("served/old.crl", 1)
        q.run("rm server/broken")
        self.assertEqual(fetch("served/old.crl"), "reloaded\n")


class Typed(unittest.TestCase):
    def refused(self, what, words):
        before = q.json("revoke --list")["entries"]
        self.assertIn(words, q.run(f"quorate revoke {what}", 2).stderr)
        self.assertEqual(q.json("revoke --list")["entries"], before)

    def test_a_serial_is_understood_as_programs_show_it(self):
        forms = {"browser": lambda serial: in_pairs(serial, ":"),
                 "vault": lambda serial: "tls:" + in_pairs(serial.lower(), "-"),
                 "windows": lambda serial: "\u200e" + in_pairs(serial.lower(), " "),
                 "step": lambda serial: int(serial, 16),
                 "step-root": lambda serial: f"tls:{int(serial, 16)}",
                 "openssl": lambda serial: f"serial={serial}"}
        typed = " ".join(f"'{form(issue(name))}'" for name, form in forms.items())
        issue("good")
        done = q.run(f"quorate revoke {typed} --to served")
        for name in forms:
            self.assertIn(f"for {name}.corp.example", done.stdout + done.stderr)
        self.assertEqual([name for name in (*forms, "good") if not is_revoked(f"{name}.pem")], ["good"])

    def test_a_mistyped_serial_or_a_fingerprint_enters_nothing(self):
        mistyped = f"{int(issue('kept'), 16) ^ 1:032X}"
        self.refused(f"tls:{mistyped}", "mistyped")
        self.refused(in_pairs(mistyped, ":"), "no ledger")
        fingerprint = shown("kept.pem", "-fingerprint -sha256")
        for form in (fingerprint, fingerprint.replace(":", "").lower(), shown("kept.pem", "-fingerprint -sha1")):
            self.refused(form, "fingerprint")

    def test_under_an_imported_root_decimal_is_never_taken_for_hex_in_silence(self):
        serial = "d3a5caad1c2b4e6f8091a2b3c4d5e6f7"
        q.run(f"openssl x509 -req -in old/good.csr -CA old/ca.pem -CAkey old/ca.key -set_serial 0x{serial} -out long.pem")
        self.refused(f"old:{int(serial, 16)}", f"old:0x{serial}")
        self.assertIn("no ledger", q.run(f"quorate revoke old:0x{serial} --to served").stderr)
        for file in ("long.pem", "old/revoked.pem"):
            self.assertTrue(is_revoked(file, "-CAfile old/ca.pem -CRLfile served/old.crl"))
        self.assertIn("0x1000", q.run("quorate revoke old:4096").stderr)

    def test_every_option_says_what_the_wrong_file_is(self):
        issue("packed")
        q.run("openssl pkcs12 -export -in packed.pem -inkey packed.key -passout pass: -out a@corp.example.p12")
        p12 = "a@corp.example.p12"
        importing = f"root import again {MEMBERS} --keep-key"
        for command, words in (("revoke old/good.csr", "it is a CSR"),
                               (f"revoke {p12}", "pkcs12 -nokeys"),
                               (f"audit trace {p12}", "pkcs12 -nokeys"),
                               (f"x509-cert --renew-in {p12}", "pkcs12 -nokeys"),
                               ("x509-cert --root tls -V +1d --csr old/ca.der -o no.pem", "it is a CRL"),
                               (f"{importing} --from old/ca.key --old-crl none --certificate {p12}", "pkcs12 -nokeys"),
                               (f"{importing} --from old/ca.key --old-crl old/index.txt --certificate old/ca.pem", "easyrsa gen-crl"),
                               (f"{importing} --from old/good.csr --old-crl none --certificate old/ca.pem", "it is a CSR")):
            with self.subTest(command):
                done = q.run(f"quorate {command}", None)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(words, done.stderr)


with Quorum(sys.argv.pop(1)) as q, \
        http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Served, directory=q.folder / "served")) as server:
    threading.Thread(target=server.serve_forever, daemon=True).start()
    address = f"http://127.0.0.1:{server.server_port}"
    q.make(3)
    allow_servers(q, "tls", "old")
    q.start(*q.names())
    created = q.run(f"quorate root create tls {MEMBERS} {TERMS} --algorithm ed25519 --crl {address}/tls.crl.der 2>&1").stdout
    make_old_ca(q, "old", "ed25519")
    q.run(f"""set -e; quorate root show tls --format x509 >tls.pem; openssl crl -in old/ca.crl -outform der -out old/ca.der
              quorate root import old {MEMBERS} --certificate old/ca.pem --old-crl old/ca.der --from old/ca.key --keep-key
              quorate trust draft >trust.toml; quorate trust propose trust.toml; quorate revoke --renew --to served""")
    unittest.main()
