#include "sim/world/events.h"

#include "client/rpc/answer.h"
#include "node/core/codec.h"

namespace quorate::sim {

coordinator::Event signing_event(const ceremony::EpochRecord& record, frost::Identifier node,
                                 const node::Answer& answer) {
  return driver::signing_event(record, node, node::encode(answer));
}

ceremony_leader::Event ceremony_event(frost::Identifier member, const node::Answer& answer) {
  return driver::ceremony_event(member, node::encode(answer));
}

}  // namespace quorate::sim
