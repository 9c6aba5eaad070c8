"""What real nodes signed, before the tools that users have."""

import json
import re

from guides import JOB, THREE, TOKEN, WRAPPERS, Case, blocks, q


class Apt(Case):
    def test_apt_takes_both_files_and_no_changed_bit(self):
        self.make_deb()
        self.follow("apt-repository.md", "Publish with apt-ftparchive")
        self.follow("apt-repository.md", "Publish with apt-ftparchive")
        inline = "dists/stable/InRelease"
        self.takes_no_changed_bit(self.apt(), inline, self.find(inline, "Date"), self.find(inline, "\n-----BEGIN PGP SIGNATURE"))
        self.takes_no_changed_bit(self.apt(), inline, -80, -40, count=2)
        self.assertEqual(self.traced(inline)["requests"], self.traced("dists/stable/Release.gpg")["requests"])
        self.sh(f"rm {inline}")
        self.takes_no_changed_bit(self.apt(), "dists/stable/Release", count=3)
        self.assertFalse(self.holds(self.apt(keyring="tags.asc")))

    def test_aptly_publishes(self):
        self.make_deb()
        self.sh("aptly repo create example; aptly repo add example pool")
        self.follow("apt-repository.md", "Publish with aptly")
        self.sh(self.apt("../.aptly/public"))
        self.sh("rm ../.aptly/public/dists/stable/InRelease\n" + self.apt("../.aptly/public"))

    def test_reprepro_publishes(self):
        self.make_deb()
        self.sh("mkdir conf; mv pool in; printf 'Codename: stable\\nArchitectures: amd64\\nComponents: main\\n' >conf/distributions")
        self.follow("apt-repository.md", "Publish with reprepro")
        self.sh("reprepro includedeb stable in/*.deb\n" + self.apt())
        self.sh("rm dists/stable/InRelease\n" + self.apt())

    def test_beside_an_rsa_key_either_keyring_serves(self):
        old = self.make_gpg_key("RSA", "rsa2048")
        self.make_release()
        self.sh(f"gpg -a --export {old} >old.asc; quorate sign --root archive {TOKEN} --beside {old} dists/stable/Release")
        self.sh(self.apt())
        self.sh(self.apt(keyring="old.asc"))
        self.traced("dists/stable/InRelease")

    def test_a_release_that_apt_would_read_otherwise_is_refused_with_the_cause(self):
        self.make_release()
        for change, words in ((r"sed 's/^Suite/\r&/'", "control character"), ("iconv -t utf-16", "UTF-16"),
                              ("sed 1iLabel:\\ \u202e", "line 1"),
                              ("sed 1iSIGNED-BY:\\ x", "Signed-By"), ("sed 1G", "empty line"), ("head -c0", "empty")):
            self.refused(f"{change} <dists/stable/Release >Release; quorate sign --root archive {TOKEN} Release", words, 2)
        self.sh("test ! -e InRelease")
        for option in ("-o", "--inline"):
            self.refused(f"cd dists/stable; quorate sign --root archive {TOKEN} {option} ./Release Release", "is the file being signed", 2)


