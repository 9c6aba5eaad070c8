// What a quorum signs, judged by the stock tools that will have to accept it.

#include <gmock/gmock.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "proto/ssh/ssh_certificate.h"
#include "tests/end_to_end/dev_quorum.h"
#include "tests/end_to_end/sshd.h"
#include "tests/support/places.h"

namespace quorate::testing {
namespace {

using ::testing::HasSubstr;

class Artifacts : public DevQuorum {
 protected:
  void SetUp() override {
    DevQuorum::SetUp();
    ASSERT_EQ(run("rm -f key*; ssh-keygen -q -t ed25519 -N '' -C somebody -f key").exit, 0);
  }
  static Ended certify(const std::string& options = "") {
    return run("quorate ssh-cert --root ssh-users -I alice@laptop -n alice -V +8h " + options +
               " key.pub");
  }
};

TEST_F(Artifacts, SshKeygenVerifiesASignedFile) {
  shell().write("note.txt", "a note\n");
  const Ended signed_file = sign("note.txt");
  ASSERT_EQ(signed_file.exit, 0) << shown(signed_file);
  expect_verified("note.txt");

  const auto json = nlohmann::json::parse(signed_file.out);
  EXPECT_EQ(json["written"], "note.txt.sig");
  EXPECT_EQ(json["signers"].size(), 2u);

  shell().write("note.txt", "another note\n");
  EXPECT_NE(
      run("ssh-keygen -Y verify -f allowed_signers -I files -n file -s note.txt.sig <note.txt")
          .exit,
      0);
}

TEST_F(Artifacts, AnEmptyFileAndALargeOneAreSignedToo) {
  shell().write("empty", "");
  ASSERT_EQ(run("head -c 20000000 /dev/urandom >large").exit, 0);
  for (const char* file : {"empty", "large"}) {
    const Ended ended = sign(file);
    EXPECT_EQ(ended.exit, 0) << shown(ended);
    expect_verified(file);
  }
}

TEST_F(Artifacts, GitsNamespaceIsAllowedAndOthersAreRefusedByEveryNode) {
  shell().write("note.txt", "a note\n");
  EXPECT_EQ(sign("note.txt", "--namespace git").exit, 0);
  EXPECT_EQ(
      run("ssh-keygen -Y verify -f allowed_signers -I files -n git -s note.txt.sig <note.txt").exit,
      0);
  const Ended refused = sign("note.txt", "--namespace mail");
  EXPECT_EQ(refused.exit, 1) << shown(refused);
  EXPECT_EQ(count_of("namespace_not_allowed", refused), 2u);
}

TEST_F(Artifacts, SshKeygenReadsACertificateAsItWasAskedFor) {
  const Ended ended = certify("-O no-pty -O source-address=127.0.0.0/8");
  ASSERT_EQ(ended.exit, 0) << shown(ended);
  const Ended read = run("ssh-keygen -L -f key-cert.pub");
  ASSERT_EQ(read.exit, 0) << shown(read);
  EXPECT_THAT(read.out, HasSubstr("Type: ssh-ed25519-cert-v01@openssh.com user certificate"));
  EXPECT_THAT(read.out, HasSubstr("Key ID: \"alice@laptop\""));
  EXPECT_THAT(read.out, HasSubstr("                alice\n"));
  EXPECT_THAT(read.out, HasSubstr("source-address 127.0.0.0/8"));
  EXPECT_THAT(read.out, HasSubstr("permit-agent-forwarding"));
  EXPECT_THAT(read.out, ::testing::Not(HasSubstr("permit-pty")));
  const Ended fingerprint = run("quorate root show ssh-users --format ssh | ssh-keygen -l -f -");
  const std::string hash = fingerprint.out.substr(0, fingerprint.out.find(" ssh-users"));
  EXPECT_THAT(read.out, HasSubstr(hash.substr(hash.find("SHA256:"))));
}

TEST_F(Artifacts, AKeyAsWindowsSavesItIsCertifiedForWhoeverSignsWithACertificate) {
  ASSERT_EQ(run("rm -f key*; ssh-keygen -q -t ecdsa -b 256 -N '' -C 'CORP\\alice' -f key && "
                "sed -i 's/$/\\r/' key.pub && ssh-keygen -q -t ed25519 -N '' -f ca && "
                "cp d/client/requester d/client/requester.pub . && "
                "ssh-keygen -q -s ca -I x -n x requester.pub")
                .exit,
            0);
  const Ended ended = certify("--key requester-cert.pub");
  ASSERT_EQ(ended.exit, 0) << shown(ended);
  const Ended read = run("ssh-keygen -L -f key-cert.pub");
  EXPECT_THAT(read.out, HasSubstr("Type: ecdsa-sha2-nistp256-cert-v01@openssh.com user"));
  EXPECT_THAT(shell().read("key-cert.pub"), ::testing::EndsWith(" CORP\\alice\n"));
}

TEST_F(Artifacts, SshdLetsTheCertificateInAndTrustsNothingButTheRoot) {
  ASSERT_EQ(run("quorate root show ssh-users --format ssh >user_ca.pub").exit, 0);
  const Sshd sshd(shell(), "user_ca.pub", "alice");
  EXPECT_NE(run(sshd.login("key", "true")).exit, 0) << "without a certificate";

  const Ended ended = certify();
  ASSERT_EQ(ended.exit, 0) << shown(ended);
  const Ended login = run(sshd.login("key", "echo inside"));
  EXPECT_EQ(login.exit, 0) << shown(login) << sshd.log();
  EXPECT_EQ(login.out, "inside\n");

  ASSERT_EQ(run("quorate ssh-cert --root ssh-users -I alice -n deploy -V +8h key.pub").exit, 0);
  EXPECT_NE(run(sshd.login("key", "true")).exit, 0) << "as deploy, whom sshd does not map";
}

// The fenced blocks of a page that say this language, in its order, with /etc/ssh as the folder
// etc.
std::vector<std::string> blocks_of(const std::string& page, const std::string& language,
                                   const std::string& folder) {
  std::ifstream in(places::tree() + "/docs/use/" + page);
  std::vector<std::string> blocks;
  bool is_inside = false;
  for (std::string line; std::getline(in, line);) {
    if (is_inside && line == "```") {
      is_inside = false;
    } else if (is_inside) {
      const std::size_t at = line.find("/etc/ssh");
      blocks.back() +=
          (at == std::string::npos ? line : line.replace(at, 8, folder + "/etc")) + "\n";
    } else if (line == "```" + language) {
      is_inside = true;
      blocks.emplace_back();
    }
  }
  return blocks;
}

TEST_F(Artifacts, AHostWithACertificateIsKnownToWhoeverTrustsTheRoot) {
  const std::string folder = shell().folder().string();
  ASSERT_EQ(run("quorate root show ssh-users --format ssh >user_ca.pub; mkdir -p etc; "
                "ssh-keygen -q -t ed25519 -N '' -f etc/ssh_host_ed25519_key")
                .exit,
            0);
  const auto commands = blocks_of("host-certificates.md", "sh", folder);
  const auto rules = blocks_of("host-certificates.md", "toml", folder);
  const auto settings = blocks_of("host-certificates.md", "sshd_config", folder);
  ASSERT_EQ(commands.size(), 3u);
  ASSERT_EQ(rules.size(), 1u);
  ASSERT_EQ(settings.size(), 1u);
  const Ended created = run(commands[0]);
  ASSERT_EQ(created.exit, 0) << shown(created);
  set_policy({"alpha", "bravo", "charlie"},
             shell().read("d/nodes/alpha/policy.toml") + "\n" + rules[0]);
  for (const std::string& command : {commands[1], commands[2]}) {
    const Ended ended = run(command);
    ASSERT_EQ(ended.exit, 0) << shown(ended);
  }

  ASSERT_EQ(certify().exit, 0);
  const auto login = [&](const Sshd& sshd, const std::string& name) {
    return run("ssh -F none -p " + sshd.port() +
               " -i key -o IdentitiesOnly=yes -o IdentityAgent=none -o BatchMode=yes "
               "-o StrictHostKeyChecking=yes -o GlobalKnownHostsFile=none "
               "-o UserKnownHostsFile=etc/ssh_known_hosts -o HostKeyAlias=" +
               name + " \"$(id -un)\"@127.0.0.1 'echo inside'");
  };
  {
    const Sshd sshd(shell(), "user_ca.pub", "alice", settings[0]);
    const Ended known = login(sshd, "db1.example.com");
    EXPECT_EQ(known.out, "inside\n") << shown(known) << sshd.log();
    EXPECT_NE(login(sshd, "db2.example.com").exit, 0) << "the certificate is for db1";
  }

  ASSERT_EQ(run("quorate ssh-cert --root hosts -I all -n '*.example.com' -V +30d "
                "etc/ssh_host_ed25519_key.pub")
                .exit,
            0);
  // Which ssh takes such a pattern depends on its release.
  const Ended pattern = run("ssh-keygen -L -f etc/ssh_host_ed25519_key-cert.pub");
  EXPECT_NE(pattern.out.find(" *.example.com\n"), std::string::npos) << shown(pattern);
  const Ended refused =
      run("quorate ssh-cert --root hosts -I all -n '*.example.org' -V +30d --json -o x "
          "etc/ssh_host_ed25519_key.pub");
  EXPECT_EQ(count_of("principal_not_allowed", refused), 2u) << shown(refused);
}

TEST_F(Artifacts, SeveralFilesEachGetTheirSignature) {
  shell().write("one.txt", "one\n");
  shell().write("other.txt", "other\n");
  // A key with a passphrase, which is asked for once.
  ASSERT_EQ(
      run("cp d/client/requester locked && chmod 600 locked && ssh-keygen -q -p -P '' -N pass "
          "-f locked && printf '#!/bin/sh\\necho asked >>asked\\necho pass\\n' >askpass && "
          "chmod +x askpass && rm -f asked *.txt.sig")
          .exit,
      0);
  const Ended ended =
      run("export SSH_ASKPASS=$PWD/askpass SSH_ASKPASS_REQUIRE=force; "
          "quorate sign --root files --key locked --json one.txt missing.txt other.txt");
  EXPECT_EQ(ended.exit, 2) << shown(ended);
  const auto files = nlohmann::json::parse(ended.out)["files"];
  ASSERT_EQ(files.size(), 3u);
  EXPECT_EQ(files[0]["written"], "one.txt.sig");
  EXPECT_EQ(files[1]["error"]["code"], "io");
  EXPECT_EQ(files[2]["signers"].size(), 2u);
  expect_verified("one.txt");
  expect_verified("other.txt");
  EXPECT_EQ(shell().read("asked"), "asked\n");

  ASSERT_EQ(run("ssh-keygen -q -t ed25519 -N '' -f key2").exit, 0);
  const Ended keys =
      run("quorate ssh-cert --root ssh-users -I a -n alice -V +8h key.pub key2.pub && "
          "ssh-keygen -L -f key-cert.pub && ssh-keygen -L -f key2-cert.pub");
  EXPECT_EQ(keys.exit, 0) << shown(keys);
}

TEST_F(Artifacts, StandardInputIsSignedToStandardOutput) {
  const Ended ended =
      run("rm -f piped*; echo hello >piped; quorate sign --root files - <piped >piped.sig && "
          "quorate ssh-cert --root ssh-users -I a -n alice -V +8h - <key.pub | ssh-keygen -L -f -");
  EXPECT_EQ(ended.exit, 0) << shown(ended);
  EXPECT_THAT(ended.out, HasSubstr("Key ID: \"a\""));
  expect_verified("piped");
}

TEST_F(Artifacts, APrincipalThatNobodyAllowedIsRefusedByNameCodeAndReason) {
  const Ended ended =
      run("quorate ssh-cert --root ssh-users -I x -n alice,mallory -V +8h --json key.pub");
  EXPECT_EQ(ended.exit, 1) << shown(ended);
  EXPECT_EQ(count_of("principal_not_allowed", ended), 2u);
  EXPECT_THAT(ended.complaints, HasSubstr("mallory"));
  EXPECT_THAT(ended.complaints, HasSubstr("next: "));
  EXPECT_NE(run("test -e key-cert.pub").exit, 0);
}

TEST_F(Artifacts, ALongerLifeThanAllowedIsRefused) {
  EXPECT_EQ(run("quorate ssh-cert --root ssh-users -I x -n alice -V +24h key.pub").exit, 0);
  const Ended ended = run("quorate ssh-cert --root ssh-users -I x -n alice -V +25h --json key.pub");
  EXPECT_EQ(ended.exit, 1) << shown(ended);
  EXPECT_EQ(count_of("validity_not_allowed", ended), 2u);
}

TEST_F(Artifacts, ARootSignsNothingButItsPurpose) {
  shell().write("note.txt", "a note\n");
  const Ended file = run("quorate sign --root ssh-users --force note.txt");
  EXPECT_EQ(file.exit, 2) << shown(file);
  EXPECT_THAT(file.complaints, HasSubstr("purpose ssh-user-ca"));
}

TEST_F(Artifacts, ASavedRequestGivesOneCertificateFromAnyTwoNodes) {
  const Ended saved = certify("--save alice.request");
  ASSERT_EQ(saved.exit, 0) << shown(saved);
  ASSERT_EQ(
      run("(echo Hello,; sed 's/^/> /; s/$/\\r/' alice.request) >mail; mv mail alice.request").exit,
      0);
  const Ended fields = run("quorate request show alice.request");
  EXPECT_EQ(fields.exit, 0);
  EXPECT_THAT(fields.out, HasSubstr("alice@laptop"));

  std::vector<ssh::ParsedCertificate> certificates;
  for (const char* pair : {"alpha,bravo", "bravo,charlie"}) {
    const Ended ended =
        run(std::string("quorate request sign alice.request --force --json -o key-cert.pub "
                        "--nodes ") +
            pair);
    ASSERT_EQ(ended.exit, 0) << shown(ended);
    EXPECT_EQ(run("ssh-keygen -L -f key-cert.pub").exit, 0);
    certificates.push_back(
        ssh::ParsedCertificate::parse_line(shell().read("key-cert.pub")).value());
  }
  const auto& [one, other] = std::tie(certificates[0], certificates[1]);
  EXPECT_EQ(one.fields, other.fields);
  EXPECT_EQ(one.nonce, other.nonce);
  EXPECT_EQ(one.serial, other.serial);
  EXPECT_EQ(one.ca, other.ca);
  EXPECT_TRUE(one.signature_valid);
  EXPECT_TRUE(other.signature_valid);
  EXPECT_NE(one.signature, other.signature);  // different nodes, different nonces
}

TEST_F(Artifacts, ASavedFileRequestVerifiesToo) {
  shell().write("note.txt", "a note\n");
  ASSERT_EQ(
      run("rm -f note.txt.*; quorate sign --root files --save note.txt.request note.txt").exit, 0);
  const Ended ended = run("quorate request sign note.txt.request --nodes alpha,charlie");
  ASSERT_EQ(ended.exit, 0) << shown(ended);
  expect_verified("note.txt");
}

TEST_F(Artifacts, OpensslReadsTheRootsKey) {
  const Ended ended =
      run("quorate root show files --format pem | openssl pkey -pubin -noout -text");
  EXPECT_EQ(ended.exit, 0) << shown(ended);
  EXPECT_THAT(ended.out, HasSubstr("ED25519 Public-Key"));
}

TEST_F(Artifacts, ARootThatNoPolicyNamesSignsForNobody) {
  const Ended created =
      run("quorate root create packages --purpose file --algorithm ed25519 --threshold 3 "
          "--members alpha,bravo,charlie");
  ASSERT_EQ(created.exit, 0) << shown(created);
  EXPECT_THAT(created.complaints, HasSubstr("warning: every member is needed"));
  EXPECT_THAT(run("quorate root list").out, HasSubstr("packages"));
  shell().write("note.txt", "a note\n");
  const Ended refused = run("quorate sign --root packages --force --json note.txt");
  EXPECT_EQ(refused.exit, 1);
  EXPECT_GE(count_of("requester_not_allowed", refused), 1u) << shown(refused);
}

}  // namespace
}  // namespace quorate::testing
