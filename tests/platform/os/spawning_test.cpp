#include "platform/os/process.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cerrno>

namespace quorate::os {
namespace {

// It would read or write our own descriptor in its place.
TEST(Spawning, AProgramDoesNotStartWithoutAFileThatItWasToGet) {
  Spawning spawning;
  spawning.give(OpenFile(-1), STDOUT_FILENO);
  spawning.give_no_input();
  pid_t child = 0;
  EXPECT_EQ(spawning.run({"true"}, child), EBADF);
  EXPECT_EQ(spawning.run_shell("true", {}, child), EBADF);
  EXPECT_EQ(spawning.run({"true"}, {}, child), EBADF);
  EXPECT_EQ(child, 0);
}

}  // namespace
}  // namespace quorate::os
