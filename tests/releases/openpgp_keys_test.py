"""RSA roots for OpenPGP, and keys with several user ids. Users keep the keyrings that they had."""

import json
import re
import time

from guides import THREE, WRAPPERS, Case, q

GPG = "gpg --batch --passphrase '' --faked-system-time 20250102T000000"


class RsaRoots(Case):
    def bring(self, kind, key, export="--export-secret-keys"):
        self.sh(f"""gpg -a --export {key} >old.asc; gpg --export {key} >old.gpg; gpg {export} {key} >secret
            gpg --batch --yes --delete-secret-keys {key}
            quorate root import rsa-{kind} --purpose {kind} {THREE} --from secret --destroy-key; test ! -e secret""")
        return q.json(f"root show rsa-{kind}")

    def test_apt_and_gpgv_take_it_also_beside_another_key_and_after_a_reshare(self):
        key = self.make_gpg_key("RSA Archive <rsa@example.org>", "rsa2048")
        self.make_release()
        self.sh(f"gpg -u {key} --clearsign -o before dists/stable/Release")
        root = self.bring("apt", key)
        self.assertEqual((root["openpgp_fingerprint"], root["algorithm"], root["imported"]), (key, "rsa-2048", True))
        sign = "quorate sign --root rsa-apt dists/stable/Release"
        self.sh(f"{sign}; gpgv --keyring $PWD/old.gpg dists/stable/InRelease")
        self.takes_no_changed_bit("gpgv --keyring $PWD/old.gpg dists/stable/Release.gpg dists/stable/Release",
                                  "dists/stable/Release", end=-1)
        self.sh(self.apt(keyring="old.asc"))
        self.assertTrue(self.traced("dists/stable/InRelease")["imported"])
        self.refused("quorate audit trace before", "NOT ACCOUNTED FOR")

        other = self.make_gpg_key("Beside RSA")
        self.sh(f"gpg -a --export {other} >other.asc; {sign} --beside {other}")
        self.sh(self.apt(keyring="old.asc"))
        self.sh(self.apt(keyring="other.asc"))

        self.sh(f"""quorate root certify rsa-apt -V +3y; quorate root reshare rsa-apt --threshold 2 --members alpha,bravo,delta
            {sign} --nodes bravo,delta; quorate root show rsa-apt --format openpgp >new.asc
            sqv --keyring new.asc dists/stable/Release.gpg dists/stable/Release""")
        self.sh(self.apt(keyring="old.asc"))
        q.kill("delta")  # a running node locks its database
        self.assertEqual(self.sh(f"sqlite3 {q.node('delta')}/node.db \"SELECT count(*) FROM root_certificate"
                                 f" WHERE instr(certificate, CAST('RSA Archive' AS BLOB))\""), "1\n")
        q.start("delta")
        self.sh("quorate root certify rsa-apt --revoke retired --yes; quorate root show rsa-apt --format openpgp >new.asc")
        self.assertIn("rsa-apt is REVOKED", self.sh(sign))
        self.refused("sqv --keyring new.asc dists/stable/Release.gpg dists/stable/Release", "revoked")

    def test_rpm_takes_it(self):
        key = self.make_gpg_key("RSA Packages <rpm@example.org>", "rsa4096")
        self.bring("rpm", key)
        self.make_rpm("hello-rsa")
        judge = "rpm --dbpath $PWD/db -D '_pkgverify_level all' --checksig"
        self.sh("rpm --dbpath $PWD/db --import old.asc; cp a.rpm b.rpm")
        self.assertFalse(self.holds(f"{judge} a.rpm"))
        self.sh(f"quorate sign --root rsa-rpm a.rpm source.rpm; {judge} a.rpm source.rpm")
        self.assertIn("RSA/SHA256", self.sh("rpm --dbpath $PWD/db -qp --qf '%{RSAHEADER:pgpsig}' a.rpm"))
        self.sh(f"unset QUORATE_TOKEN_COMMAND; rpmsign -D '__gpg {WRAPPERS}/gpg' -D '_gpg_name {key}' --addsign b.rpm; {judge} b.rpm")
        self.traced("a.rpm")

    def test_a_subkey_signs_tags_and_ends_with_its_primary_key(self):
        key = self.make_gpg_key("With an RSA subkey", usage="cert")
        self.sh(f"{GPG} --quick-add-key {key} rsa3072 sign never; gpg --batch --quick-set-expire {key} 30d")
        subkey = re.findall(r"^fpr:+(\w+)", self.sh(f"gpg --with-colons -k {key}"), re.M)[1]
        self.assertEqual(self.bring("git", key, "--export-secret-subkeys")["openpgp_fingerprint"], subkey)
        self.sh(f"""git init; git commit --allow-empty -m first; unset QUORATE_TOKEN_COMMAND
            git -c gpg.program={WRAPPERS}/gpg tag -u {subkey}! -m one v1; git verify-tag v1; git cat-file tag v1 >tag""")
        self.traced("tag")
        self.assertRegex(self.sh("quorate status"), "key of rsa-git expires on .* with gpg")

    def test_a_dealt_root_signs_lists_under_a_user_id_in_any_language(self):
        self.refused(f"quorate root deal no --purpose minisign {THREE}", "apt, git, sums, rpm or cosign", 2)
        self.sh(f"quorate root deal rsa-sums --purpose sums --algorithm rsa-2048 {THREE}")
        self.refused("quorate root certify rsa-sums 'A \u202eB'", "control or invisible", 2)
        name = 'Jürgen Müller, Inc. (署名) <apt@example.org>'
        self.sh(f"quorate root certify rsa-sums '{name}'; quorate root certify rsa-sums -V +5y")
        self.refused("quorate root certify rsa-sums Zoë", "keeps its first")
        self.sh("""echo >file; quorate sign --root rsa-sums --save list.request file; quorate request sign list.request
            quorate root show rsa-sums --format openpgp >new.asc; sqv --keyring new.asc SHA256SUMS.asc SHA256SUMS; gpg --import new.asc""")
        self.assertIn(f'Good signature from "{name}"', self.sh("gpg --verify SHA256SUMS.asc"))
        self.traced("SHA256SUMS.asc")
        self.traced("list.request")


