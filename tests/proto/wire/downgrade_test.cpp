// Clients of earlier releases refuse fields and codes that they don't know.

#include "proto/wire/convert.h"

#include <gtest/gtest.h>

namespace quorate::wire {
namespace {

using encoding::Protocol;

v1::Refused refusal_for(Protocol protocol, std::uint32_t code) {
  v1::Answer answer;
  answer.mutable_refused()->set_code(code);
  answer.mutable_refused()->set_reason("why");
  answer.mutable_refused()->set_verdict("signed");
  downgrade(answer, protocol);
  return answer.refused();
}

TEST(Downgrade, NewCodesBecomeOldOnesAndKeepTheirReason) {
  for (const Protocol protocol : {Protocol::v1, Protocol::v2}) {
    for (const std::uint32_t code : {320U, 321U, 322U}) {
      const v1::Refused refused = refusal_for(protocol, code);
      EXPECT_EQ(refused.code(), 310U);
      EXPECT_EQ(refused.reason(), "why");
      EXPECT_EQ(refused.verdict(), "") << "it has another code";
    }
    for (const std::uint32_t code : {420U, 421U, 422U})
      EXPECT_EQ(refusal_for(protocol, code).code(), 404U);
    for (const std::uint32_t code : {231U, 310U, 311U, 412U}) {
      EXPECT_EQ(refusal_for(protocol, code).code(), code);
      EXPECT_EQ(refusal_for(protocol, code).verdict(), "signed");
    }
  }
  for (const std::uint32_t code : {320U, 420U})
    EXPECT_EQ(refusal_for(Protocol::v3, code).code(), code);
}

TEST(Downgrade, OnlyTheThirdProtocolHearsOfRsaRootsForOpenPgp) {
  v1::Answer answer;
  for (const char version : {'\2', '\3'}) {
    answer.mutable_description()->add_roots()->set_record(std::string{'\0', version});
    answer.mutable_description()->add_ceremonies()->set_proposal(std::string{version});
  }
  downgrade(answer, Protocol::v3);
  EXPECT_EQ(answer.description().roots_size() + answer.description().ceremonies_size(), 4);
  downgrade(answer, Protocol::v2);
  ASSERT_EQ(answer.description().roots_size(), 1);
  ASSERT_EQ(answer.description().ceremonies_size(), 1);
  EXPECT_EQ(answer.description().roots(0).record().back(), '\2');
  EXPECT_EQ(answer.description().ceremonies(0).proposal(), "\2");
}

TEST(Downgrade, OnlyTheThirdProtocolHearsOfFeaturesAndHandOvers) {
  v1::Answer known;
  known.mutable_description()->add_roots()->set_state("active");
  v1::Answer answer = known;
  answer.mutable_description()->add_features("batches");
  answer.mutable_description()->mutable_roots(0)->add_handovers()->set_since(1);
  const std::string whole = answer.SerializeAsString();
  downgrade(answer, Protocol::v3);
  EXPECT_EQ(answer.SerializeAsString(), whole);
  downgrade(answer, Protocol::v2);
  EXPECT_EQ(answer.SerializeAsString(), known.SerializeAsString());
}

TEST(Downgrade, LetsOnlyTheThirdProtocolAskForBriefAnswers) {
  for (const Protocol protocol : {Protocol::v1, Protocol::v2, Protocol::v3}) {
    v1::Ask call;
    call.mutable_sign()->set_brief(1);
    downgrade(call, protocol);
    EXPECT_EQ(call.sign().brief(), protocol == Protocol::v3 ? 1U : 0U);
  }
}

TEST(Downgrade, LetsOnlyTheThirdProtocolAskForPackedHistories) {
  for (const Protocol protocol : {Protocol::v1, Protocol::v2, Protocol::v3}) {
    v1::Ask call;
    call.mutable_history()->set_packed(1);
    downgrade(call, protocol);
    EXPECT_EQ(call.history().packed(), protocol == Protocol::v3 ? 1U : 0U);
  }
}

}  // namespace
}  // namespace quorate::wire
