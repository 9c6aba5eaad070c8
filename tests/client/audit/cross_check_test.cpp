#include "client/audit/cross_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "proto/ssh/sshsig.h"
#include "proto/statement/request.h"
#include "tests/client/audit/ledger.h"
#include "tests/support/spilled.h"
#include "tests/support/temporary_folder.h"

namespace quorate::audit {
namespace {

using ::testing::ElementsAre;
using testing::hash_of;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using testing::Ledger;
using testing::noon_ms;

constexpr std::uint64_t hour_ms = 3'600'000;
const Hash request = hash_of(20);

struct Compared {
  std::vector<Finding> findings;
  std::vector<Unsettled> unsettled;
  std::vector<Disputed> refused;
  std::uint64_t settled;
  std::uint64_t unknown_roots;
  std::uint64_t unknown_epochs;
};

class CrossCheckTest : public ::testing::Test {
 protected:
  Compared run_in(const containers::Capacity& room) const {
    Decisions decisions(room);
    std::vector<LedgerSource> witnesses;
    std::uint32_t number = 0;
    for (const Ledger* ledger : {&alpha, &bravo, &charlie}) {
      const LedgerCheck check = testing::checked(ledger->node(), ledger->leaves, ledger->note(),
                                                 decisions.of_ledger(++number));
      if (!is_pulled(*ledger)) continue;
      witnesses.push_back(
          {check.node(), number, pulled_at_s, check.recent(), check.shared(), check.latest_ms()});
    }
    std::vector<ceremony::EpochRecord> records = later;
    records.push_back(record);
    const CrossReport report =
        cross_check(witnesses, decisions, records, retired, is_usable).value();
    return {testing::all_of(report.findings),
            testing::all_of(report.unsettled),
            testing::all_of(report.refused),
            report.settled,
            report.unknown_roots,
            report.unknown_epochs};
  }
  // Every test is also one of temporary files.
  Compared run() const {
    const testing::TemporaryFolder folder;
    const Compared spilled = run_in({folder.path().string(), 1});
    Compared report = run_in({});
    EXPECT_EQ(spilled.findings, report.findings);
    EXPECT_EQ(spilled.unsettled.size(), report.unsettled.size());
    EXPECT_EQ(spilled.refused.size(), report.refused.size());
    EXPECT_EQ(spilled.settled, report.settled);
    return report;
  }
  void reshare(std::uint64_t epoch, const std::vector<const Ledger*>& members) {
    later.push_back(testing::root_of(members));
    later.back().members.epoch = epoch;
  }
  void approve_in(std::uint64_t epoch, Ledger& ledger) const {
    ledger::Verdict verdict = testing::an_approval(request, root());
    verdict.epoch = epoch;
    ledger.add(verdict, noon_ms);
  }
  void refuse(Ledger& ledger) const {
    ledger::Verdict verdict = testing::an_approval(request, root());
    verdict.decision = ledger::Decision::refuse;
    verdict.code = static_cast<std::uint16_t>(Code::field_not_allowed);
    verdict.document = {};
    ledger.add(verdict, noon_ms);
  }
  bool is_pulled(const Ledger& ledger) const { return &ledger != not_pulled; }
  Hash root() const { return record.root_id(); }