class Project(Case):
    def test_gpg_gpgv_and_sqv_take_the_list_and_no_changed_bit(self):
        self.sh("mkdir dist; echo 1 >dist/app-1.tar; echo 2 >dist/app-1.zip")
        line = re.search("users check with: (.*)", self.follow("project-releases.md", "Sign downloads"))[1]
        self.assertIn("app-1.zip: OK", self.sh(f"cp dist/* .; {line}"))
        self.refused(f"quorate sign --root downloads {TOKEN} dist/*", "--force", 2)
        self.sh(f"quorate sign --root downloads {TOKEN} --force dist/*; cmp SHA256SUMS dist/SHA256SUMS")
        self.sh("gpg --import downloads.asc; gpg --dearmor <downloads.asc >ring; gpg --dearmor <SHA256SUMS.asc >binary")
        for judge in ("sqv --keyring downloads.asc", "gpgv --keyring ./ring", "gpg --verify"):
            self.takes_no_changed_bit(f"{judge} binary SHA256SUMS", "SHA256SUMS", count=30)
            self.takes_no_changed_bit(f"{judge} binary SHA256SUMS", "binary", 2, 14, count=12)
            self.takes_no_changed_bit(f"{judge} binary SHA256SUMS", "binary", -30)

    def test_a_list_that_the_build_wrote_is_signed_as_it_is(self):
        self.sh(f"echo 1 >app-2; sha256sum app-2 >list; quorate sign --root downloads {TOKEN} list")
        self.sh("sqv --keyring downloads.asc list.asc list")
        self.refused(f"sha256sum $PWD/app-2 >other; quorate sign --root downloads {TOKEN} other", "must be relative", 2)
        self.refused(f"echo >'app-3 '; quorate sign --root downloads {TOKEN} app*", "`app-3 `", 2)
        self.refused(f"mkdir in; quorate sign --root downloads {TOKEN} app-2 in", "not their folders", 2)

    def test_gitlab_signs_in_two_jobs_from_a_home_without_a_key(self):
        lines = re.findall(r"^    - (.*)", blocks("project-releases.md", "yaml"), re.M)
        self.sh("mkdir dist .quorate; echo 1 >dist/app-4.tar; cp -r $QUORATE_HOME/ro* .quorate")
        job = "QUORATE_IDENTITY=$(cat $QUORATE_HOME/identity.key); QUORATE_HOME=.quorate\n"
        self.sh(job + "\n".join(lines[1:3]))
        self.refused("quorate request sign --file dits dist.request", "no file dits", 2)
        self.sh(job + ". ./audience.env; TOKEN=$(${QUORATE_TOKEN_COMMAND% *} $AUDIENCE)\n" + "\n".join(lines[3:]))
        self.sh("sqv --keyring downloads.asc dist/SHA256SUMS.asc dist/SHA256SUMS")
        self.assertEqual(self.traced("dist/SHA256SUMS.asc")["asked_by"], [JOB])

    def test_git_verifies_a_tag_and_the_users_own_key_still_signs(self):
        self.sh("git init; git commit --allow-empty -m first; gpg --import tags.asc; unset QUORATE_TOKEN_COMMAND\n"
                + blocks("project-releases.md", "sh", "Sign a tag") + "git verify-tag v1.0; git cat-file tag v1.0 >tag")
        judge = "git -c gpg.program=gpg verify-tag $(git hash-object -w --literally -t tag tag)"
        self.takes_no_changed_bit(judge, "tag", 0, self.find("tag", "-----BEGIN"), count=20)
        self.assertEqual(self.traced("- <tag")["what"], "git tag")
        self.sh(f"PATH={WRAPPERS}:$PATH git tag -u {self.make_gpg_key('Own')} -m own own; git verify-tag own")
        root = q.json("root show tags")["openpgp_fingerprint"]
        self.refused(f"git cat-file commit HEAD | {WRAPPERS}/gpg -bsau {root}", "gpg.format=ssh", 2)
        self.refused(f"{WRAPPERS}/gpg -bsau {root} --sig-notation a@b=c tag", "--sig-notation", 2)
        self.refused(f"{WRAPPERS}/gpg -bsau {root[-16:]} tag", "whole fingerprint", 2)

    def test_git_verifies_commits_and_tags_by_ssh(self):
        self.sh(f"git init; unset QUORATE_TOKEN_COMMAND; PATH={WRAPPERS}:$PATH\n"
                + blocks("project-releases.md", "sh", "Sign commits and tags with SSH signatures") + """
            git tag -s -m one one; echo "zoe@example.org $(quorate root show files --format ssh)" >signers
            git config gpg.ssh.allowedSignersFile signers; git verify-tag one; git cat-file commit HEAD >commit""")
        judge = "git -c gpg.ssh.program=ssh-keygen verify-commit $(git hash-object -w --literally -t commit commit)"
        self.takes_no_changed_bit(judge, "commit", 0, self.find("commit", "gpgsig"))
        self.takes_no_changed_bit(judge, "commit", -12)


