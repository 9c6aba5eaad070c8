"""What stock tools write is signed as it is, and the same tools take the result."""

import re
import shlex

from guides import APT_LISTS, THREE, TOKEN, WRAPPERS, Case, q

DNF = ("rm -rf root; dnf -y --installroot $PWD/root --releasever 1 --repofrompath ours,$PWD/repo --repo ours --setopt ours.repo_gpgcheck=1"
       " --setopt ours.gpgkey=file://$PWD/packages.asc --setopt ours.skip_if_unavailable=0 makecache")


class Apt(Case):
    def sign(self, change):
        """Returns what was said, and whether Release was left as it was."""
        said = self.sh(f"""cd dists/stable; {change} <../../first >Release; cp Release ../../given
            quorate sign --root archive {TOKEN} Release""")
        self.assertNotIn("W:", self.sh(self.apt()), change)
        self.assertNotIn("W:", self.sh("rm dists/stable/InRelease\n" + self.apt()), change)
        return said, self.holds("cmp given dists/stable/Release")

    def test_apt_takes_every_form(self):
        self.make_release()
        self.sh("cp dists/stable/Release first")
        for change in (r"sed '1iDescription: Müller GmbH\n two'", "sed 1iLabel:", r"sed '$a\\'", "sed s/+0000/-0000/", "head -c-1",
                       r"sed 's/$/\r/'", r"sed 's/^Suite: /suite:\t/'", "sed s/+0000/Z/",
                       """sed "s/^Date.*/Date: $(date -Rud +5sec)/" """):
            self.assertTrue(self.sign(change)[1], change)
        for change in ("sed '1iLabel: '", "sed 's/^SHA256:/& /'"):
            said, is_same = self.sign(change)
            self.assertIn("is rewritten", said)
            self.assertFalse(is_same)

    def test_programs_that_call_gpg_keep_their_trailing_blanks(self):
        self.make_release()
        gpg = f"{WRAPPERS}/gpg -u {q.json('root show archive')['openpgp_fingerprint']}"
        self.sh(f"cd dists/stable; sed -i '1iLabel: ' Release; {gpg} -abo Release.gpg Release; {gpg} --clearsign -o InRelease Release")
        self.sh(self.apt())
        self.sh("rm dists/stable/InRelease; grep -x 'Label: ' dists/stable/Release\n" + self.apt())

    def test_gpg_says_why_it_does_not_overwrite_a_private_key(self):
        gpg = f"{WRAPPERS}/gpg -u {q.json('root show archive')['openpgp_fingerprint']}"
        self.sh("ssh-keygen -q -t ed25519 -N '' -f key; date >Release")
        self.refused(f"{gpg} --yes -abo key Release", "key holds a private key", 2)
        self.sh("ssh-keygen -y -f key")

    def test_the_releases_of_this_machine_and_a_flat_one_are_signed_as_they_are(self):
        self.sh(f"quorate root create mirror --purpose apt {THREE}; quorate root certify mirror Mirror")
        self.sh("quorate root show mirror --format openpgp >mirror.asc; gpg --dearmor <mirror.asc >ring")
        self.make_deb()
        self.sh("apt-ftparchive packages pool >Packages; apt-ftparchive release . >flat; mv flat Release")
        self.refused(f"quorate sign --root archive {TOKEN} Release", "flat repository")
        self.sh("quorate sign --root mirror Release\n" + self.apt(keyring="mirror.asc").replace(" stable main", " ./"))
        if not APT_LISTS:
            self.skipTest("/var/lib/apt/lists has no Release files")
        for path, text in APT_LISTS.items():
            with self.subTest(path):
                (self.folder / "Release").write_bytes(text)
                # Under the sanitizers, a busy machine takes longer than the default timeout for Debian's 150 KB.
                self.sh("quorate sign --root mirror --timeout 120 Release")
                self.sh("gpgv --keyring ./ring Release.gpg Release; gpgv --keyring ./ring InRelease")
                self.assertEqual((self.folder / "Release").read_bytes(), text)


