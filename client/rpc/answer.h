// Answers of nodes as the events of the cores: decoded once, here, into types that cannot be wrong.
// What does not decode becomes MalformedAnswer. The points of commitments are left to the
// coordinator.

#pragma once

#include "client/audit/pull.h"
#include "client/ceremony/leader.h"
#include "client/signing/coordinator.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::rpc {

// To Commit and SignRequest for this root and epoch.
signing::Event signing_event(const ceremony::EpochRecord& record, frost::Identifier node,
                             const wire::v1::Answer& answer);

// To CeremonyCall.
ceremony::Event ceremony_event(frost::Identifier member, const wire::v1::Answer& answer);

// To History and Cosign. A refusal is an error here: there is nothing else to make of it.
Result<audit::Page> decode_history(const wire::v1::Answer& answer);
Result<wire::Cosigned> decode_cosigned(const wire::v1::Answer& answer);

// What a node refused with, as an error: `requester_not_allowed: nobody knows you`.
Error refusal(const wire::v1::Refused& refused);
// That error, or `malformed` where the answer has another body.
Status expect_body(const wire::v1::Answer& answer, wire::v1::Answer::BodyCase body);

// The other way.
wire::v1::Ask commit_call(const ceremony::EpochRecord& record);
wire::v1::Ask sign_call(const ceremony::EpochRecord& record, ByteView request,
                        const std::vector<frost::Commitment>& commitments, ByteView first = {});
wire::v1::Ask signing_call(const ceremony::EpochRecord& record, ByteView request,
                           const signing::RequestPartial& action, ByteView first = {});
wire::v1::Ask ceremony_call(const ceremony::Call& call);
// `packed` only for a node that has named that feature.
enum class HistoryForm { plain, packed };
wire::v1::Ask history_call(const audit::HistoryCall& call, HistoryForm form = HistoryForm::plain);
wire::v1::Ask cosign_call(const wire::Cosign& call);

}  // namespace quorate::rpc
