#include "client/home/files.h"

#include <gtest/gtest.h>

#include "tests/support/temporary_folder.h"

namespace quorate::home {
namespace {

long kib_of_mapped_files() {
  const std::string status = read_file("/proc/self/status", 1 << 20).value();
  return std::stol(status.substr(status.find("RssFile:") + 8));
}

// As the payload of an rpm package is, when the package gets its signature.
TEST(MappedFile, IsCopiedWithoutStayingInMemory) {
  constexpr std::size_t size = (std::size_t{64} << 20) + 1;
  const testing::TemporaryFolder folder;
  ASSERT_TRUE(write_file(folder / "large", "begin", 0600, Existing::refuse).has_value());
  std::filesystem::resize_file(folder / "large", size);
  const MappedFile mapped = MappedFile::open(folder / "large").value();
  const long before_kib = kib_of_mapped_files();
  ASSERT_TRUE(
      write_parts(folder / "copy", {text_of(mapped.bytes())}, 0600, Existing::refuse, &mapped)
          .has_value());
  EXPECT_LT(kib_of_mapped_files() - before_kib, 32 * 1024);
  EXPECT_TRUE(read_file(folder / "copy", size).value() == text_of(mapped.bytes()));
}

}  // namespace
}  // namespace quorate::home
