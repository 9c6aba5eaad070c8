// A reused message must keep nothing of the one before, which may have come from another peer.

#include "proto/wire/spare_messages.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "proto/wire/decode.h"

namespace quorate::wire {
namespace {

bool draw_flag() { return *rc::gen::arbitrary<bool>(); }
std::string draw_field() { return draw_flag() ? "" : *rc::gen::arbitrary<std::string>(); }
std::uint32_t draw_number() { return *rc::gen::inRange(0U, 3U); }

void draw_commitments(google::protobuf::RepeatedPtrField<v1::Commitment>& commitments) {
  for (std::uint32_t left = draw_number(); left > 0; --left) {
    v1::Commitment& commitment = *commitments.Add();
    commitment.set_participant(draw_number());
    commitment.set_hiding(draw_field());
    commitment.set_binding(draw_field());
  }
}

v1::Ask draw_ask() {
  v1::Ask ask;
  ask.set_id(1 + draw_number());
  if (draw_number() == 0) {
    ask.mutable_commit()->set_root(draw_field());
    return ask;
  }
  v1::SignRequest& sign = *ask.mutable_sign();
  sign.set_request(draw_field());
  sign.set_first(draw_field());
  sign.set_brief(draw_number());
  draw_commitments(*sign.mutable_commitments());
  return ask;
}

v1::Answer draw_answer() {
  v1::Answer answer;
  answer.set_id(draw_number());
  if (draw_number() == 0) {
    answer.mutable_refused()->set_code(draw_number());
    return answer;
  }
  v1::Partial& partial = *answer.mutable_partial();
  partial.set_verdict(draw_field());
  if (draw_flag()) partial.mutable_partial()->set_body(draw_field());
  if (draw_flag()) partial.mutable_proof()->set_signature(draw_field());
  if (draw_flag()) partial.mutable_brief()->set_path(draw_field());
  if (draw_flag()) draw_commitments(*partial.mutable_fresh()->mutable_pairs());
  return answer;
}

RC_GTEST_PROP(SpareMessages, DecodingDoesNotDependOnWhatWasRecycled, ()) {
  recycle(draw_ask());
  const Bytes ask = encode(draw_ask());
  RC_ASSERT(encode(decode_ask(ask).value()) == ask);
  recycle(draw_answer());
  const Bytes answer = encode(draw_answer());
  RC_ASSERT(encode(decode_answer(answer).value()) == answer);
}

RC_GTEST_PROP(SpareMessages, HaveNoValues, ()) {
  recycle(draw_ask());
  const v1::Ask ask = spare_ask();
  RC_ASSERT(ask.id() == 0U && !ask.has_commit() && ask.sign().ByteSizeLong() == 0U);

  recycle(draw_answer());
  const v1::Answer answer = spare_answer();
  const v1::Partial& partial = answer.partial();
  RC_ASSERT(answer.id() == 0U && !answer.has_refused());
  RC_ASSERT(partial.verdict().empty() && !partial.has_proof());
  RC_ASSERT(partial.partial().ByteSizeLong() == 0U && partial.fresh().ByteSizeLong() == 0U &&
            partial.brief().ByteSizeLong() == 0U);
}

TEST(SpareMessages, KeepTheBuffersOfAUsualRequestButNotOfAHugeOne) {
  const auto capacity_after = [](std::size_t size) {
    v1::Ask ask;
    ask.mutable_sign()->set_request(std::string(size, 'r'));
    recycle(std::move(ask));
    return spare_ask().sign().request().capacity();
  };
  EXPECT_GE(capacity_after(1000), 1000U);
  EXPECT_LT(capacity_after(100'000), 100'000U);
}

}  // namespace
}  // namespace quorate::wire
