#include "client/keys/key_file.h"

#include <linux/capability.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>

#include "tests/client/keys/workshop.h"

namespace quorate::keys {
namespace {

using KeyDestruction = Workshop;

// In a process that permissions hold for, also where root runs the tests. It gives up its
// capabilities and stays who it is: another user could not enter a private TMPDIR.
bool holds_unprivileged(bool (*claim)(const testing::TemporaryFolder&)) {
  const pid_t child = ::fork();
  if (child == 0) {
    __user_cap_header_struct self{_LINUX_CAPABILITY_VERSION_3, 0};
    std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> none{};
    const bool holds = ::syscall(SYS_capset, &self, none.data()) == 0 && claim({});
    ::_exit(holds ? 0 : 1);
  }
  int ended = -1;
  ::waitpid(child, &ended, 0);
  return ended == 0;
}

TEST_F(KeyDestruction, OtherHardLinksAreCountedAndHoldZeros) {
  sh("printf secret >key; ln key second");
  EXPECT_EQ(destroy_key_file(folder / "key").value().other_links, 1U);
  EXPECT_FALSE(exists(folder / "key"));
  EXPECT_EQ(content("second"), std::string(6, '\0'));
  EXPECT_TRUE(is_overwritten(folder / "second"));
  EXPECT_EQ(destroy_key_file(folder / "second").value().other_links, 0U);
}

TEST_F(KeyDestruction, ASymbolicLinkGoesWithItsTarget) {
  sh("mkdir safe; printf secret >safe/key; ln -s safe/key link");
  EXPECT_EQ(destroy_key_file(folder / "link").value().file, canonical(folder.path()) / "safe/key");
  EXPECT_FALSE(exists(folder / "safe/key"));
  EXPECT_FALSE(is_symlink(folder / "link"));
}

TEST_F(KeyDestruction, AReadOnlyFileGoes) {
  EXPECT_TRUE(holds_unprivileged([](const testing::TemporaryFolder& own) {
    permissions(own.write("key", "secret"), std::filesystem::perms::owner_read);
    return destroy_key_file(own / "key") && !exists(own / "key");
  }));
}

TEST_F(KeyDestruction, WhatCannotBeRemovedIsSaidToBeOverwritten) {
  EXPECT_TRUE(holds_unprivileged([](const testing::TemporaryFolder& own) {
    own.write("key", "secret");
    permissions(own.path(), std::filesystem::perms{0500});
    const Result<Destroyed> gone = destroy_key_file(own / "key");
    permissions(own.path(), std::filesystem::perms::owner_all);
    return !gone && gone.error().message.find("is overwritten") != std::string::npos &&
           is_overwritten(own / "key");
  }));
}

TEST_F(KeyDestruction, WhatIsNoKeyFileIsLeftAlone) {
  sh("mkdir folder; mkfifo pipe; truncate -s 5M huge; ln -s none dangling");
  for (const char* name : {"folder", "pipe", "huge", "dangling"}) {
    EXPECT_THAT(destroy_key_file(folder / name), FailsWith(Code::io)) << name;
    EXPECT_TRUE(exists(symlink_status(folder / name))) << name;
    EXPECT_FALSE(is_overwritten(folder / name)) << name;
  }
}

TEST_F(KeyDestruction, OnlyZerosCountAsOverwritten) {
  const std::string zeros(5000, '\0');
  for (const std::string& text : {std::string(), "a" + zeros, zeros + "a"}) {
    EXPECT_FALSE(is_overwritten(folder.write("key", text)));
  }
}

}  // namespace
}  // namespace quorate::keys
