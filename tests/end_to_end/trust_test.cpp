// Who is revoked, and which roots there are: by the commands of those who keep a quorum, judged by
// the stock tools and by machines that know nobody.

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "tests/end_to_end/dev_quorum.h"
#include "tests/end_to_end/sshd.h"

namespace quorate::testing {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;

// What is revoked stays revoked: the test of the person who asks for everything comes last.
class Trust : public DevQuorum {
 protected:
  static Ended certify(const std::string& key) {
    return run("rm -f " + key + "*; ssh-keygen -q -t ed25519 -N '' -C somebody -f " + key +
               " && quorate ssh-cert --root ssh-users -I " + key + " -n alice -V +8h " + key +
               ".pub");
  }
  static json json_of(const Ended& ended) { return json::parse(ended.out, nullptr, false); }
  static std::uint64_t number() {
    return json_of(run("quorate revoke --list --json"))["number"].get<std::uint64_t>();
  }
};

TEST_F(Trust, ARevokedCertificateIsRefusedByStockSshd) {
  ASSERT_EQ(run("quorate root show ssh-users --format ssh >user_ca.pub").exit, 0);
  ASSERT_EQ(certify("lost").exit, 0);
  ASSERT_EQ(certify("kept").exit, 0);
  shell().write("revoked_keys", "");
  const std::string target =
      (std::filesystem::canonical(shell().folder()) / "revoked_keys").string();
  const Sshd sshd(shell(), "user_ca.pub", "alice", "RevokedKeys " + target + "\n");
  ASSERT_EQ(run(sshd.login("lost", "true")).exit, 0) << sshd.log();

  const Ended revoked = run("quorate revoke lost-cert.pub");
  ASSERT_EQ(revoked.exit, 0) << shown(revoked);
  const Ended made = run("quorate krl make --to published");
  ASSERT_EQ(made.exit, 0) << shown(made);
  EXPECT_EQ(json_of(run("quorate krl make --renew --json"))["renewed"], false);
  ASSERT_EQ(run("quorate root show revocations --format ssh >revocations.pub").exit, 0);
  // As on a machine that knows no quorum.
  const std::string install =
      "quorate krl install published/revocation.krl ./revoked_keys --home elsewhere --signer "
      "revocations.pub";
  const Ended installed = run(install);
  ASSERT_EQ(installed.exit, 0) << shown(installed);
  // sshd would look elsewhere for a path as it was typed, and deny everybody.
  EXPECT_THAT(installed.out, HasSubstr("`RevokedKeys " + target + "`")) << shown(installed);

  EXPECT_EQ(run("ssh-keygen -Q -f revoked_keys lost-cert.pub").exit, 1);
  EXPECT_EQ(run("ssh-keygen -Q -f revoked_keys kept-cert.pub").exit, 0);
  EXPECT_NE(run(sshd.login("lost", "true")).exit, 0);
  EXPECT_EQ(run(sshd.login("kept", "true")).exit, 0) << sshd.log();

  ASSERT_EQ(run("cp -r published yesterday; quorate revoke kept-cert.pub && quorate krl make --to "
                "published")
                .exit,
            0);
  ASSERT_EQ(run(install).exit, 0);
  const Ended older = run("quorate krl install yesterday/revocation.krl " + target +
                          " --home elsewhere --signer revocations.pub --json");
  EXPECT_EQ(older.exit, 1) << shown(older);
  EXPECT_EQ(json_of(older)["error"]["code"], "older");
  EXPECT_NE(run(sshd.login("kept", "true")).exit, 0) << "nobody brings sshd back";
}

TEST_F(Trust, NothingIsTakenForANameBecauseItIsNothingElse) {
  ASSERT_EQ(run("quorate revoke --renew; for k in bob eve; do ssh-keygen -q -t ed25519 -N '' -C "
                "$k@old -f $k; done")
                .exit,
            0);
  const std::uint64_t before = number();
  for (const char* typed :
       {"./bobb", "bob-cert.pbu", "bob", "ssh-user:17466924387116556552", "requestre", "' '",
        "MD5:16:27:ac:a5:76:28:2d:36:63:1b:56:4d:eb:df:a6:48", "--until 90 requester"}) {
    const Ended refused = run(std::string("quorate revoke ") + typed);
    EXPECT_EQ(refused.exit, 2) << typed << shown(refused);
  }
  EXPECT_EQ(number(), before);

  const Ended revoked = run("quorate revoke ./bob \"$(ssh-keygen -lf eve.pub)\"");
  ASSERT_EQ(revoked.exit, 0) << shown(revoked);
  ASSERT_EQ(run("quorate krl make --to former").exit, 0);
  EXPECT_EQ(run("ssh-keygen -Q -f former/revocation.krl bob.pub").exit, 1);
  EXPECT_EQ(run("ssh-keygen -Q -f former/revocation.krl eve.pub").exit, 1);
}

TEST_F(Trust, APersonAtATerminalIsAskedFirst) {
  ASSERT_EQ(run("quorate revoke --renew").exit, 0);
  const std::uint64_t before = number();
  const auto answer = [](const std::string& word, const std::string& options) {
    return run("echo " + word + " | script -qec 'quorate revoke person:asked" + options +
               "' /dev/null");
  };
  const Ended no = answer("no", "");
  EXPECT_EQ(no.exit, 1) << shown(no);
  EXPECT_THAT(no.out, HasSubstr("person  asked, until"));
  EXPECT_EQ(number(), before);
  const Ended yes = answer("yes", "");
  EXPECT_EQ(yes.exit, 0) << shown(yes);
  EXPECT_EQ(answer("no", " --yes").exit, 0);
  EXPECT_EQ(number(), before + 2);
}

TEST_F(Trust, AKrlThatSomebodyTouchedIsNotInstalled) {
  ASSERT_EQ(
      run("quorate revoke SHA256:$(head -c 32 /dev/urandom | base64 | tr -d =) && quorate krl "
          "make --to touched && quorate root show revocations --format ssh >revocations.pub")
          .exit,
      0);
  ASSERT_EQ(run("printf x >>touched/revocation.krl").exit, 0);
  const Ended ended = run(
      "quorate krl install touched/revocation.krl nowhere_keys --signer revocations.pub --json");
  EXPECT_EQ(ended.exit, 1) << shown(ended);
  EXPECT_EQ(json_of(ended)["error"]["code"], "signature_invalid");
  EXPECT_NE(run("test -e nowhere_keys").exit, 0);
}

TEST_F(Trust, ListsGrowAndAreRenewedBeforeTheyAreDue) {
  const Ended first = run("quorate revoke person:mallory --until 90d --json");
  ASSERT_EQ(first.exit, 0) << shown(first);
  const std::uint64_t before = number();
  EXPECT_EQ(json_of(first)["number"], before);
  EXPECT_EQ(json_of(first)["holders"], 3);
  const Ended too_soon = run("quorate revoke --renew --json");
  EXPECT_EQ(json_of(too_soon)["renewed"], false) << shown(too_soon);
  ASSERT_EQ(run("quorate revoke person:trudy --valid 1s").exit, 0);
  const Ended renewed = run("quorate revoke --renew --json");
  EXPECT_EQ(json_of(renewed)["renewed"], true) << shown(renewed);
  EXPECT_EQ(number(), before + 2);
  const Ended list = run("quorate revoke --list");
  EXPECT_THAT(list.out, HasSubstr("mallory"));
  EXPECT_THAT(list.out, HasSubstr("trudy"));
}

TEST_F(Trust, ANodeThatWasAwayIsBroughtWhatItMissed) {
  stop_node("charlie");
  const Ended ended = run("quorate revoke person:absent --json");
  ASSERT_EQ(ended.exit, 0) << shown(ended);
  EXPECT_EQ(json_of(ended)["holders"], 2);
  ASSERT_EQ(run("quorate dev up --dir d").exit, 0);
  stop_node("alpha");
  const Ended next = run("quorate revoke person:another --json");
  EXPECT_EQ(next.exit, 0) << "charlie signs only what follows on what it holds: " << shown(next);
}

TEST_F(Trust, ABundleIsMadeFollowedAndFollowedUp) {
  ASSERT_EQ(run("quorate trust draft >trust.toml").exit, 0);
  const Ended made = run("quorate trust propose trust.toml --json --to published");
  ASSERT_EQ(made.exit, 0) << shown(made);
  const std::string hash = json_of(made)["sha256"];
  EXPECT_EQ(json_of(made)["holders"], 3);

  // A machine that knows the hash and a folder.
  const std::string other = " --home reader --from published --json";
  const Ended wrong = run("quorate trust init --sha256 " + std::string(64, 'a') + other);
  EXPECT_NE(wrong.exit, 0) << shown(wrong);
  const Ended init = run("quorate trust init --sha256 " + hash + other);
  EXPECT_EQ(json_of(init)["version"], 1) << shown(init);

  ASSERT_EQ(
      run("cp -r published yesterday-s; quorate trust draft | sed 's/^life.*/life = \"60d\"/' "
          ">next.toml && quorate trust propose next.toml --to published")
          .exit,
      0);
  EXPECT_EQ(json_of(run("quorate trust update" + other))["version"], 2);
  EXPECT_EQ(json_of(run("quorate trust update --home reader --from yesterday-s --json"))["version"],
            2)
      << "a rollback";
  EXPECT_EQ(run("quorate trust verify published/bundle-1.json --home reader").exit, 0);

  // Another client of the quorum, which asks the nodes.
  ASSERT_EQ(run("mkdir client2 && cp d/client/roster.toml d/client/identity.key client2").exit, 0);
  const Ended asked = run("quorate trust init --sha256 " + hash + " --home client2 --json");
  EXPECT_EQ(json_of(asked)["version"], 2) << shown(asked);
}

TEST_F(Trust, AStrangersFirstBundleIsNotWhatAClientBeginsWith) {
  const std::string copy = " && cp d/client/roster.toml d/client/identity.key ";
  ASSERT_EQ(run("mkdir stranger newcomer" + copy + "stranger" + copy +
                "newcomer && "
                "ssh-keygen -q -t ed25519 -N '' -C mallory -f mallory")
                .exit,
            0);
  const std::string list_key = json_of(run("quorate root show files --json"))["root_id"];
  std::string key = shell().read("mallory.pub");
  key.erase(key.find('\n'));
  shell().write("theirs.toml",
                "update = \"mallory\"\n[revocation]\nroot = \"lists\"\nlist = \"revoked\"\n"
                "[[root]]\nname = \"lists\"\noperator = \"m\"\ntype = \"ed25519\"\nkey = \"" +
                    list_key +
                    "\"\n[[root]]\nname = \"mallory\"\noperator = \"m\"\ntype = \"ssh\"\nkey = \"" +
                    key + "\"\n");
  const Ended made = run("quorate trust propose theirs.toml --key mallory --home stranger --json");
  ASSERT_EQ(made.exit, 3) << shown(made);  // no node takes it
  const Ended refused = run("quorate trust sign theirs.json --yes --home newcomer");
  EXPECT_EQ(refused.exit, 2) << shown(refused);
  EXPECT_THAT(refused.complaints, HasSubstr("quorate trust init --sha256"));
  EXPECT_NE(run("test -e newcomer/trust/first").exit, 0);
}

TEST_F(Trust, ARevokedPersonGetsNothingAnyMoreAndHerCertificatesGoWithHer) {
  ASSERT_EQ(certify("hers").exit, 0);
  ASSERT_EQ(certify("often").exit, 0);
  ASSERT_EQ(run("cp often-cert.pub first-cert.pub; for i in $(seq 17); do quorate ssh-cert --force "
                "--root ssh-users -I often -n alice -V +1h often.pub || exit 1; done")
                .exit,
            0);
  shell().write("note.txt", "a note\n");
  ASSERT_EQ(sign("note.txt").exit, 0);

  const Ended revoked = run("quorate revoke requester requester@example.com --json");
  ASSERT_EQ(revoked.exit, 0) << shown(revoked);
  const json said = json_of(revoked);
  for (const json& entry : said["added"]) {
    if (entry["type"] == "serial") {
      EXPECT_LT(entry["until"], ::time(nullptr) + 36'000) << entry;
    }
  }
  const Ended refused = sign("note.txt");
  EXPECT_EQ(refused.exit, 1);
  EXPECT_EQ(count_of("revoked", refused), 2u) << shown(refused);

  // She can't take it back, nor renew the list; the administrator goes on.
  EXPECT_EQ(run("quorate krl make").exit, 1);
  ASSERT_EQ(run("quorate krl make --key d/client/admin --to hers-revoked").exit, 0);
  for (const char* certificate : {"hers-cert.pub", "first-cert.pub", "often-cert.pub"}) {
    EXPECT_EQ(run(std::string("ssh-keygen -Q -f hers-revoked/revocation.krl ") + certificate).exit,
              1)
        << certificate;
  }
  EXPECT_EQ(run("ssh-keygen -Q -f hers-revoked/revocation.krl hers.pub").exit, 0)
      << "one key stands for many certificates, and not for one";
}

// Another quorum, whose client holds all that `quorate verify` goes by.
class Attestation : public Trust {
 protected:
  static void SetUpTestSuite() {
    begin("--custody file");
    const Ended made =
        run("quorate trust draft >said.toml && quorate trust propose said.toml && quorate revoke "
            "--renew");
    if (made.exit != 0) throw std::runtime_error("the trust bundle: " + shown(made));
  }
  static constexpr const char* attest =
      "quorate attest --json --force --policy d/client/gateway-policy.toml --aud "
      "https://gateway.dev --res wiki/home --act read -o wiki.json";
  static constexpr const char* verify =
      "quorate verify --policy d/client/gateway-policy.toml wiki.json";
};

TEST_F(Attestation, IsGoodThoughSomebodyElseIsRevokedAtThatMoment) {
  for (int i = 0; i < 5; ++i) {
    const std::string revoke = "quorate revoke --no-ledgers somebody-" + std::to_string(i);
    const Ended during = run(revoke + " >revoked 2>&1 & " + attest +
                             "; attested=$?; wait $! && exit $attested; cat revoked; exit 9");
    ASSERT_EQ(during.exit, 0) << shown(during);
    const Ended verified = run(verify);
    EXPECT_EQ(verified.exit, 0) << shown(verified);
    ASSERT_EQ(run(std::string(attest) + " && " + revoke + "-more").exit, 0);
    const Ended after = run(verify);
    EXPECT_EQ(after.exit, 0) << shown(after);
  }
}

TEST_F(Attestation, HoldsAsDevUpSaysUntilItIsRevoked) {
  const Ended attested = run(attest);
  ASSERT_EQ(attested.exit, 0) << shown(attested);
  const Ended verified = run(verify);
  EXPECT_EQ(verified.exit, 0) << shown(verified);
  EXPECT_THAT(verified.out, HasSubstr("requester may read wiki/home"));
  EXPECT_THAT(verified.out, HasSubstr("not checked: audience, possession"));

  ASSERT_EQ(run("quorate revoke request:" + json_of(attested)["req"].get<std::string>()).exit, 0);
  const Ended revoked = run(verify);
  EXPECT_EQ(revoked.exit, 1) << shown(revoked);
  EXPECT_THAT(revoked.out, HasSubstr("revoked: this very statement"));
}

}  // namespace
}  // namespace quorate::testing
