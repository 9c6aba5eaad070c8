// Whole ceremonies through the leader's core, with real polynomials and envelopes.

#include "client/ceremony/leader.h"

#include <algorithm>
#include <set>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "crypto/frost/aggregator.h"
#include "crypto/frost/signer.h"
#include "proto/ceremony/blame.h"
#include "tests/client/ceremony/members.h"

namespace quorate::testing {
namespace {

using ceremony::Begin;
using ceremony::Leader;
using ceremony::MemberReport;
using frost::Identifier;

Leader lead(const Gathering& gathering) { return Leader::make(gathering.plan()).value(); }

// Of a ceremony in which everybody did what is right.
ceremony::SignedTranscript certificate_of(Gathering& gathering) {
  Leader leader = lead(gathering);
  return gathering.run(leader).finished.value().certificate;
}

std::string line(const ceremony::Report& report, std::size_t member) {
  return text(report.members.at(member));
}

bool signs_with(const Gathering& gathering, const ceremony::EpochRecord& record,
                SeededEntropy& entropy) {
  std::vector<frost::Share> shares;
  for (const auto& [who, member] : gathering.members) {
    if (shares.size() == record.members.threshold) break;
    ByteArray<32> copy = member.share()->expose();
    shares.push_back({who, record.quorum().epoch, ed25519::SecretScalar::parse(copy).value()});
  }
  std::vector<frost::NoncePair> nonces;
  std::vector<frost::Commitment> commitments;
  for (const frost::Share& share : shares) {
    nonces.push_back(frost::NoncePair::generate(share, entropy));
    commitments.push_back(nonces.back().commitment());
  }
  const Bytes message = {'m'};
  const auto package = frost::Package::make(record.quorum(), message, commitments).value();
  std::vector<frost::Partial> partials;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    partials.push_back(sign(shares[i], std::move(nonces[i]), package).value());
  }
  const auto signature = frost::aggregate(partials, package, record.verification_shares().value());
  return signature && ed25519::verifies(record.group_key(), message, *signature);
}

RC_GTEST_PROP(Leader, CreatesARootThatSignsWhateverTheOrderOfAnswers, ()) {
  const auto members = *rc::gen::inRange<std::size_t>(2, 6);
  const auto threshold = *rc::gen::inRange<std::size_t>(2, members + 1);
  const auto faults = *rc::gen::container<std::vector<Fault>>(
      members, rc::gen::element(Fault::none, Fault::busy_once, Fault::drops_once));
  Gathering gathering(static_cast<std::uint16_t>(threshold), faults,
                      *rc::gen::arbitrary<std::uint64_t>());
  Leader leader = lead(gathering);
  const Ending ending = gathering.run(leader);
  RC_ASSERT(ending.finished.has_value());
  RC_ASSERT(ceremony::verify(ending.finished->certificate).value() == ending.finished->record);
  for (const auto& [who, member] : gathering.members) RC_ASSERT(member.is_active());
  SeededEntropy entropy(1);
  RC_ASSERT(signs_with(gathering, ending.finished->record, entropy));
}

RC_GTEST_PROP(Leader, GoesOnWhereAnotherLeaderDied, ()) {
  Gathering gathering(2, std::vector<Fault>(3, Fault::none), *rc::gen::arbitrary<std::uint64_t>());
  std::optional<ceremony::EpochRecord> certified;
  for (int attempt = 0; attempt < 3; ++attempt) {
    Leader leader = lead(gathering);
    const Ending ending =
        gathering.run(leader, Begin::resume, *rc::gen::inRange<std::size_t>(0, 14));
    if (ending.finished) certified = ending.finished->record;
  }
  Leader last = lead(gathering);
  const Ending ending = gathering.run(last, Begin::resume);
  RC_ASSERT(ending.finished.has_value());
  if (certified) RC_ASSERT(*certified == ending.finished->record);
}

TEST(Leader, TellsWhoWasMissingAtEachStep) {
  Gathering gathering(2, std::vector<Fault>(2, Fault::none), 1);
  Leader leader = lead(gathering);
  const Ending ending = gathering.run(leader);
  ASSERT_TRUE(ending.finished.has_value());
  EXPECT_EQ(ending.progress.front(), "0 of 2 take part; waiting for node-1, node-2");
  EXPECT_EQ(ending.progress.back(), "2 of 2 have the root active");
}

TEST(Leader, NamesADealerOfAWrongShareAndTellsEverybody) {
  Gathering gathering(2, {Fault::none, Fault::deals_badly, Fault::none}, 2);
  Leader leader = lead(gathering);
  const Ending ending = gathering.run(leader);
  ASSERT_TRUE(ending.failed.has_value());
  const ceremony::Report& report = ending.failed->report;
  EXPECT_EQ(report.error.code, Code::guilty);
  EXPECT_EQ(line(report, 1), "node-2 guilty: gave node-1 a wrong share");
  EXPECT_EQ(report.members[0].status, ceremony::ParticipantStatus::fine);
  EXPECT_EQ(report.members[2].status, ceremony::ParticipantStatus::fine);
  for (const auto& [who, member] : gathering.members) {
    EXPECT_TRUE(member.was_shown_evidence()) << who.number();
  }
  // Three hellos, the deal, the complaint: enough for anybody.
  ASSERT_EQ(report.evidence.size(), 5u);
  const std::vector<encoding::Signed> hellos(report.evidence.begin(), report.evidence.begin() + 3);
  EXPECT_EQ(
      ceremony::find_culprit(leader.proposal(), hellos, report.evidence[3], report.evidence[4])
          .value()
          .index.number(),
      2);
}

TEST(Leader, NamesAComplainantWithoutCause) {
  Gathering gathering(2, {Fault::none, Fault::accuses_without_cause, Fault::none}, 3);
  Leader leader = lead(gathering);
  const Ending ending = gathering.run(leader);
  ASSERT_TRUE(ending.failed.has_value());
  EXPECT_EQ(line(ending.failed->report, 1), "node-2 guilty: accused node-1 without cause");
  EXPECT_EQ(ending.failed->report.members[0].status, ceremony::ParticipantStatus::fine);
}

TEST(Leader, NamesASignerOfNonsense) {
  Gathering gathering(2, {Fault::none, Fault::none, Fault::signs_short_hello}, 4);
  Leader leader = lead(gathering);
  const Ending ending = gathering.run(leader);
  ASSERT_TRUE(ending.failed.has_value());
  EXPECT_EQ(ending.failed->report.members[2].status, ceremony::ParticipantStatus::guilty);
  EXPECT_EQ(ending.failed->report.evidence.size(), 1u);
}

TEST(Leader, NamesASignerOfTwoHellos) {
  Gathering gathering(2, std::vector<Fault>(2, Fault::none), 5);
  Leader first = lead(gathering);
  static_cast<void>(gathering.run(first, Begin::from_scratch, 2));
  Member& liar = gathering.members.begin()->second;
  const encoding::Signed other = liar.second_hello(gathering.entropy);

  Leader leader = lead(gathering);
  static_cast<void>(leader.handle(1, ceremony::Start{Begin::resume}));
  const ceremony::call::Fetch fetch{leader.id()};
  static_cast<void>(leader.handle(2, liar.answer(fetch, gathering.entropy)));
  const Identifier second = gathering.members.rbegin()->first;
  std::vector<ceremony::Action> actions;
  std::size_t told = 0;
  for (const auto& action :
       leader.handle(3, ceremony::KnownArrived{second, {{}, {other}, {}, {}}})) {
    const auto* send = std::get_if<ceremony::Send>(&action);
    if (send == nullptr) continue;
    EXPECT_EQ(std::get<ceremony::call::Evidence>(send->call).messages.at(1), other);
    ++told;
    actions = leader.handle(4, ceremony::StateArrived{send->member, wire::CeremonyState::aborted});
  }
  EXPECT_EQ(told, 2U);
  ASSERT_FALSE(actions.empty());
  const ceremony::Report& report = std::get<ceremony::Failed>(actions.back()).report;
  EXPECT_EQ(line(report, 0), "node-1 guilty: signed two different messages of one step (hello)");
  EXPECT_EQ(ceremony::validate_equivocation(leader.proposal(), ceremony::hello_label,
                                            report.evidence.at(0), report.evidence.at(1))
                .value()
                .number(),
            1);
}

TEST(Leader, CollectsTheReasonsOfAllWhoRefuse) {
  Gathering gathering(2, {Fault::refuses, Fault::none, Fault::refuses}, 6);
  Leader leader = lead(gathering);
  const Ending ending = gathering.run(leader);
  ASSERT_TRUE(ending.failed.has_value());
  const ceremony::Report& report = ending.failed->report;
  EXPECT_EQ(report.error.code, Code::administrators_missing);
  EXPECT_EQ(line(report, 0), "node-1 refused: administrators_missing: 1 of 2 has signed");
  EXPECT_EQ(line(report, 1), "node-2 fine");
  EXPECT_EQ(line(report, 2), "node-3 refused: administrators_missing: 1 of 2 has signed");
}

TEST(Leader, NeverBlamesTheSilent) {
  Gathering gathering(2, {Fault::none, Fault::silent, Fault::none}, 7);
  Leader leader = lead(gathering);
  const Ending ending = gathering.run(leader);
  ASSERT_TRUE(ending.failed.has_value());
  EXPECT_EQ(ending.failed->report.error.code, Code::timed_out);
  EXPECT_EQ(ending.failed->report.error.message, "no answer in time from node-2");
  EXPECT_EQ(ending.failed->report.members[1].status, ceremony::ParticipantStatus::silent);
  EXPECT_TRUE(ending.failed->report.evidence.empty());
}

TEST(Leader, KeepsTheCertificateForAMemberThatIsLate) {
  Gathering gathering(2, {Fault::none, Fault::activates_late, Fault::none}, 8);
  Leader leader = lead(gathering);
  const Ending ending = gathering.run(leader);
  ASSERT_TRUE(ending.failed.has_value());
  ASSERT_TRUE(ending.failed->report.certificate.has_value());
  const auto record = ceremony::verify(*ending.failed->report.certificate);
  ASSERT_TRUE(record.has_value());

  Leader again = lead(gathering);
  const Ending later = gathering.run(again, Begin::resume);
  ASSERT_TRUE(later.finished.has_value());
  EXPECT_EQ(later.finished->record, *record);
}

// Once a member has all that makes the root active, nobody can undo that by signing something else:
// the others must be brought there, in whatever order answers come.
RC_GTEST_PROP(Leader, BringsACertificateAlsoWhereAMemberContradictsItself, ()) {
  Gathering gathering(2, std::vector<Fault>(3, Fault::none), 12);
  Leader leader = lead(gathering);
  const Ending ending = gathering.run(leader);
  RC_ASSERT(ending.finished.has_value());
  ceremony::SignedTranscript contradiction;
  contradiction.proposal = ending.finished->certificate.proposal;
  contradiction.hellos = {gathering.members.begin()->second.second_hello(gathering.entropy)};

  Leader again = lead(gathering);
  static_cast<void>(again.handle(1, ceremony::Start{Begin::resume}));
  const auto honest = *rc::gen::inRange<std::uint16_t>(2, 4);
  const bool is_first = *rc::gen::arbitrary<bool>();
  std::vector<std::uint16_t> order = {1, 2, 3};
  if (!is_first) std::reverse(order.begin(), order.end());
  std::set<Identifier> brought;
  for (const std::uint16_t number : order) {
    const Identifier who = Identifier::make(number).value();
    ceremony::Event said = ceremony::Refused{who, quorate::number(Code::ceremony_unknown), "no"};
    if (number == 1) said = ceremony::KnownArrived{who, contradiction};
    if (number == honest) said = ceremony::KnownArrived{who, ending.finished->certificate};
    for (const ceremony::Action& action : again.handle(2, said)) {
      const auto* send = std::get_if<ceremony::Send>(&action);
      if (send != nullptr && std::holds_alternative<ceremony::call::Activate>(send->call)) {
        brought.insert(send->member);
      }
    }
  }
  RC_ASSERT(brought.size() == 3U);
}

// One member has the root active, and another lost all it had: whoever can still take it, shall.
TEST(Leader, TakesAWholeCertificateFromOneMember) {
  Gathering gathering(2, std::vector<Fault>(3, Fault::none), 11);
  const ceremony::SignedTranscript whole = certificate_of(gathering);

  Leader again = lead(gathering);
  static_cast<void>(again.handle(1, ceremony::Start{Begin::resume}));
  std::vector<ceremony::Action> actions;
  for (const auto& [who, member] : gathering.members) {
    const auto more = again.handle(
        2, who.number() == 1
               ? ceremony::Event(ceremony::KnownArrived{who, whole})
               : ceremony::Refused{who, number(Code::ceremony_unknown), "never heard of it"});
    actions.insert(actions.end(), more.begin(), more.end());
  }
  std::size_t brought = 0;
  for (const ceremony::Action& action : actions) {
    const auto* send = std::get_if<ceremony::Send>(&action);
    if (send == nullptr) continue;
    ASSERT_TRUE(std::holds_alternative<ceremony::call::Activate>(send->call));
    EXPECT_TRUE(
        ceremony::verify(std::get<ceremony::call::Activate>(send->call).certificate).has_value());
    ++brought;
  }
  EXPECT_EQ(brought, 3U);
}

// Of three members one has the certificate and can't be reached at first, one lost its memory.
TEST(Leader, HearsWhoComesBackBeforeItGivesUp) {
  Gathering gathering(2, std::vector<Fault>(3, Fault::none), 12);
  const ceremony::SignedTranscript whole = certificate_of(gathering);
  std::vector<Identifier> who;
  for (const auto& [index, member] : gathering.members) who.push_back(index);
  const auto ends = [](const std::vector<ceremony::Action>& actions) {
    return std::any_of(actions.begin(), actions.end(), [](const ceremony::Action& action) {
      return std::holds_alternative<ceremony::Failed>(action);
    });
  };

  Leader again = lead(gathering);
  static_cast<void>(again.handle(1, ceremony::Start{Begin::resume}));
  EXPECT_FALSE(ends(again.handle(2, ceremony::Lost{who[0], "connection reset"})));
  ceremony::SignedTranscript dealt = whole;
  dealt.confirms = {whole.confirms[1]};
  EXPECT_FALSE(ends(again.handle(2, ceremony::KnownArrived{who[1], dealt})));
  const ceremony::Refused unknown{who[2], number(Code::ceremony_unknown), "never heard of it"};
  EXPECT_FALSE(ends(again.handle(2, unknown)));  // as to what it has
  EXPECT_FALSE(ends(again.handle(3, unknown)));  // as to its confirm
  const auto asked = again.handle(4, ceremony::Reconnected{who[0]});
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_TRUE(
      std::holds_alternative<ceremony::call::Fetch>(std::get<ceremony::Send>(asked.front()).call));
  std::size_t brought = 0;
  for (const ceremony::Action& action : again.handle(5, ceremony::KnownArrived{who[0], whole})) {
    const auto* send = std::get_if<ceremony::Send>(&action);
    if (send != nullptr && std::holds_alternative<ceremony::call::Activate>(send->call)) ++brought;
  }
  EXPECT_EQ(brought, 3U);
}

TEST(Leader, AcceptsNothingThatTheMemberDidNotSign) {
  Gathering gathering(2, std::vector<Fault>(2, Fault::none), 9);
  Leader leader = lead(gathering);
  static_cast<void>(leader.handle(0, ceremony::Start{}));
  Member& first = gathering.members.begin()->second;
  const ceremony::call::Open open{gathering.plan().proposal, {}};
  auto answer = std::get<ceremony::MessageArrived>(first.answer(open, gathering.entropy));
  answer.member = gathering.members.rbegin()->first;  // the other member hands it on as its own
  static_cast<void>(leader.handle(1, answer));
  const auto actions = leader.handle(2, ceremony::Deadline{});
  const ceremony::Report& report = std::get<ceremony::Failed>(actions.back()).report;
  EXPECT_EQ(report.members[1].status, ceremony::ParticipantStatus::malformed);
  EXPECT_NE(report.members[0].status, ceremony::ParticipantStatus::guilty);
}

TEST(Leader, WantsANameForEveryMember) {
  const Gathering gathering(2, std::vector<Fault>(2, Fault::none), 10);
  ceremony::Plan plan = gathering.plan();
  plan.names.erase(plan.names.begin());
  EXPECT_EQ(Leader::make(plan).error().code, Code::not_a_member);
}

}  // namespace
}  // namespace quorate::testing
