#include "tests/support/run_tests.h"

#include <cstdio>

#include <gtest/gtest.h>
#include <sodium.h>

namespace quorate::testing {

int run_tests(int argc, char** argv) {
  if (sodium_init() < 0) {
    (void)std::fputs("libsodium does not start\n", stderr);
    return 1;
  }
  ::testing::InitGoogleTest(&argc, argv);
  ::testing::GTEST_FLAG(death_test_style) = "threadsafe";
  const int result = RUN_ALL_TESTS();
  const auto& all = *::testing::UnitTest::GetInstance();
  const bool only_skipped = all.skipped_test_count() > 0 && all.successful_test_count() == 0;
  return result == 0 && only_skipped ? 77 : result;  // ctest reports 77 as skipped: suites.cmake
}

}  // namespace quorate::testing

// SoftHSM's C_GetTokenInfo calls gmtime(), so two tokens of one process race for its buffer. That
// only fills utcTime, which we never read. Our own code may not call gmtime(): clang-tidy refuses
// it.
// NOLINTNEXTLINE(bugprone-reserved-identifier): TSan looks for this name
extern "C" const char* __tsan_default_suppressions() { return "race:gmtime$\n"; }
