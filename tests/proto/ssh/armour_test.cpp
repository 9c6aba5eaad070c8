#include "proto/ssh/armour.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "crypto/base/hex.h"
#include "proto/ssh/ssh_key.h"
#include "tests/proto/ssh/fixture.h"
#include "tests/support/replaced.h"
#include "tests/support/saved_as.h"

namespace quorate::ssh {
namespace {

using testing::bytes_of_hex;

constexpr std::string_view label = "SSH SIGNATURE";

Bytes some_bytes() {
  Bytes bytes(100);
  for (std::size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<std::uint8_t>(i);
  return bytes;
}

using testing::replaced;

// RFC 4648 section 10.
TEST(Base64, KnowsTheVectorsOfTheRfc) {
  const std::pair<std::string_view, std::string_view> vectors[] = {{"", ""},
                                                                   {"f", "Zg=="},
                                                                   {"fo", "Zm8="},
                                                                   {"foo", "Zm9v"},
                                                                   {"foob", "Zm9vYg=="},
                                                                   {"fooba", "Zm9vYmE="},
                                                                   {"foobar", "Zm9vYmFy"}};
  for (const auto& [plain, encoded] : vectors) {
    EXPECT_EQ(to_base64(bytes_of(plain)), encoded);
    EXPECT_EQ(text_of(from_base64(encoded).value()), plain);
  }
  EXPECT_EQ(to_base64_unpadded(bytes_of("f")), "Zg");
}

TEST(Base64, RefusesEveryOtherFormOfTheSameBytes) {
  for (const std::string_view text :
       {"Zg", "Zg=", "Zh==", "Zg==\n", " Zg==", "Zg== ", "Zm9v=", "Zm9vYmF_", "Z", "Zg==Zg==",
        "    Zm9v", "Zm9v    ", "Zm=vZm9v", "Zm9vZ=9v", "Zm9vZm9=", "Zm9v====", "Zm9v----"}) {
    EXPECT_THAT(from_base64(text), FailsWith(Code::malformed)) << text;
  }
}

TEST(Armour, IsThatOfTheRequestFile) {
  const auto& request = testing::requests()["request"];
  const Bytes bytes = bytes_of_hex(request["request"].get<std::string>());
  const std::string file = request["file"];
  EXPECT_EQ(armour("QUORATE REQUEST", bytes), file);
  EXPECT_EQ(from_armour("QUORATE REQUEST", file, bytes.size()).value(), bytes);
}

TEST(Armour, HoldsTheSameHoweverItWasSaved) {
  testing::expect_same_from_others(
      armour(label, some_bytes()), testing::Blanks::separate, [](const auto& text) {
        return testing::meaning(from_armour(label, text, 1000),
                                [](const Bytes& bytes) { return to_hex(bytes); });
      });
}

TEST(Armour, HasLinesOfAnyLength) {
  const std::string encoded = to_base64(some_bytes());
  for (const std::size_t length : {4u, 64u, 76u, 1000u}) {
    std::string text = "-----BEGIN SSH SIGNATURE-----\n";
    for (std::size_t at = 0; at < encoded.size(); at += length) {
      text += encoded.substr(at, length) + "\n";
    }
    text += "-----END SSH SIGNATURE-----\n";
    EXPECT_EQ(from_armour(label, text, 1000).value(), some_bytes()) << length;
  }
  const std::string good = armour(label, some_bytes());
  EXPECT_EQ(from_armour(label, testing::each(good, "\n", " "), 1000).value(), some_bytes());
}

TEST(Armour, OfAnotherLabelMayStandBeside) {
  const std::string both = armour("QUORATE REQUEST", Bytes{1}) + armour(label, Bytes{2});
  EXPECT_EQ(from_armour("QUORATE REQUEST", both, 10).value(), Bytes{1});
  EXPECT_EQ(from_armour(label, both, 10).value(), Bytes{2});
  EXPECT_TRUE(has_armour(label, both));
  EXPECT_FALSE(has_armour("QUORATE BLAME", both));
}

TEST(Armour, IsRefusedWithTheCause) {
  const std::string good = armour(label, some_bytes());
  const std::pair<std::string, std::string> others[] = {
      {"", "there is no line -----BEGIN SSH SIGNATURE-----"},
      {replaced(good, "BEGIN SSH", "BEGIN QUORATE"), "there is no line"},
      {testing::each(good, "--", "\xe2\x80\x94"), "other dashes"},
      {replaced(good, "END SSH", "END QUORATE"), "a part was lost"},
      {good.substr(0, 150), "a part was lost"},
      {good + good, "more than one"},
      {replaced(good, "AAECAw", "AAECA"), "not valid base64"},
      {replaced(good, "AAECAw", "AAEC*w"), "not valid base64"},
      {armour(label, {}), "not valid base64"},
  };
  for (const auto& [text, cause] : others) {
    const Result<Bytes> bytes = from_armour(label, text, 1000);
    ASSERT_THAT(bytes, FailsWith(Code::malformed)) << text;
    EXPECT_THAT(bytes.error().message, ::testing::HasSubstr(cause)) << text;
  }
}

TEST(Armour, HoldsNoMoreThanTheLimit) {
  const std::string text = armour(label, some_bytes());
  EXPECT_TRUE(from_armour(label, text, 100).has_value());
  EXPECT_THAT(from_armour(label, text, 99), FailsWith(Code::too_large));
  EXPECT_THAT(from_armour(label, text, 10), FailsWith(Code::too_large));
}

TEST(Line, IsTypeBase64AndComment) {
  const Bytes blob = ed25519_blob({});
  const std::string bare = "ssh-ed25519 " + to_base64(blob);
  EXPECT_EQ(to_line(blob, ""), bare);
  EXPECT_EQ(to_line(blob, "alice at home"), bare + " alice at home");
  const auto line = from_line(bare + " alice at home\n", 1000);
  ASSERT_TRUE(line.has_value());
  EXPECT_EQ(line->type, "ssh-ed25519");
  EXPECT_EQ(line->blob, blob);
  EXPECT_EQ(line->comment, "alice at home");
}

TEST(Line, RefusesWhatSshKeygenWouldNotHaveWritten) {
  const std::string encoded = to_base64(ed25519_blob({}));
  const std::string lines[] = {
      "",
      "ssh-ed25519",
      "ssh-ed25519 ",
      "ssh-rsa " + encoded,
      " ssh-ed25519 " + encoded,
      "ssh-ed25519  " + encoded,
      "ssh-ed25519 " + encoded + "\n\n",
      "ssh-ed25519 " + encoded + "\r\n",
      "ssh-ed25519 " + encoded + " tab\there",
      "no-pty ssh-ed25519 " + encoded,
      "ssh-ed25519 AAAA",
      "\xfc AAAAAfw=",  // a type that to_line() would not write
  };
  for (const std::string& line : lines) {
    EXPECT_THAT(from_line(line, 1000), FailsWith(Code::malformed)) << line;
  }
  EXPECT_THAT(from_line("ssh-ed25519 " + encoded, 50), FailsWith(Code::too_large));
}

// But for characters that say nothing, none can change unnoticed.
RC_GTEST_PROP(ArmourProperty, AChangedCharacterIsRefusedOrGivesOtherBytes, (Bytes bytes)) {
  RC_PRE(!bytes.empty());
  const std::string text = armour(label, bytes);
  RC_ASSERT(from_armour(label, text, bytes.size()).value() == bytes);
  const std::size_t first = text.find('\n') + 1;
  const auto at = *rc::gen::inRange<std::size_t>(first, text.find("-----END"));
  const auto character = *rc::gen::inRange('!', '~');
  RC_PRE(text[at] != character && text[at] != '\n' && character != '>');
  std::string changed = text;
  changed[at] = character;
  const auto read = from_armour(label, changed, bytes.size());
  RC_ASSERT(!(read && *read == bytes));
}

}  // namespace
}  // namespace quorate::ssh
