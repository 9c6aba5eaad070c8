// Messages that a core holds as types that cannot be wrong: past these nothing is checked twice,
// because an Identifier is in range, a Point is in the group, a signature has 64 bytes.

#pragma once

#include <google/protobuf/repeated_ptr_field.h>

#include <vector>

#include "crypto/base/result.h"
#include "crypto/frost/encoded.h"
#include "crypto/frost/package.h"
#include "proto/ceremony/brief.h"
#include "proto/encoding/labelled.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

// Refuse with `malformed` (a point, a signature's length) or what Identifier::make() says of the
// participant. Order and number are the caller's to judge.
[[nodiscard]] Result<frost::Commitment> decode(const v1::Commitment& message);
[[nodiscard]] Result<layout::Signed> decode(const v1::Signed& message);
[[nodiscard]] Result<std::vector<frost::Commitment>> decode(
    const google::protobuf::RepeatedPtrField<v1::Commitment>& messages);
[[nodiscard]] Result<std::vector<layout::Signed>> decode(
    const google::protobuf::RepeatedPtrField<v1::Signed>& messages);

// Refuse wrong lengths with `malformed`, and a participant as decode() does. Whether a half is a
// point, or a path leads anywhere, they leave open.
[[nodiscard]] Result<std::vector<frost::EncodedCommitment>> still_encoded(
    const google::protobuf::RepeatedPtrField<v1::Commitment>& messages);
[[nodiscard]] Result<signing::Brief> decode(const v1::Brief& message);

// Into a message that stands in its place already, which saves making it twice.
void put(v1::Commitment& message, const frost::EncodedCommitment& commitment);
void put(v1::Signed& message, const layout::Signed& signed_body);
void put(v1::Brief& message, const signing::Brief& brief);

v1::Commitment message_of(const frost::Commitment& commitment);
v1::Signed message_of(const layout::Signed& signed_body);

}  // namespace quorate::wire
