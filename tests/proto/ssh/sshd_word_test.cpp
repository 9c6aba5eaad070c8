// Paths for sshd_config, read back by sshd.

#include "proto/ssh/key_text.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "tests/proto/ssh/fixture.h"

namespace quorate::ssh {
namespace {

std::string read_by_sshd(const std::string& word) {
  const testing::TemporaryFolder folder;
  folder.write("config", "RevokedKeys " + word + "\n");
  const auto said = folder.run(
      "ssh-keygen -q -t ed25519 -N '' -f key && /usr/sbin/sshd -T -f config -h \"$PWD/key\" | "
      "sed -n 's/^revokedkeys //p' | tr -d '\\n'");
  return said.output;
}

TEST(SshdWord, IsReadAsThePathThatItWasMadeOf) {
  for (const char* path : {"/etc/ssh/revoked_keys", "/srv/two words/keys", "/srv/it's",
                           "/srv/\"x\"", "/srv/back\\slash", "/srv/#1", "/srv/J\xc3\xbcrg"}) {
    const auto word = quote_for_sshd(path);
    ASSERT_TRUE(word);
    EXPECT_EQ(read_by_sshd(*word), path) << *word;
  }
}

// sshd would look for a relative one from where it was started, and deny everybody.
TEST(SshdWord, IsAbsolute) {
  const std::string here = std::filesystem::current_path().string();
  EXPECT_EQ(quote_for_sshd("./revoked"), quote_for_sshd(here + "/revoked"));
  EXPECT_TRUE(read_by_sshd(*quote_for_sshd("revoked")).ends_with(here + "/revoked"));
}

TEST(SshdWord, IsNoneForWhatNoLineCanHold) { EXPECT_FALSE(quote_for_sshd("/srv/two\nlines")); }

}  // namespace
}  // namespace quorate::ssh
