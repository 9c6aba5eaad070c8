// A test with a folder in which stock tools make its input.

#pragma once

#include <gtest/gtest.h>
#include <sstream>

#include "tests/support/temporary_folder.h"

namespace quorate::testing {

class ShellTest : public ::testing::Test {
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

  TemporaryFolder folder;
};

}  // namespace quorate::testing
