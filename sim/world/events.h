// What a node's core answered, as the event that the client's core takes: written to the wire's
// message and read again, by the codecs that both programs use.

#pragma once

#include "client/ceremony/leader.h"
#include "client/signing/coordinator.h"
#include "node/core/message.h"

namespace quorate::sim {

coordinator::Event signing_event(const ceremony::EpochRecord& record, frost::Identifier node,
                                 const node::Answer& answer);
ceremony_leader::Event ceremony_event(frost::Identifier member, const node::Answer& answer);

}  // namespace quorate::sim
