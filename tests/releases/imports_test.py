"""Keys that their own tools made come in, and their users notice nothing."""

from guides import THREE, WRAPPERS, Case, q


class Imports(Case):
    def bring(self, kind):
        self.sh(f"quorate root import old-{kind} --purpose {kind} {THREE} --from secret --destroy-key")

    def test_apt_updates_before_and_after_with_the_same_keyring(self):
        key = self.make_gpg_key("Old Archive <old@example.org>")
        self.make_release()
        self.sh(f"gpg -a --export {key} >old.asc; gpg -u {key} --clearsign -o dists/stable/InRelease dists/stable/Release")
        self.sh(self.apt(keyring="old.asc"))
        self.sh(f"cp dists/stable/InRelease before; gpg --export-secret-keys {key} >secret; gpg --batch --yes --delete-secret-keys {key}")
        self.refused(f"quorate root import blind --purpose minisign {THREE} --from secret --keep-key", "keys of minisign", 2)
        self.sh("cp -a $QUORATE_HOME other")
        self.bring("apt")
        self.assertEqual(q.json("root show old-apt")["openpgp_fingerprint"], key)
        self.make_release("2.0")
        sign = "quorate sign --home other --root old-apt dists/stable/Release"
        self.refused(sign, "other/roots/old-apt.public", 2)
        self.sh(f"cp old.asc other/roots/old-apt.public; {sign}; find dists -type f -exec touch -d '1 minute' {{}} +")
        self.sh(self.apt(keyring="old.asc", version="2.0", anew=False))
        self.assertTrue(self.traced("dists/stable/InRelease")["imported"])
        self.refused("quorate audit trace before", "NOT ACCOUNTED FOR")

    def test_an_expired_key_is_named_and_renewed_and_its_old_signatures_hold(self):
        key = self.make_gpg_key("Expired", end="1y")
        self.sh(f"echo >file; gpg --faked-system-time 20250601T000000 -u {key} -b file; gpg --export-secret-keys {key} >secret")
        self.bring("sums")
        self.assertIn("old-sums EXPIRED", self.sh("quorate status"))
        self.assertIn("old-sums EXPIRED", self.sh("quorate sign --root old-sums file; rm SHA256SUMS*"))
        self.sh("""quorate root certify old-sums; quorate root show old-sums --format openpgp >new.asc; quorate sign --root old-sums file
            sqv --keyring new.asc file.sig file; sqv --keyring new.asc SHA256SUMS.asc SHA256SUMS; gpg --import new.asc""")
        self.assertIn("GOODSIG", self.sh("gpg --status-fd 1 --verify SHA256SUMS.asc"))

    def test_a_subkey_goes_on_signing_tags(self):
        key = self.make_gpg_key("With a subkey", usage="cert")
        self.sh(f"gpg --batch --passphrase '' --quick-add-key {key} ed25519 sign; gpg --export-secret-subkeys {key} >secret")
        self.bring("git")
        self.sh(f"""gpg --batch --yes --delete-secret-keys {key}; git init; git commit --allow-empty -m first; unset QUORATE_TOKEN_COMMAND
            git -c gpg.program={WRAPPERS}/gpg tag -u {q.json('root show old-git')['openpgp_fingerprint']}! -m one v1; git verify-tag v1""")
        self.refused("quorate root certify old-git", "primary key", 2)

    def test_nix_and_minisign_keep_name_and_id(self):
        self.sh("nix-store --generate-binary-cache-key old.example.org-7 secret old.pub")
        self.bring("nix")
        self.sh("quorate sign --root old-nix cache\n" + self.nix(self.make_store_paths("old-1")[0], "old.pub"))
        self.sh("minisign -G -W -f -s secret -p old.pub")
        self.bring("minisign")
        self.sh("echo >App; quorate sign --root old-minisign App; minisign -V -p old.pub -m App")