class UserIds(Case):
    def test_every_live_user_id_is_renewed_and_the_primary_one_stays(self):
        key = self.make_gpg_key("First of three")
        # Only the key's copy can date a signature after the end that follows.
        later = int(time.time()) + 60 * 86400
        self.sh(f"echo >file; gpg --faked-system-time {later} -u {key} -b file")
        self.sh(f"""{GPG} --quick-add-uid {key} 'Zweite Müller'; {GPG} --quick-add-uid {key} Gone
            gpg --batch --faked-system-time 20250103T000000 --quick-revoke-uid {key} Gone
            gpg --batch --faked-system-time 20250104T000000 --quick-set-primary-uid {key} 'Zweite Müller'
            gpg --batch --quick-set-expire {key} 30d; gpg --export-secret-keys {key} >secret
            quorate root import several-ids --purpose sums {THREE} --from secret --keep-key""")
        self.assertIn("key of several-ids expires", self.sh("quorate status"))
        self.sh(f"gpg --export {key} >old.gpg")
        # sqv takes no signature from the future, but judges the key first.
        judge = f"sqv --keyring {{}} --not-after {time.strftime('%Y-%m-%d', time.gmtime(later + 2 * 86400))} file.sig file"
        self.refused(judge.format("old.gpg"), "Expired")
        for options in ("-V +3y", ""):
            said = json.loads(self.sh(f"quorate root certify several-ids {options} --json 2>/dev/null"))
            self.sh("quorate root show several-ids --format openpgp >new.asc; gpg --import new.asc")
            lines = [line.split(":") for line in self.sh(f"gpg --with-colons -k {key} 2>/dev/null").splitlines()]
            self.assertEqual(next(int(line[6] or 0) for line in lines if line[0] == "pub"), said["expires"])
            self.assertEqual(said["expires"] > later, bool(options))
            self.assertEqual([line[9] for line in lines if line[0] == "uid" and line[1] != "r"], ["Zweite Müller", "First of three"])
            self.assertNotIn("Expired", self.sh(judge.format("new.asc"), exit=None))
            self.assertNotIn("key of several-ids", self.sh("quorate status"))
