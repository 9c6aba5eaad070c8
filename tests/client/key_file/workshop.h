// A folder in which stock tools make keys, and we read them.

#pragma once

#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "client/key_file/key_file.h"
#include "proto/ssh/armour.h"
#include "tests/support/known_answers.h"
#include "tests/support/result.h"
#include "tests/support/saved_as.h"
#include "tests/support/temporary_folder.h"

namespace quorate::key_file {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class Workshop : public ::testing::Test {
 protected:
  std::string content(const std::string& name) const {
    std::ostringstream text;
    text << std::ifstream(folder / name).rdbuf();
    return text.str();
  }
  // What it prints.
  std::string sh(const std::string& command) const {
    const std::string line =
        "cd '" + folder.path().string() + "' && (" + command + ") </dev/null >out 2>err";
    // NOLINTNEXTLINE(concurrency-mt-unsafe): these tests have one thread
    EXPECT_EQ(std::system(line.c_str()), 0) << command << ": " << content("err");
    return content("out");
  }
  // Every form of a public key ends with its 32 bytes.
  std::string public_key_by(const std::string& command) const {
    return to_hex(bytes_of(sh(command + " | tail -c 32")));
  }

  Result<Key> key_in(const std::string& text, const std::string& choice = "") const {
    return read({folder.write("given", text), passphrase, choice});
  }
  // The public key, or "refused: " and why.
  static std::string said(const Result<Key>& key) {
    return testing::meaning(key, [](const Key& one) { return testing::hex_of(one.public_key); });
  }
  std::string outcome(const std::string& text, const std::string& choice = "") const {
    return said(key_in(text, choice));
  }
  std::string known_file(const std::string& format) const { return known.at("files").at(format); }

  testing::TemporaryFolder folder;
  std::filesystem::path passphrase = folder.write("pw", "pw\n");
  nlohmann::json known = testing::known_answers("release.json", "imports");
  std::string known_public = known.at("public");
};

}  // namespace quorate::key_file
