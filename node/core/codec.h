// Converts between the Protobuf messages on the wire (proto/wire/quorate.proto) and the core's own
// types (node/core/message.h), so that the rest of the core does not handle Protobuf.

#pragma once

#include "crypto/base/result.h"
#include "node/core/message.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::node {

// Converts an untrusted message that has passed strict parsing (proto/wire/decode.h), checking the
// lengths of ids and the sizes of lists. Fails with the code to send to the client, such as
// `malformed` or `too_large`.
Result<Call> decode(const wire::v1::Ask& message);

wire::v1::Answer encode(const Answer& answer);

}  // namespace quorate::node
