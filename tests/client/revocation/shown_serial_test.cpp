#include "client/revocation/revocable_x509.h"

#include <gmock/gmock.h>

#include "client/revocation/revocable.h"
#include "crypto/base/hex.h"

namespace quorate::revocation {
namespace {

// As hex, and as decimal.
std::string meanings_of(const std::string& text) {
  const auto shown = read_shown_serial(text);
  return shown ? to_hex(shown->as_hex) + "/" + to_hex(shown->as_decimal) : "none";
}

TEST(ShownSerial, IsReadAsProgramsShowIt) {
  for (const std::string text :
       {"82:A5:CA", "00:82:A5:CA", "82-a5-ca", "\u200e00 82 a5 ca ", "serial=82A5CA\n", "0X82a5ca",
        "Serial number: 82a5ca", "  Serial Number:\n    82:a5:ca", "8562122 (0x82a5ca)"}) {
    EXPECT_EQ(meanings_of(text), "82a5ca/") << text;
  }
}

TEST(ShownSerial, OfDigitsAloneHasTwoMeanings) {
  EXPECT_EQ(meanings_of("4096"), "4096/1000");
  for (const std::string text : {"0x4096", "serial=4096", "40:96", "004096"})
    EXPECT_EQ(meanings_of(text), "4096/") << text;
  // 2^159, which has too many digits for hex.
  EXPECT_EQ(meanings_of("730750818665451459101842416358141509827966271488"),
            "/80" + std::string(38, '0'));
}

TEST(ShownSerial, IsNothingElse) {
  for (const std::string text : {"", " ", "0x", "::", "alice", "4097 (0x1000)", "serial="})
    EXPECT_EQ(meanings_of(text), "none") << text;
  EXPECT_EQ(meanings_of(std::string(42, 'a')), "none");
}

TEST(ShownSerial, OrAFingerprintIsNobodysName) {
  for (const auto& [pairs, words] :
       {std::pair{8, "ROOT:SERIAL"}, {20, "SHA-1"}, {32, "certificate's fingerprint"}}) {
    for (const std::string next : {":ab", "-ab", " ab"}) {
      std::string text = "ab";
      for (int i = 1; i < pairs; ++i) text += next;
      const auto read = read_revocable(text, {});
      ASSERT_FALSE(read.has_value()) << text;
      EXPECT_THAT(read.error().message, ::testing::HasSubstr(words));
    }
  }
}

}  // namespace
}  // namespace quorate::revocation
