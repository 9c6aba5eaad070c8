#include "platform/sql/files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/temporary_folder.h"

namespace quorate::sql {
namespace {

using ::testing::HasSubstr;

TEST(RealFiles, AFailureNamesTheOperatingSystemsReason) {
  const testing::TemporaryFolder folder;
  const Status created = real_files().create_private(folder / "absent/test.db");
  ASSERT_FALSE(created);
  EXPECT_THAT(created.error().message, HasSubstr("No such file or directory"));

  const Status renamed = real_files().name_durably(folder / "absent", folder / "test.db");
  ASSERT_FALSE(renamed);
  EXPECT_THAT(renamed.error().message, HasSubstr("No such file or directory"));
}

}  // namespace
}  // namespace quorate::sql
