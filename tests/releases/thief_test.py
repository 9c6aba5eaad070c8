"""A thief has the build server: its home, its key and its tokens."""

import re

from guides import JOB, THREE, TOKEN, Case, q

PAIRS = ("alpha,bravo", "alpha,charlie", "bravo,charlie")


class Thief(Case):
    def no_pair_signs(self, arguments, words):
        for pair in PAIRS:
            self.refused(f"quorate sign --force --nodes {pair} {arguments}", words)

    def make_tag(self, name, message):
        self.sh(f"git init; git commit --allow-empty -m {message}; git tag -f -a -m {message} {name}; git cat-file tag {name} >tag")

    def test_what_is_out_stays_also_where_one_node_never_saw_it_and_all_were_killed(self):
        self.make_tag("v7", "good")
        self.make_rpm("hello-out")
        narinfo = self.make_store_paths("hello-out")[1]
        self.sh("echo good >app-7.tar")
        releases = ["--root tags tag", f"--root packages {TOKEN} a.rpm", f"--root cache {TOKEN} cache",
                    f"--root downloads {TOKEN} app-7.tar"]
        for arguments in releases * 2:
            self.sh(f"quorate sign --force --nodes alpha,bravo {arguments}")
        q.kill(*q.names())
        q.start(*q.names())
        self.sh(f"sed 's/^References: /&{'0' * 32}-hello-evil/' {narinfo} >more.narinfo")
        self.no_pair_signs(f"--root cache {TOKEN} more.narinfo", "takes no other content")
        self.make_tag("v7", "evil")
        self.make_rpm("hello-out", "evil")
        self.sh(f"echo evil >app-7.tar; sed -i 's/^NarHash.*/NarHash: sha256:{'0' * 52}/' {narinfo}")
        for arguments in releases:
            self.no_pair_signs(arguments, "takes no other content")
        self.refused("quorate sign --force --root tags --profile replace-a-tag tag", "no group")
        self.sh("""quorate sign --root tags --key $QUORATE_HOME/admin --save tag.request tag; quorate approve --yes tag.request
            quorate request sign --force tag.request; gpg --import tags.asc; git verify-tag $(git mktag <tag.signed)""")

    def test_no_other_suite_or_tag_and_no_tag_as_a_repository(self):
        self.make_release()
        self.sh("sed '1iCodename: security' dists/stable/Release >Release")
        self.no_pair_signs(f"--root archive {TOKEN} Release", "does not allow `security`")
        self.make_tag("latest", "evil")
        self.no_pair_signs("--root tags tag", "does not allow `latest`")
        self.refused(f"sed s/ë/e/ tag | quorate sign --root archive {TOKEN} -", "not a Release field", 2)

    def test_alone_nothing_is_signed_and_the_second_server_approves_only_its_own_build(self):
        self.sh("mkdir good evil")
        for version, build in enumerate(("good", "evil")):
            self.make_release(f"1.{version}")
            self.make_tag("v8", build)
            self.make_rpm("hello", build)
            narinfo = self.make_store_paths(build)[1]
            self.sh(f"cp dists/stable/Release tag a.rpm {build}; cp {narinfo} {build}/a.narinfo; echo {build} >{build}/app")
        for kind, file, made in (("apt", "Release", "InRelease"), ("git", "tag", "tag.signed"), ("rpm", "a.rpm", "a.rpm"),
                                 ("sums", "app", "SHA256SUMS.asc"), ("nix", "a.narinfo", "a.narinfo"),
                                 ("minisign", "app", "app.minisig")):
            with self.subTest(kind):
                sign = f"quorate sign --root approved-{kind}"
                self.sh(f"quorate root create approved-{kind} --purpose {kind} {THREE}; {sign} --force --save evil.request evil/{file}")
                self.refused(f"quorate approve --yes --file {'good' if kind == 'sums' else 'good/' + file} evil.request",
                             "is not what the request names")
                self.refused("quorate approve --yes --key $QUORATE_HOME/requester evil.request", "their own request")
                self.refused(f"quorate request sign --file evil/{file} evil.request", "waits for approvals")
                approve, finish = re.search("run `(.*)`, then `(.*)`", self.sh(f"{sign} good/{file}", 1)).groups()
                self.sh(f"{approve.replace('THEIR-OWN', 'good/' + file)} --yes; {finish}")
                self.assertEqual(self.traced(f"good/{made}")["approved_by"], ["approver"])

    def test_what_one_victim_was_shown_leads_to_the_request_and_its_text(self):
        self.make_release("6.6")
        self.sh(rf"quorate sign --root archive {TOKEN} dists/stable/Release; sed -i 's/^Suite: stable/& \r/' dists/stable/InRelease")
        self.sh(self.apt(version="6.6") + "\ncp machine/var/lib/apt/lists/*InRelease shown")
        found = self.traced("shown")
        self.assertEqual((found["root"], found["asked_by"]), ("archive", [JOB]))
        self.sh(f"quorate audit statement {found['requests'][0][:16]} | cmp - dists/stable/Release")
        self.refused("sed s/stable/table/ shown | quorate audit trace -", "NOT ACCOUNTED FOR")

    def test_an_honest_text_hidden_in_a_signature_file_does_not_take_the_blame(self):
        self.sh(f"for n in good evil; do echo $n >app-$n; sha256sum app-$n >$n; quorate sign --root downloads {TOKEN} $n; done")
        guilty = self.traced("evil.asc")["requests"]
        self.sh("""(echo x-----BEGIN PGP SIGNED MESSAGE-----; echo; cat good; echo; echo -----BEGIN PGP SIGNATURE-----x
            sed 's/^--/x&/' good.asc) >>evil.asc; sqv --keyring downloads.asc evil.asc evil""")
        self.assertEqual(self.traced("evil.asc")["requests"], guilty)

    def test_what_is_not_signed_in_a_file_hides_nothing(self):
        self.make_rpm("hello-hidden")
        narinfo = self.make_store_paths("hello-hidden")[1]
        self.sh(f"quorate sign --root packages {TOKEN} a.rpm; quorate sign --root cache {TOKEN} cache; printf 'X: 1\\nX:ä\\n' >>{narinfo}")
        package = self.folder / "a.rpm"
        package.write_bytes(package.read_bytes().replace(b"\0\0\1\x0b\0\0\0\7", b"\0\0\1\x0c\0\0\0\7", 1))
        self.traced("a.rpm")
        self.traced(narinfo)
