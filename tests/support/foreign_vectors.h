// Test files of other projects. They are not in this repository: tests/vectors/SOURCES.md says
// where they come from, and how to lay them out in $QUORATE_SHARED/vectors. Without that variable
// their tests are skipped. ctest reports a suite as skipped only if all of its tests are, so keep
// such tests in suites of their own.

#pragma once

#include <cstdlib>
#include <fstream>
#include <sstream>
#include <stdexcept>
#include <string>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace quorate::testing {

class ForeignVectorTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (shared_folder().empty()) GTEST_SKIP() << "QUORATE_SHARED is not set";
  }

  // `path` is below $QUORATE_SHARED/vectors. A missing file fails the test.
  static std::string foreign_text(const std::string& path) {
    const std::string name = shared_folder() + "/vectors/" + path;
    const std::ifstream file(name, std::ios::binary);
    if (!file) throw std::runtime_error("cannot read " + name);
    std::ostringstream content;
    content << file.rdbuf();
    return content.str();
  }

  static nlohmann::json foreign_json(const std::string& path) {
    return nlohmann::json::parse(foreign_text(path));
  }

 private:
  static std::string shared_folder() {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): these tests have one thread
    const char* folder = std::getenv("QUORATE_SHARED");
    return folder == nullptr ? "" : folder;
  }
};

}  // namespace quorate::testing
