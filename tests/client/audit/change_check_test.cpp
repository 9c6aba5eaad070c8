#include "client/audit/change_check.h"

#include <gmock/gmock.h>

namespace quorate::audit {
namespace {

TEST(ChangeCheck, FindsWhatOnlyNodesOrOnlyLedgersHaveOnceTheOtherCouldHaveIt) {
  ChangeCheck check(
      {Hash{9},
       5000,
       {{Hash{1}, {100, "bob"}}, {Hash{2}, {100, "mallory"}}, {Hash{3}, {5000, "recent"}}}});
  const auto approve = [&](std::uint8_t root, std::uint8_t document, std::uint64_t time_s) {
    check.take("alpha", {Hash{document}, Hash{root}, Hash{document}, 1, 0, time_s * 1000, 0,
                         static_cast<std::uint8_t>(statement::Kind::change)});
  };
  approve(9, 1, 50);
  approve(9, 4, 50);
  approve(9, 5, 4999);
  approve(8, 6, 50);
  const auto says = [](const char* words) {
    return ::testing::Field(&Finding::what, ::testing::HasSubstr(words));
  };
  EXPECT_THAT(check.findings(5000), ::testing::ElementsAre(says("approved the change 0400"),
                                                           says("mallory is in no ledger")));
}

}  // namespace
}  // namespace quorate::audit
