// What a node sends a client, who trusts it no more: an answer in its one form, or refused.

#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "proto/wire/details.h"
#include "proto/wire/pending_request.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void answer(ByteView input) {
  const auto answer = wire::decode_answer(input);
  if (!answer) return refused(answer.error(), {Code::malformed, Code::too_large});
  same(wire::encode(*answer), input);
  // And on to the types that a core holds.
  const auto& messages = answer->commitments().pairs();
  if (const auto pairs = wire::decode(messages)) {
    QUORATE_INVARIANT(pairs->size() == static_cast<std::size_t>(messages.size()));
    for (std::size_t i = 0; i < pairs->size(); ++i) {
      same(wire::encode(wire::message_of((*pairs)[i])),
           wire::encode(messages[static_cast<int>(i)]));
    }
  }
  if (const auto told = wire::decode(answer->description().details())) {
    QUORATE_INVARIANT(wire::decode(wire::message_of(*told)).value() == *told);
  } else {
    refused(told.error(), {Code::malformed, Code::too_large});
  }
  if (const auto waiting = wire::decode(answer->letters())) {
    QUORATE_INVARIANT(wire::decode(wire::message_of(*waiting)).has_value());
  } else {
    refused(waiting.error(), {Code::malformed, Code::too_large});
  }
  if (const auto brief = wire::decode(answer->partial().brief())) {
    wire::v1::Brief again;
    wire::put(again, *brief);
    same(wire::encode(again), wire::encode(answer->partial().brief()));
    // No path leads from a leaf to a root that the fuzzer could find.
    QUORATE_INVARIANT(!ceremony::is_in_slice(input, brief->slice));
  } else {
    refused(brief.error(), {Code::malformed});
  }
  if (const auto partial = wire::decode(answer->partial().partial())) {
    same(wire::encode(wire::message_of(*partial)), wire::encode(answer->partial().partial()));
  }
}

}  // namespace quorate::fuzz
