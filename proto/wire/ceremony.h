// Certificates and the life of roots on the wire: what one side writes and the other reads.

#pragma once

#include "proto/ceremony/certificate.h"
#include "proto/ceremony/root_life.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

// Refuse with `malformed`, `too_large`. Texts come out printable.
[[nodiscard]] Result<ceremony::Certificate> decode(const v1::Activate& message);
[[nodiscard]] Result<ceremony::RootLife> decode(const v1::Root& message);
[[nodiscard]] Result<ceremony::Waiting> decode(const v1::Waiting& message);
[[nodiscard]] Result<std::vector<Bytes>> decode_administrators(
    const google::protobuf::RepeatedPtrField<std::string>& signatures);

v1::Activate message_of(const ceremony::Certificate& certificate);
v1::Root message_of(const ceremony::RootLife& life);  // without record and state
v1::Waiting message_of(const ceremony::Waiting& waiting);

}  // namespace quorate::wire
