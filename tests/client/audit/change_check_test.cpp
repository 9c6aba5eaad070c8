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
    check.take("alpha",
               {Hash{document}, Hash{root}, Hash{document}, 1, 0, time_s * 1000, 0,
                static_cast<std::uint8_t>(statement::Kind::change)},
               0);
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

// Ledgers are read side by side, and an explained finding must keep its id.
TEST(ChangeCheck, NamesTheSameLedgerWhicheverIsReadFirst) {
  const Approved approved{
      Hash{4}, Hash{9}, Hash{4}, 1, 0, 0, 0, static_cast<std::uint8_t>(statement::Kind::change)};
  for (const std::uint32_t first : {0U, 1U}) {
    ChangeCheck check({Hash{9}, 5000, {}});
    for (const std::uint32_t ledger : {first, 1 - first})
      check.take(ledger == 0 ? "alpha" : "bravo", approved, ledger);
    EXPECT_THAT(check.findings(5000), ::testing::ElementsAre(::testing::Field(
                                          &Finding::what, ::testing::StartsWith("alpha"))));
  }
}

}  // namespace
}  // namespace quorate::audit
