#include "platform/os/process_info.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "platform/os/process.h"
#include "platform/os/this_process.h"

namespace quorate::os {
namespace {

TEST(ProcessInfo, ANameCannotForgeTheOtherFields) {
  const ProcessInfo before = process_info(::getpid()).value();
  ::prctl(PR_SET_NAME, "a) Z 1\n(b");
  const std::optional<ProcessInfo> renamed = process_info(::getpid());
  ::prctl(PR_SET_NAME, before.name.c_str());
  EXPECT_EQ(renamed.value().name, "a) Z 1\n(b");
  EXPECT_EQ(renamed.value().start_time, before.start_time);
}

TEST(ProcessInfo, AProcessHasEndedBeforeItsParentWaitsForIt) {
  Pipe input = open_pipe().value();
  Spawning spawning;
  spawning.give(input.reading, STDIN_FILENO);
  pid_t child = 0;
  ASSERT_EQ(spawning.run({"cat"}, child), 0);
  EXPECT_TRUE(process_info(child));
  input.writing.close_now();  // this ends cat only if it has not inherited that end
  siginfo_t ended{};
  ASSERT_EQ(::waitid(P_PID, static_cast<id_t>(child), &ended, WEXITED | WNOWAIT), 0);
  EXPECT_FALSE(process_info(child));
  EXPECT_EQ(wait_for(child), 0);
}

TEST(ProcessInfo, OpenFilesAreFoundBehindAGap) {
  const OpenFile high(::fcntl(STDERR_FILENO, F_DUPFD, 900));
  EXPECT_THAT(open_files_from(800), ::testing::ElementsAre(high.number()));
}

TEST(ProcessInfo, ATemporaryFileHasItsContentAndNoName) {
  for (const std::string content : {"", "some text"}) {
    const OpenFile file = temporary_file(bytes_of(content)).value();
    struct stat status{};
    ASSERT_EQ(::fstat(file.number(), &status), 0);
    EXPECT_EQ(status.st_nlink, 0U);
    EXPECT_EQ(read_all(file, "it", 100).value(), content);
  }
}

}  // namespace
}  // namespace quorate::os