class Sums(Case):
    SIGN = "quorate sign --root lists --force"

    @classmethod
    def setUpClass(cls):
        q.run(f"set -e; quorate root create lists --purpose sums {THREE}; quorate root certify lists Lists\n"
              "quorate root show lists --format openpgp >lists.asc")

    def test_every_list_is_signed_as_it_is(self):
        for number, (tool, name) in enumerate((
                ("sha256sum", "App Setup 1.0.exe"), ("sha256sum -b", "k"), ("sha256sum", "./ö"), ("sha256sum --tag", "k (1)"),
                ("sha512sum", "k"), ("sha512sum --tag", ".k"), ("openssl dgst -sha256 -r", "k"))):
            name = shlex.quote(f"{name}-form{number}")
            self.sh(f"""echo 1 >{name}; {tool} {name} >checksums; cp checksums given; {self.SIGN} checksums; cmp checksums given
                sqv --keyring lists.asc checksums.asc checksums; test ! -e SHA256SUMS""")

    def test_a_list_is_not_listed(self):
        self.sh("echo 1 >listed; sha256sum listed >one; sha512sum listed >two; sha1sum listed >weak")
        self.refused(f"{self.SIGN} weak", "sha512sum", 2)
        self.sh(f"{self.SIGN} one two; test -e one.asc -a -e two.asc -a ! -e SHA256SUMS")

    def test_sha512sums_is_made_also_from_a_saved_request(self):
        self.sh(f"""mkdir dist; echo 1 >'dist/long 1'; echo 2 >dist/long-2; {self.SIGN} --hash sha512 dist/*; cp dist/SHA512SUMS first
            {self.SIGN} --hash sha512 --save long.request dist/*; rm dist/SHA*; quorate request sign --file dist long.request
            cd dist; cmp SHA512SUMS ../first; sqv --keyring ../lists.asc SHA512SUMS.asc SHA512SUMS; sha512sum -c SHA512SUMS""")


class Others(Case):
    def test_git_verifies_unusual_tags_and_a_refusal_reaches_the_terminal(self):
        root = q.json("root show tags")["openpgp_fingerprint"]
        tag = f"env -u QUORATE_TOKEN_COMMAND git -c gpg.program={WRAPPERS}/gpg tag -u {root} -m x"
        self.sh(f"""git init; git commit --allow-empty -m first; gpg --import tags.asc
            {tag} 'v-build#12'; {tag} v-ö; {tag} v-outer v-ö; git verify-tag 'v-build#12' v-ö v-outer""")
        self.sh(f"script -qc '{tag} other 2>/dev/null' screen || true")
        self.assertIn("does not allow `other`", (self.folder / "screen").read_text())

    def test_tauri_finds_the_version_behind_a_tab(self):
        self.sh(f"echo >App-ö; quorate sign --root app {TOKEN} --tauri --app-version 1.2.3 App-ö; base64 -d App-ö.sig >inner")
        self.assertIn("comment: file:App-ö\tversion:1.2.3\n", self.sh("minisign -V -x inner -m App-ö"))
        self.refused(f"echo >'App Setup'; quorate sign --root app {TOKEN} 'App Setup'", "`*` stops at a blank")

    def test_nix_takes_paths_that_begin_with_a_dot(self):
        path, _ = self.make_store_paths(".npmrc", "hello-dotted")
        self.sh(f"quorate root create dotted --purpose nix {THREE}; quorate root show dotted --format nix >dotted.pub")
        self.assertIn("2 signed", self.sh("quorate sign --root dotted cache"))
        self.sh(self.nix(path, "dotted.pub"))

    def test_a_package_has_one_signature_for_rpm_4_and_the_same_for_rpm_6(self):
        self.make_rpm("hello-twice")
        self.sh(f"quorate root create former --purpose rpm {THREE}; quorate sign --root former a.rpm")
        self.sh(f"quorate sign --root packages {TOKEN} a.rpm")
        package = (self.folder / "a.rpm").read_bytes()
        count = int.from_bytes(package[104:108], "big")
        entries = [[int.from_bytes(package[at + n:at + n + 4], "big") for n in (0, 4, 8, 12)] for at in range(112, 112 + 16 * count, 16)]
        (kind, offset, values), = [entry[1:] for entry in entries if entry[0] == 278]
        self.assertEqual((kind, values), (8, 1))
        digits = package[112 + 16 * count + offset:].split(b"\0")[0].decode()
        self.assertEqual(self.sh(f"echo {digits} | base64 -d | od -An -v -tx1 | tr -d ' \\n'"),
                         re.search("=(.*)", self.sh("rpm --nosignature --dbpath $PWD/db -qp --qf '=%{DSAHEADER}' a.rpm"))[1])

    def test_dnf_takes_repomd_and_no_changed_one(self):
        self.make_rpm("hello-indexed")
        self.sh("mkdir repo; mv a.rpm repo; createrepo_c repo")
        self.sh(f"quorate sign --root packages {TOKEN} repo/repodata/repomd.xml\n{DNF}")
        self.assertIn("rpm repository index", self.sh("quorate audit trace repo/repodata/repomd.xml.asc"))
        self.assertFalse(self.holds(f"sed -i 's/<revision>/&1/' repo/repodata/repomd.xml\n{DNF}"))
