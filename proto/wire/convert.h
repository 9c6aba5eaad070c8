// Messages that a core holds as types that cannot be wrong: past these nothing is checked twice,
// because an Identifier is in range, a Point is in the group, a signature has 64 bytes.

#pragma once

#include <google/protobuf/repeated_ptr_field.h>

#include <vector>

#include "crypto/base/result.h"
#include "crypto/frost/encoded.h"
#include "crypto/frost/package.h"
#include "proto/ceremony/retirement.h"
#include "proto/ceremony/signing_session.h"
#include "proto/ceremony/transcript.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/protocol.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

// Refuse with `malformed` (a point, a signature's length) or what Identifier::make() says of the
// participant. Order and number are the caller's to judge.
Result<frost::Commitment> decode(const v1::Commitment& message);
Result<encoding::Signed> decode(const v1::Signed& message);
Result<std::vector<frost::Commitment>> decode(
    const google::protobuf::RepeatedPtrField<v1::Commitment>& messages);
Result<std::vector<encoding::Signed>> decode(
    const google::protobuf::RepeatedPtrField<v1::Signed>& messages);

// Refuse wrong lengths with `malformed`, and a participant as decode() does. Whether a half is a
// point, or a path leads anywhere, they leave open.
Result<std::vector<frost::EncodedCommitment>> still_encoded(
    const google::protobuf::RepeatedPtrField<v1::Commitment>& messages);
Result<ceremony::Brief> decode(const v1::Brief& message);

// Into a message that stands in its place already, which saves making it twice.
void put(v1::Commitment& message, const frost::EncodedCommitment& commitment);
void put(v1::Signed& message, const encoding::Signed& signed_body);
void put(v1::Brief& message, const ceremony::Brief& brief);

v1::Commitment message_of(const frost::Commitment& commitment);
v1::Signed message_of(const encoding::Signed& signed_body);

// Certificates and the life of roots on the wire: what one side writes and the other reads.

// Refuse with `malformed`, `too_large`. Texts come out printable.
Result<ceremony::SignedTranscript> decode(const v1::Activate& message);
Result<ceremony::RootLifecycle> decode(const v1::Root& message);
Result<ceremony::Waiting> decode(const v1::Waiting& message);
Result<std::vector<Bytes>> decode_administrators(
    const google::protobuf::RepeatedPtrField<std::string>& signatures);

v1::Activate message_of(const ceremony::SignedTranscript& transcript);
v1::Root message_of(const ceremony::RootLifecycle& lifecycle);  // without record and state
v1::Waiting message_of(const ceremony::Waiting& waiting);

// An answer as a client of an earlier release can read it.

// For `quorate/2`: leaves out the fields of `quorate/3` and all of version 3, and says 310 for the
// codes 32x, 404 for 42x. A description that has a refusing fault in place of a checkpoint becomes
// the refusal 406.
// For `quorate/1` also those of `quorate/2`, proposals of other kinds than `create`, and all of
// version 2.
void downgrade(v1::Answer& answer, encoding::Protocol protocol);

// A brief answer can't be made a full one afterwards. So before `quorate/3` the ask loses the wish
// for one, and that for a packed history.
void downgrade(v1::Ask& call, encoding::Protocol protocol);

}  // namespace quorate::wire
