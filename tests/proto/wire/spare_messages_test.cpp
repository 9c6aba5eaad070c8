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

v1::Ask draw_call() {
  v1::Ask call;
  call.set_id(1 + draw_number());
  if (draw_number() == 0) {
    call.mutable_commit()->set_root(draw_field());
    return call;
  }
  v1::SignRequest& sign = *call.mutable_sign();
  sign.set_request(draw_field());
  sign.set_first(draw_field());
  sign.set_brief(draw_number());
  draw_commitments(*sign.mutable_commitments());
  return call;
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
  recycle(draw_call());
  const Bytes call = encode(draw_call());
  RC_ASSERT(encode(decode_call(call).value()) == call);
  recycle(draw_answer());
  const Bytes answer = encode(draw_answer());
  RC_ASSERT(encode(decode_answer(answer).value()) == answer);
}

RC_GTEST_PROP(SpareMessages, HaveNoValues, ()) {
  recycle(draw_call());
  const v1::Ask call = spare_call();
  RC_ASSERT(call.id() == 0U && !call.has_commit() && call.sign().ByteSizeLong() == 0U);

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
    v1::Ask call;
    call.mutable_sign()->set_request(std::string(size, 'r'));
    recycle(std::move(call));
    return spare_call().sign().request().capacity();
  };
  EXPECT_GE(capacity_after(1000), 1000U);
  EXPECT_LT(capacity_after(100'000), 100'000U);
}

}  // namespace
}  // namespace quorate::wire
