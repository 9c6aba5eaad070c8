// A folder in which stock tools make keys, and we read them.

#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "client/keys/key_file.h"
#include "proto/ssh/armour.h"
#include "tests/support/known_answers.h"
#include "tests/support/result.h"
#include "tests/support/saved_as.h"
#include "tests/support/shell_test.h"

namespace quorate::keys {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class Workshop : public testing::ShellTest {
 protected:
  // Every form of a public key ends with its 32 bytes.
  std::string public_key_by(const std::string& command) const {
    return to_hex(bytes_of(sh(command + " | tail -c 32")));
  }

  Result<Key> key_in(const std::string& text, const std::string& choice = "") const {
    return read_key_file({folder.write("given", text), passphrase, choice});
  }
  // The public key, or "refused: " and why.
  static std::string said(const Result<Key>& key) {
    return testing::meaning(key, [](const Key& one) { return testing::hex_of(one.public_key); });
  }
  std::string outcome(const std::string& text, const std::string& choice = "") const {
    return said(key_in(text, choice));
  }
  std::string known_file(const std::string& format) const { return known.at("files").at(format); }

  std::filesystem::path passphrase = folder.write("pw", "pw\n");
  nlohmann::json known = testing::known_answers("release.json", "imports");
  std::string known_public = known.at("public");
};

}  // namespace quorate::keys
