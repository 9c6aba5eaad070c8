// Keys as people's files hold them. ssh-keygen makes them, writes them in other forms, and carries
// out what the messages advise.

#include "proto/ssh/key_text.h"

#include <gmock/gmock.h>

#include "tests/proto/ssh/fixture.h"
#include "tests/support/saved_as.h"

namespace quorate::ssh {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using testing::TemporaryFolder;

std::string key_file() { return testing::root_key().line("alice at home") + "\n"; }

TEST(KeyText, MeansTheSameHoweverItWasSaved) {
  testing::expect_same_from_others(key_file(), testing::Blanks::separate, [](const auto& text) {
    return testing::meaning(read_key_line(text),
                            [](const Line& line) { return to_line(line.blob, line.comment); });
  });
}

TEST(KeyText, CertificatesMeanTheSameHoweverTheyWereSaved) {
  const std::string file = to_line(testing::signed_by_root(testing::good_fields()), "c") + "\n";
  testing::expect_same_from_others(file, testing::Blanks::separate, [](const auto& text) {
    return testing::meaning(read_certificate(text), [](const ParsedCertificate& certificate) {
      return std::to_string(certificate.serial) + certificate.fields.key_id;
    });
  });
}

TEST(KeyText, IsReadBehindOptionsAndHosts) {
  const std::string line = testing::root_key().line("c");
  for (const std::string front :
       {"no-pty", "restrict,command=\"echo AAAA \\\" b\",from=\"10.0.0.0/8, ::1\"",
        "server.example,10.1.2.3", "[server.example]:2222",
        "|1|aGFzaA==|aGFzaA==", "CERT-authority"}) {
    EXPECT_EQ(read_key(front + " " + line).value(), testing::root_key()) << front;
  }
  EXPECT_EQ(read_key("# ssh-rsa AAAA\n" + line).value(), testing::root_key());
}

TEST(KeyText, CommentsOfDomainAccountsAndOthersStay) {
  const std::string line = testing::root_key().line("CORP\\alice \"at\"  caf\xc3\xa9");
  EXPECT_EQ(read_key_line(line + "\r\n")->comment, "CORP\\alice \"at\"  caf\xc3\xa9");
  EXPECT_EQ(read_key_line(line + "\x1b[2J")->comment, "CORP\\alice \"at\"  caf\xc3\xa9 [2J");
}

std::string why_refused(const std::string& text) {
  const Result<PublicKey> key = read_key(text);
  if (key) return "accepted";
  EXPECT_EQ(key.error().code, Code::malformed);
  return key.error().message;
}

TEST(KeyText, SeveralKeysOrHalfOfOneAreRefused) {
  const std::string line = testing::root_key().line("c");
  EXPECT_THAT(why_refused(line + "\n" + line), HasSubstr("several keys"));
  EXPECT_THAT(why_refused(line.substr(0, 50) + "\n" + line.substr(50)), HasSubstr("broken in two"));
  EXPECT_THAT(why_refused(line.substr(0, 60)), HasSubstr("is incomplete"));
  EXPECT_THAT(read_key_line(line.substr(0, 60)), FailsWith(Code::malformed));
  EXPECT_THAT(why_refused("\n# c\n"), HasSubstr("nothing in it"));
  EXPECT_THAT(why_refused("alice"), HasSubstr("id_ed25519.pub"));
  EXPECT_THAT(why_refused(to_line(testing::signed_by_root(testing::good_fields()), "")),
              HasSubstr("a certificate"));
  EXPECT_THAT(read_key(line.substr(0, 8)), FailsWith(Code::malformed));
}

// Of a refusal: the command that it advises, for this file.
std::string advised(const std::string& message, const std::string& file) {
  const std::size_t begin = message.find('`') + 1;
  std::string command = message.substr(begin, message.find('`', begin) - begin);
  return command.replace(command.find("FILE"), 4, file);
}

TEST(KeyText, OtherFormsAreNamedAndTheAdviceWorks) {
  const TemporaryFolder folder;
  const auto made = folder.run(
      "ssh-keygen -q -t rsa -b 2048 -N '' -f key && ssh-keygen -e -f key.pub >rfc4716 && "
      "ssh-keygen -e -m PEM -f key.pub >pem && ssh-keygen -e -m PKCS8 -f key.pub >pkcs8 && "
      "cp key old && ssh-keygen -q -p -m PEM -N '' -f old && "
      "cp key new && ssh-keygen -q -p -m PKCS8 -N '' -f new");
  ASSERT_EQ(made.exit, 0) << made.output;
  const PublicKey key = read_key(folder.read("key.pub")).value();
  for (const std::string file : {"rfc4716", "pem", "pkcs8", "key", "old", "new"}) {
    const std::string text = folder.read(file);
    const std::string message = why_refused(text);
    const auto converted = folder.run(advised(message, file));
    EXPECT_EQ(converted.exit, 0) << file << ": " << message << converted.output;
    EXPECT_EQ(read_key(converted.output), key) << file << ": " << message;
    EXPECT_THAT(message, Not(HasSubstr(text.substr(text.find('\n') + 1, 16)))) << file;
    for (const testing::SavedAs& saved :
         testing::saved_by_others(text, testing::Blanks::separate)) {
      if (!saved.cause.empty()) continue;
      EXPECT_EQ(why_refused(saved.text), message) << file << saved.how;
    }
  }
  EXPECT_THAT(
      why_refused("PuTTY-User-Key-File-3: ssh-ed25519\nEncryption: none\nComment: alice\n"
                  "Public-Lines: 2\nAAAAC3NzaC1lZDI1NTE5AAAAIDe0TCjYM\nPrivate-Lines: 1\nAAAA\n"),
      HasSubstr("puttygen FILE -O public-openssh"));
}

TEST(KeyText, EveryKindThatSshKeygenMakesIsRead) {
  const TemporaryFolder folder;
  for (const std::string type :
       {"ed25519", "ecdsa -b 256", "ecdsa -b 384", "ecdsa -b 521", "rsa"}) {
    ASSERT_EQ(folder.run("rm -f k k.pub; ssh-keygen -q -N '' -f k -t " + type).exit, 0);
    const Result<PublicKey> key = read_key(folder.read("k.pub"));
    ASSERT_TRUE(key.has_value()) << type << ": " << key.error().message;
    EXPECT_THAT(folder.run("ssh-keygen -l -f k.pub").output, HasSubstr(key->fingerprint()));
  }
}

}  // namespace
}  // namespace quorate::ssh
