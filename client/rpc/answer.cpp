#include "client/rpc/answer.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "proto/wire/spare_messages.h"

namespace quorate::rpc {
namespace {

using wire::v1::Answer;

Result<std::vector<audit::Hash>> decode_hashes(
    const google::protobuf::RepeatedPtrField<std::string>& fields) {
  std::vector<audit::Hash> hashes;
  for (const std::string& field : fields) {
    QUORATE_TRY(hashes.emplace_back(),
                wire::read_array<32>(field, "a hash of a consistency proof is not 32 bytes long"));
  }
  return hashes;
}

Result<signing::Fresh> decode_fresh(const ceremony::EpochRecord& record,
                                    const wire::v1::Commitments& message) {
  const bool matches_record = std::ranges::equal(wire::view(message.root()), record.root_id()) &&
                              message.epoch() == record.members.epoch;
  if (!matches_record) return fail(Code::malformed, "it sent commitments of another root or epoch");
  signing::Fresh fresh;
  QUORATE_TRY(fresh.boot,
              wire::read_array<16>(message.boot(), "the boot id it sent is not 16 bytes long"));
  QUORATE_TRY(fresh.pairs, wire::still_encoded(message.pairs()));
  return fresh;
}

Result<signing::Event> decode_partial(const ceremony::EpochRecord& record, frost::Identifier node,
                                      const wire::v1::Partial& message) {
  signing::PartialArrived event{node, {}, {}, {}};
  QUORATE_TRY(event.partial, wire::decode(message.partial()));
  if (message.has_proof()) {
    QUORATE_TRY(event.proof, wire::decode(message.proof()));
  } else if (message.has_brief()) {
    QUORATE_TRY(event.brief, wire::decode(message.brief()));
  }
  event.verdict = wire::copied(message.verdict());
  if (message.has_fresh()) {
    QUORATE_TRY(event.fresh, decode_fresh(record, message.fresh()));
  }
  return event;
}

Result<signing::Event> decode_refusal(const ceremony::EpochRecord& record, frost::Identifier node,
                                      const wire::v1::Refused& message) {
  signing::Refused event{node, message.code(), printable(message.reason()), message.wait_s(), {}};
  if (message.has_fresh()) {
    QUORATE_TRY(event.fresh, decode_fresh(record, message.fresh()));
  }
  event.verdict = wire::copied(message.verdict());
  if (message.salt().size() == event.salt.size()) {
    std::ranges::copy(wire::view(message.salt()), event.salt.begin());
  }
  return event;
}

Result<signing::Event> decode_signing(const ceremony::EpochRecord& record, frost::Identifier node,
                                      const Answer& answer) {
  if (answer.has_commitments()) {
    QUORATE_TRY(signing::Fresh fresh, decode_fresh(record, answer.commitments()));
    return signing::CommitmentsArrived{node, std::move(fresh)};
  }
  if (answer.has_partial()) return decode_partial(record, node, answer.partial());
  if (answer.has_refused()) return decode_refusal(record, node, answer.refused());
  return fail(Code::malformed,
              "its response does not match the request; the node is faulty or malicious, so tell "
              "its operator");
}

Result<ceremony::Event> decode_ceremony(frost::Identifier member, const Answer& answer) {
  if (answer.has_refused()) {
    const wire::v1::Refused& refused = answer.refused();
    QUORATE_TRY(std::vector<encoding::Signed> evidence, wire::decode(refused.evidence()));
    return ceremony::Refused{member, refused.code(), printable(refused.reason()), refused.wait_s(),
                             std::move(evidence)};
  }
  QUORATE_CHECK(expect_body(answer, Answer::kCeremony));
  const wire::v1::CeremonyAnswer& ceremony = answer.ceremony();
  if (ceremony.has_known()) {
    QUORATE_TRY(auto known, wire::decode(ceremony.known()));
    return ceremony::KnownArrived{member, std::move(known)};
  }
  if (ceremony.has_message()) {
    QUORATE_TRY(encoding::Signed message, wire::decode(ceremony.message()));
    return ceremony::MessageArrived{member, std::move(message)};
  }
  return ceremony::StateArrived{
      member, OpenEnum<wire::CeremonyState>::from_text(printable(ceremony.state()))};
}

void put(google::protobuf::RepeatedPtrField<wire::v1::Signed>& field,
         const std::vector<encoding::Signed>& messages) {
  for (const encoding::Signed& message : messages) *field.Add() = wire::message_of(message);
}

void put(wire::v1::Open& out, ByteView body, const std::vector<Bytes>& administrators,
         ByteView confirmation) {
  out.set_proposal(wire::field(body));
  for (const Bytes& blob : administrators) out.add_administrators(wire::field(blob));
  out.set_operator_(wire::field(confirmation));
}

void put(wire::v1::CeremonyAsk& out, const ceremony::call::Open& call) {
  put(*out.mutable_open(), call.proposal, call.administrators, call.operator_confirmation);
}

void put(wire::v1::CeremonyAsk& out, const ceremony::call::Retire& call) {
  put(*out.mutable_retire(), call.retirement, call.administrators, call.operator_confirmation);
}

void put(wire::v1::Messages& out, const ceremony::Id& ceremony,
         const std::vector<encoding::Signed>& messages) {
  out.set_ceremony(wire::field(ceremony));
  put(*out.mutable_messages(), messages);
}

void put(wire::v1::CeremonyAsk& out, const ceremony::call::Hellos& call) {
  put(*out.mutable_hellos(), call.ceremony, call.messages);
}

void put(wire::v1::CeremonyAsk& out, const ceremony::call::Deals& call) {
  put(*out.mutable_deals(), call.ceremony, call.messages);
}

void put(wire::v1::CeremonyAsk& out, const ceremony::call::Activate& call) {
  *out.mutable_activate() = wire::message_of(call.certificate);
}

void put(wire::v1::CeremonyAsk& out, const ceremony::call::Check& call) {
  put(*out.mutable_check(), call.ceremony, call.messages);
}

void put(wire::v1::CeremonyAsk& out, const ceremony::call::Reject& call) {
  out.mutable_reject()->set_ceremony(wire::field(call.ceremony));
  out.mutable_reject()->set_signature(wire::field(call.signature));
}

void put(wire::v1::CeremonyAsk& out, const ceremony::call::Fetch& call) {
  out.set_fetch(wire::field(call.ceremony));
}

void put(wire::v1::CeremonyAsk& out, const ceremony::call::Evidence& call) {
  put(*out.mutable_evidence(), call.ceremony, call.messages);
}

}  // namespace

signing::Event signing_event(const ceremony::EpochRecord& record, frost::Identifier node,
                             const Answer& answer) {
  Result<signing::Event> event = decode_signing(record, node, answer);
  if (!event) return signing::MalformedAnswer{node, event.error().message};
  return *std::move(event);
}

ceremony::Event ceremony_event(frost::Identifier member, const Answer& answer) {
  Result<ceremony::Event> event = decode_ceremony(member, answer);
  if (!event) return ceremony::MalformedAnswer{member, event.error().message};
  return *std::move(event);
}

wire::v1::Ask commit_call(const ceremony::EpochRecord& record) {
  wire::v1::Ask call;
  call.mutable_commit()->set_root(wire::field(record.root_id()));
  call.mutable_commit()->set_epoch(record.members.epoch);
  call.mutable_commit()->set_count(1);
  return call;
}

wire::v1::Ask sign_call(const ceremony::EpochRecord& record, ByteView request,
                        const std::vector<frost::Commitment>& commitments, ByteView first) {
  wire::v1::Ask call = wire::spare_call();
  wire::v1::SignRequest& sign = *call.mutable_sign();
  wire::assign(sign.mutable_request(), request);
  wire::assign(sign.mutable_root(), record.root_id());
  sign.set_epoch(record.members.epoch);
  if (!first.empty()) wire::assign(sign.mutable_first(), first);
  for (const frost::Commitment& commitment : commitments) {
    *sign.add_commitments() = wire::message_of(commitment);
  }
  return call;
}

wire::v1::Ask history_call(const audit::HistoryCall& call, HistoryForm form) {
  wire::v1::Ask out;
  wire::v1::History& history = *out.mutable_history();
  history.set_from(call.from);
  history.set_count(call.count);
  history.set_consistent_with(call.consistent_with);
  history.set_packed(form == HistoryForm::packed ? 1 : 0);
  return out;
}

Result<audit::Page> decode_history(const Answer& answer) {
  QUORATE_CHECK(expect_body(answer, Answer::kHistory));
  const wire::v1::HistoryAnswer& history = answer.history();
  audit::Page page;
  page.checkpoint = history.checkpoint();
  QUORATE_TRY(page.consistency, decode_hashes(history.consistency()));
  QUORATE_CHECK(page.leaves.add_encoded(wire::view(history.packed_leaves())));
  QUORATE_CHECK(page.texts.add_encoded(wire::view(history.packed_texts())));
  const std::size_t packed = page.leaves.size() + page.texts.size();
  if (packed > wire::max_fields)
    return fail(Code::too_large, "its ledger response is too large: it packed " +
                                     std::to_string(packed) + " leaves and texts");
  if (packed > 0 && history.leaves_size() + history.texts_size() > 0)
    return fail(Code::malformed,
                "its ledger response is malformed: it packed only some of its leaves and texts");
  for (const std::string& leaf : history.leaves()) page.leaves.add(wire::view(leaf));
  for (const wire::v1::Text& text : history.texts()) {
    QUORATE_TRY(const ledger::Salt salt,
                wire::read_array<16>(text.salt(), "the salt of a text is not 16 bytes long"));
    page.texts.add({salt, wire::view(text.text())});
  }
  return page;
}

wire::v1::Ask cosign_call(const wire::Cosign& call) {
  wire::v1::Ask out;
  wire::v1::Cosign& cosign = *out.mutable_cosign();
  cosign.set_checkpoint(call.checkpoint);
  cosign.set_from(call.from);
  for (const audit::Hash& hash : call.consistency) cosign.add_consistency(wire::field(hash));
  return out;
}

Result<wire::Cosigned> decode_cosigned(const Answer& answer) {
  QUORATE_CHECK(expect_body(answer, Answer::kCosigned));
  const wire::v1::Cosigned& cosigned = answer.cosigned();
  return wire::Cosigned{cosigned.size(), cosigned.cosignature(), cosigned.contradicted()};
}

wire::v1::Ask signing_call(const ceremony::EpochRecord& record, ByteView request,
                           const signing::RequestPartial& action, ByteView first) {
  wire::v1::Ask call = sign_call(record, request, {}, first);
  wire::v1::SignRequest& sign = *call.mutable_sign();
  for (const frost::EncodedCommitment& commitment : action.commitments)
    wire::put(*sign.add_commitments(), commitment);
  sign.set_proof(action.wants_proof ? 1 : 0);
  sign.set_brief(action.is_brief ? 1 : 0);
  return call;
}

wire::v1::Ask ceremony_call(const ceremony::Call& call) {
  wire::v1::Ask out;
  std::visit([&](const auto& step) { put(*out.mutable_ceremony(), step); }, call);
  return out;
}

Status expect_body(const Answer& answer, Answer::BodyCase body) {
  if (answer.has_refused()) return Unexpected<Error>(refusal(answer.refused()));
  if (answer.body_case() == body) return Done{};
  return fail(Code::malformed,
              "its response does not match the request; the node is faulty or malicious, so tell "
              "its operator");
}

Error refusal(const wire::v1::Refused& refused) {
  const std::optional<Code> code = code_of_number(refused.code());
  const std::string code_name =
      code ? std::string(name(*code)) : "code " + std::to_string(refused.code());
  return {code.value_or(Code::malformed), code_name + ": " + printable(refused.reason())};
}

}  // namespace quorate::rpc