class Others(Case):
    def test_rpm_takes_what_we_and_rpmsign_wrote(self):
        self.make_rpm("hello")
        self.sh("rpm --dbpath $PWD/db --import packages.asc; cp a.rpm b.rpm")
        judge = "rpm --dbpath $PWD/db -D '_pkgverify_level all' --checksig"
        self.assertFalse(self.holds(f"{judge} a.rpm"))
        self.sh(f"quorate sign --root packages {TOKEN} a.rpm source.rpm; {judge} a.rpm source.rpm")
        key = q.json("root show packages")["openpgp_fingerprint"]
        self.sh(f"rpmsign -D '__gpg {WRAPPERS}/gpg' -D '_gpg_name {key}' --addsign b.rpm; {judge} b.rpm")
        self.sh(f"quorate sign --root packages {TOKEN} b.rpm; {judge} b.rpm")
        header = (self.folder / "a.rpm").read_bytes().index(b"\x8e\xad\xe8\x01", 100)
        self.takes_no_changed_bit(f"{judge} a.rpm", "a.rpm", header, count=20)
        self.assertEqual(self.traced("a.rpm")["asked_by"], [JOB])

    def test_minisign_takes_file_and_comment(self):
        self.sh(f"seq 99999 >App; quorate sign --root app {TOKEN} --comment 'file:App version:2' App")
        self.takes_no_changed_bit("minisign -V -H -m App", "App")
        self.takes_no_changed_bit("minisign -V -H -m App", "App.minisig", self.find("App.minisig", "\n") + 1, -5, count=20)
        self.sh(f"""quorate sign --root app {TOKEN} --tauri App; base64 -d App.sig >inner
            quorate root show app --format tauri | base64 -d >tauri.pub; minisign -V -p tauri.pub -x inner -m App
            quorate audit pull; quorate audit verify""")
        self.assertEqual(self.traced("App.sig")["asked_by"], [JOB])
        self.refused("sed -i s/version:2/version:9/ App.minisig; quorate audit trace App.minisig", "NOT ACCOUNTED FOR")
        self.refused(f"quorate sign --root app {TOKEN} --force --comment 'file:App and more' App", "comments:")

    def test_nix_takes_a_closure_and_only_what_is_new_is_signed(self):
        path, narinfo = self.make_store_paths(*(f"hello-{n}" for n in range(9)), "world-1")
        self.assertFalse(self.holds(self.nix(path)))
        self.assertIn("10 signed", self.sh(f"OUT_PATHS={path}\n" + blocks("nix-cache.md", "sh", "Sign after each build")))
        for field in ("NarHash: sha256:", "NarSize: ", "References: ", "org-1:"):
            at = self.find(narinfo, field) + len(field)
            self.takes_no_changed_bit(self.nix(path), narinfo, at, at + 3, count=2)
        self.assertEqual(self.traced(narinfo)["what"], "Nix store path")
        self.make_store_paths("glibc-2", "hello-new")
        counts = json.loads(self.sh(f"quorate sign --root cache --key-name cache.example.org-1 {TOKEN} --json cache 2>/dev/null", 1))
        self.assertEqual((counts["signed"], counts["signed_before"], counts["not_signed"]), (1, 10, 1))

    def test_a_certificate_is_renewed_handed_on_and_revoked(self):
        self.sh(f"quorate root create ending --purpose sums {THREE}; echo >file; quorate sign --root ending file")
        self.refused("quorate root show ending --format openpgp", "quorate root certify", 2)
        self.refused("quorate root certify ending Thief --admin-key $QUORATE_HOME/requester", "administrator")
        judge = "quorate root show ending --format openpgp >key; sqv --keyring key SHA256SUMS.asc SHA256SUMS"
        self.assertIn("key of ending expires", self.sh("quorate root certify ending First -V +30d; quorate status"))
        self.assertNotIn("key of ending", self.sh("quorate root certify ending -V +3y; quorate status"))
        self.refused("quorate root certify ending Second", "keeps its first")
        self.sh("quorate root certify ending --revoke compromised -o safe.asc\n" + judge)
        self.assertFalse(self.holds("sqv --keyring safe.asc SHA256SUMS.asc SHA256SUMS"))
        self.sh("quorate root reshare ending --threshold 2 --members alpha,bravo,delta")
        q.kill("delta")
        self.addCleanup(q.start, "delta")
        self.assertEqual(self.sh(f"sqlite3 {q.node('delta')}/node.db 'SELECT count(*) FROM root_certificate'"), "1\n")
        self.refused("quorate root certify ending --revoke compromised", "--yes", 2)
        self.sh("quorate root certify ending --revoke compromised --yes")
        self.refused(judge, "revoked")
