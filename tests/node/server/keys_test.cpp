// A node's keys behind a passphrase, whatever its file has around it.

#include "node/server/directory.h"

#include <gtest/gtest.h>

#include "node/custody/file_backend.h"
#include "tests/support/result.h"
#include "tests/support/seeded_entropy.h"
#include "tests/support/temporary_folder.h"

namespace quorate::node {
namespace {

class PassphraseFile : public ::testing::Test {
 protected:
  // Keys under `passphrase`, opened with a file of this content.
  static Result<std::unique_ptr<custody::Backend>> open(const std::string& passphrase,
                                                        const std::string& content) {
    const quorate::testing::TemporaryFolder folder;
    quorate::testing::SeededEntropy entropy(1);
    EXPECT_THAT(custody::file::initialize(folder.path(), bytes_of(passphrase), {8, 1}, entropy),
                IsOk());
    folder.write("passphrase", content);
    const auto store = store::Store::open(folder / "node.db").value();
    return open_backend(folder.path(), {config::CustodySettings::Kind::file, {}, "passphrase"},
                        *store, {});
  }
};

TEST_F(PassphraseFile, OpensTheKeysWhateverLineEndItHas) {
  for (const std::string content : {"secret", "secret\n", "secret\r\n", "\xef\xbb\xbfsecret\r\n"}) {
    EXPECT_THAT(open("secret", content), IsOk()) << content;
  }
  EXPECT_THAT(open("secret", "Secret\r\n"), FailsWith(Code::pin_refused));
  EXPECT_THAT(open("secret", ""), FailsWith(Code::pin_missing));
}

TEST_F(PassphraseFile, OpensKeysThatLieUnderAllThatItHolds) {
  const std::string utf16("\xff\xfes\0e\0", 6);
  EXPECT_THAT(open("secret\r", "secret\r\n"), IsOk());
  EXPECT_THAT(open("\xef\xbb\xbfsecret", "\xef\xbb\xbfsecret\n"), IsOk());
  EXPECT_THAT(open(utf16, utf16), IsOk());
}

}  // namespace
}  // namespace quorate::node
