// The list of a node's replicas: it has one form, and none of its texts can drive a terminal.

#include "proto/wire/health.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void replicas(ByteView input) {
  // As what a database's administrator wrote into a row: whatever that is, clients can read it.
  const std::string text(text_of(input));
  const auto state = OpenEnum<wire::ReplicaState>::from_text(text);
  QUORATE_INVARIANT(
      wire::decode_replicas(wire::encode_replicas({{text, state, text}})).has_value());

  const auto all = wire::decode_replicas(input);
  if (!all) return refused(all.error(), {Code::malformed, Code::too_large});
  same(wire::encode_replicas(*all), input);
  for (const wire::ReplicaHealth& one : *all) printable(one.name + one.state.text() + one.release);
}

}  // namespace quorate::fuzz