  Ledger alpha{"alpha", 1};
  Ledger bravo{"bravo", 2};
  Ledger charlie{"charlie", 3};
  ceremony::EpochRecord record = testing::root_of({&alpha, &bravo, &charlie});
  std::vector<ceremony::EpochRecord> later;
  std::uint64_t pulled_at_s = noon_ms / 1000 + 24UL * 3600;
  IsUsable is_usable;
  const Ledger* not_pulled = nullptr;
  std::set<ed25519::Point> retired;
};

std::vector<Kind> kinds(const Compared& report) {
  std::vector<Kind> out;
  for (const Finding& finding : report.findings) out.push_back(finding.kind);
  return out;
}

TEST_F(CrossCheckTest, IsContentWithWhatAThresholdWroteDown) {
  alpha.approve(request, root(), noon_ms);
  charlie.approve(request, root(), noon_ms + 50);
  const Compared report = run();
  EXPECT_THAT(report.findings, IsEmpty());
  EXPECT_EQ(report.settled, 1u);
}

TEST_F(CrossCheckTest, FindsWhatTooFewWroteDown) {
  alpha.approve(request, root(), noon_ms);
  alpha.approve(request, root(), noon_ms + 1);  // twice in one ledger is still one ledger
  const Compared report = run();
  ASSERT_THAT(kinds(report), ElementsAre(Kind::too_few_ledgers));
  EXPECT_THAT(report.findings[0].nodes, ElementsAre("alpha"));
  EXPECT_THAT(report.findings[0].records,
              ElementsAre(RecordPosition{"alpha", 1}, RecordPosition{"alpha", 2}));
  EXPECT_THAT(report.findings[0].what, HasSubstr("2 are needed"));
}

TEST_F(CrossCheckTest, WhatTheOthersRefusedIsAFindingOnlyWhileItCouldBeUsed) {
  alpha.approve(request, root(), noon_ms);
  refuse(bravo);
  Compared report = run();
  ASSERT_THAT(kinds(report), ElementsAre(Kind::too_few_ledgers)) << "charlie may have signed";
  EXPECT_THAT(report.findings[0].what,
              HasSubstr("bravo refused it; there is no record of it at charlie"));
  refuse(charlie);
  report = run();
  EXPECT_THAT(report.findings, IsEmpty());
  ASSERT_EQ(report.refused.size(), 1u);
  EXPECT_THAT(report.refused[0].refused_by, ElementsAre("bravo", "charlie"));
  is_usable = [](const Approved& /*approved*/, const Bytes* /*statement*/) { return true; };
  EXPECT_THAT(kinds(run()), ElementsAre(Kind::too_few_ledgers));
}

TEST_F(CrossCheckTest, WaitsForLedgersThatWerePulledBefore) {
  alpha.approve(request, root(), noon_ms);
  pulled_at_s = noon_ms / 1000 + 60;
  Compared report = run();
  EXPECT_THAT(report.findings, IsEmpty());
  ASSERT_EQ(report.unsettled.size(), 1u);
  EXPECT_EQ(report.unsettled[0].approved, 1u);
  EXPECT_EQ(report.unsettled[0].needed, 2u);
  pulled_at_s = noon_ms / 1000 + 121;
  EXPECT_THAT(kinds(run()), ElementsAre(Kind::too_few_ledgers));
}

TEST_F(CrossCheckTest, WaitsForLedgersThatWereNeverPulled) {
  alpha.approve(request, root(), noon_ms);
  not_pulled = &bravo;
  EXPECT_THAT(run().findings, IsEmpty());
  EXPECT_EQ(run().unsettled.size(), 1u);
}

TEST_F(CrossCheckTest, DoesNotCountTheLedgerOfWhoIsNoMember) {
  record.members.members.pop_back();  // charlie
  alpha.approve(request, root(), noon_ms);
  charlie.approve(request, root(), noon_ms);
  EXPECT_THAT(kinds(run()), ElementsAre(Kind::too_few_ledgers));
}

// What a coordinator does that sends different statements: one request, and other bytes.
TEST_F(CrossCheckTest, FindsOneRequestWithTwoDocuments) {
  alpha.approve(request, root(), noon_ms);
  bravo.approve(request, root(), noon_ms);
  ledger::Verdict other = testing::an_approval(request, root());
  other.document[0] ^= 1;
  charlie.add(other, noon_ms);
  const Compared report = run();
  ASSERT_THAT(kinds(report), ElementsAre(Kind::two_documents));
  EXPECT_THAT(report.findings[0].nodes, ElementsAre("alpha", "bravo", "charlie"));
}

TEST_F(CrossCheckTest, NoNumberOfRepeatsHidesASecondDocumentOrFillsTheMemory) {
  alpha.approve(request, root(), noon_ms);
  alpha.leaves.resize(1100, alpha.leaves.back());
  ledger::Verdict other = testing::an_approval(request, root());
  other.document[0] ^= 1;
  alpha.add(other, noon_ms);
  const Compared report = run_in({});
  ASSERT_THAT(kinds(report), ElementsAre(Kind::two_documents));
  EXPECT_EQ(report.findings[0].records.size(), 1001u);
  EXPECT_EQ(report.findings[0].records.back().index, 1100u);
}

TEST_F(CrossCheckTest, SaysWhichRootsItCanNotJudge) {
  alpha.approve(request, hash_of(77), noon_ms);
  const Compared report = run();
  EXPECT_THAT(report.findings, IsEmpty());
  EXPECT_EQ(report.unknown_roots, 1u);
}

TEST_F(CrossCheckTest, FindsClocksThatAreApart) {
  for (std::uint8_t i = 0; i < 3; ++i) {
    alpha.approve(hash_of(20 + i), root(), noon_ms + i * hour_ms);
    bravo.approve(hash_of(20 + i), root(), noon_ms + i * hour_ms + 121'000 + i);
  }
  const Compared report = run();
  ASSERT_THAT(kinds(report), ElementsAre(Kind::clocks_disagree));
  EXPECT_THAT(report.findings[0].what,
              HasSubstr("the clock of bravo is at least 121 s ahead of that of alpha"));
}

// A saved request is sent to one node now, and to another an hour later.
TEST_F(CrossCheckTest, DoesNotTakeARequestThatWasSentAgainForAWrongClock) {
  for (std::uint8_t i = 0; i < 3; ++i) {
    alpha.approve(hash_of(20 + i), root(), noon_ms + i * hour_ms);
    bravo.approve(hash_of(20 + i), root(), noon_ms + i * hour_ms + (i == 1 ? 100 : hour_ms));
  }
  EXPECT_THAT(run().findings, IsEmpty());
}

TEST_F(CrossCheckTest, ComparesStepsOfCeremoniesToo) {
  alpha.add(ledger::Ceremony{hash_of(6), ledger::CeremonyEvent::hello, 1, hash_of(7)}, noon_ms);
  bravo.add(ledger::Ceremony{hash_of(6), ledger::CeremonyEvent::hello, 1, hash_of(7)},
            noon_ms + 10UL * 60'000);
  EXPECT_THAT(kinds(run()), ElementsAre(Kind::clocks_disagree));
}

TEST_F(CrossCheckTest, FindsARecordFromTheFuture) {
  charlie.add(ledger::Stop{}, pulled_at_s * 1000 + 121'000);
  EXPECT_THAT(kinds(run()), ElementsAre(Kind::clocks_disagree));
}

TEST_F(CrossCheckTest, CountsByTheMembersOfTheVerdictsEpoch) {
  approve_in(5, alpha);
  approve_in(5, bravo);
  EXPECT_EQ(run().unknown_epochs, 1u);
  EXPECT_THAT(run().findings, IsEmpty());
  reshare(5, {&bravo, &charlie});
  EXPECT_THAT(kinds(run()), ElementsAre(Kind::too_few_ledgers));
}

TEST_F(CrossCheckTest, CountsAnApprovalAgainInALaterEpoch) {
  record.members.members.pop_back();
  reshare(5, {&bravo, &charlie});
  approve_in(1, alpha);
  approve_in(5, charlie);
  EXPECT_EQ(run().settled, 0u);  // these two were never members together
  record.members.threshold = 3;
  approve_in(1, bravo);
  EXPECT_EQ(run().settled, 1u);
}

TEST_F(CrossCheckTest, ALowerThresholdCountsOnlyWhileTheRequestLives) {
  record.members.threshold = 3;
  approve_in(1, alpha);
  approve_in(1, bravo);
  reshare(noon_ms / 1000 + 25UL * 3600, {&alpha, &bravo});
  EXPECT_THAT(kinds(run()), ElementsAre(Kind::too_few_ledgers));
  later.back().members.epoch = noon_ms / 1000 + 3600;
  EXPECT_EQ(run().settled, 1u);
}

TEST_F(CrossCheckTest, OperatorsWhoAcceptHoursApartHaveNoWrongClocks) {
  for (const auto event : {ledger::CeremonyEvent::opened, ledger::CeremonyEvent::hello}) {
    alpha.add(ledger::Ceremony{hash_of(6), event, 5, hash_of(7)}, noon_ms);
    bravo.add(ledger::Ceremony{hash_of(6), event, 5, hash_of(7)}, noon_ms + 3 * hour_ms);
  }
  EXPECT_THAT(run().findings, IsEmpty());
}

TEST_F(CrossCheckTest, WaitingForApprovalsIsNoRefusal) {
  ledger::Verdict waits = testing::an_approval(request, root());
  waits.decision = ledger::Decision::pending;
  waits.code = static_cast<std::uint16_t>(Code::approval_missing);
  for (Ledger* ledger : {&alpha, &bravo, &charlie}) ledger->add(waits, noon_ms);
  alpha.approve(request, root(), noon_ms + 1000);
  EXPECT_THAT(kinds(run()), ElementsAre(Kind::too_few_ledgers));
}

TEST_F(CrossCheckTest, DoesNotWaitForTheLedgerOfARetiredNode) {
  alpha.approve(request, root(), noon_ms);
  not_pulled = &charlie;
  retired.insert(charlie.node().identity);
  const Compared report = run();
  ASSERT_THAT(kinds(report), ElementsAre(Kind::too_few_ledgers));
  EXPECT_THAT(report.findings[0].what, HasSubstr("retired node"));
}

}  // namespace
}  // namespace quorate::audit
