#include "proto/wire/convert.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/proposal.h"
#include "proto/wire/cards.h"
#include "proto/wire/decode.h"
#include "proto/wire/health.h"
#include "proto/wire/states.h"

namespace quorate::wire {
namespace {

Result<frost::EncodedCommitment> read_commitment(const v1::Commitment& message) {
  QUORATE_TRY(const frost::Identifier signer, frost::Identifier::make(message.participant()));
  QUORATE_TRY(
      const ByteArray<32> hiding,
      read_array<32>(message.hiding(), "malformed signing commitment: a point must have 32 bytes"));
  QUORATE_TRY(const ByteArray<32> binding,
              read_array<32>(message.binding(),
                             "malformed signing commitment: a point must have 32 bytes"));
  return frost::EncodedCommitment{signer, hiding, binding};
}

Result<ceremony::Id> ceremony_id(const std::string& bytes) {
  return read_array<32>(bytes, "malformed message: a ceremony's id must have 32 bytes");
}

// A replica that can't use its database describes itself by a fault alone. Without that, it would
// seem to be well and to have lost its roots.
void refuse_without_ledger(v1::Answer& answer) {
  const v1::Fault* const fault = fault_in_place_of_ledger(answer.description());
  if (fault == nullptr) return;
  const std::string fault_text = fault->words();  // the description ends with the next line
  answer.mutable_refused()->set_code(number(Code::ledger_unavailable));
  answer.mutable_refused()->set_reason(fault_text);
}

void downgrade_to_second(v1::Answer& answer) {
  refuse_without_ledger(answer);
  if (answer.has_refused()) {
    v1::Refused& refused = *answer.mutable_refused();
    if (refused.code() / 10 == number(Code::handover_pending) / 10) {
      refused.set_code(number(Code::busy));
      refused.set_wait_s(1);
    } else if (refused.code() / 10 == number(Code::administrator_needed) / 10) {
      refused.set_code(number(Code::field_not_allowed));
      refused.clear_verdict();  // it has the true code, and the client would take the two for a lie
      refused.clear_salt();
    }
  }
  if (!answer.has_description()) return;
  v1::Description& description = *answer.mutable_description();
  description.clear_features();
  description.clear_health();
  description.clear_details();
  description.clear_cards();
  auto& roots = *description.mutable_roots();
  const auto is_new_root = [](const v1::Root& root) {
    return ceremony::record_version(view(root.record())) > 2;
  };
  roots.erase(std::remove_if(roots.begin(), roots.end(), is_new_root), roots.end());
  for (v1::Root& root : roots) root.clear_handovers();
  auto& ceremonies = *description.mutable_ceremonies();
  const auto is_new = [](const v1::Ceremony& entry) {
    return ceremony::is_of_third_version(view(entry.proposal()));
  };
  ceremonies.erase(std::remove_if(ceremonies.begin(), ceremonies.end(), is_new), ceremonies.end());
}

void downgrade_to_first(v1::Answer& answer) {
  if (answer.ceremony().has_known()) {
    answer.mutable_ceremony()->mutable_known()->clear_administrators();
  }
  if (!answer.has_description()) return;
  v1::Description& description = *answer.mutable_description();
  description.clear_refresh_every_s();
  description.clear_waiting();
  auto& roots = *description.mutable_roots();
  const auto has_terms = [](const v1::Root& root) {
    return ceremony::record_version(view(root.record())) > 1;
  };
  roots.erase(std::remove_if(roots.begin(), roots.end(), has_terms), roots.end());
  for (v1::Root& root : roots) {
    v1::Root plain;
    plain.set_record(root.record());
    const bool is_retiring = root.state() == name(RootState::retiring);
    plain.set_state(is_retiring ? std::string(name(RootState::active)) : root.state());
    root = std::move(plain);
  }
  auto& ceremonies = *description.mutable_ceremonies();
  const auto is_new = [](const v1::Ceremony& entry) {
    return !ceremony::is_of_first_protocol(view(entry.proposal()));
  };
  ceremonies.erase(std::remove_if(ceremonies.begin(), ceremonies.end(), is_new), ceremonies.end());
}

}  // namespace

Result<frost::Commitment> decode(const v1::Commitment& message) {
  QUORATE_TRY(const frost::EncodedCommitment commitment, read_commitment(message));
  return frost::decoded(commitment);
}

Result<std::vector<frost::EncodedCommitment>> still_encoded(
    const google::protobuf::RepeatedPtrField<v1::Commitment>& messages) {
  std::vector<frost::EncodedCommitment> out;
  out.reserve(static_cast<std::size_t>(messages.size()));
  for (const v1::Commitment& message : messages) {
    QUORATE_TRY(const frost::EncodedCommitment commitment, read_commitment(message));
    out.push_back(commitment);
  }
  return out;
}

Result<ceremony::Brief> decode(const v1::Brief& message) {
  const ByteView path = view(message.path());
  if (path.size() % 32 != 0 || path.size() / 32 > ceremony::slice_path_limit)
    return fail(Code::malformed,
                "malformed message: a slice's path may have at most 32 hashes of 32 bytes; the "
                "sender is faulty or runs another release");
  ceremony::Brief out{{message.size(), {}, message.place(), {}}, {}};
  QUORATE_TRY(
      out.slice.root,
      read_array<32>(message.root(), "malformed message: a slice's root must have 32 bytes"));
  QUORATE_TRY(
      out.named_r,
      read_array<32>(message.named_r(), "malformed message: a slice's named_r must have 32 bytes"));
  out.slice.path.resize(path.size() / 32);
  for (std::size_t i = 0; i < out.slice.path.size(); ++i)
    std::ranges::copy(path.subspan(32 * i, 32), out.slice.path[i].begin());
  return out;
}

Result<encoding::Signed> decode(const v1::Signed& message) {
  encoding::Signed out;
  if (message.signature().size() != out.signature.size()) {
    return fail(Code::malformed, "malformed message: a signature must have 64 bytes, not " +
                                     std::to_string(message.signature().size()) +
                                     "; the sender is faulty or runs another release");
  }
  append(out.body, view(message.body()));
  const ByteView signature = view(message.signature());
  std::copy(signature.begin(), signature.end(), out.signature.begin());
  return out;
}

Result<std::vector<frost::Commitment>> decode(
    const google::protobuf::RepeatedPtrField<v1::Commitment>& messages) {
  QUORATE_TRY(const auto commitments, still_encoded(messages));
  return frost::decoded(commitments);
}

Result<std::vector<encoding::Signed>> decode(
    const google::protobuf::RepeatedPtrField<v1::Signed>& messages) {
  std::vector<encoding::Signed> out;
  for (const v1::Signed& message : messages) {
    QUORATE_TRY(out.emplace_back(), decode(message));
  }
  return out;
}

void put(v1::Commitment& message, const frost::EncodedCommitment& commitment) {
  message.set_participant(commitment.signer.number());
  assign(message.mutable_hiding(), commitment.hiding);
  assign(message.mutable_binding(), commitment.binding);
}

void put(v1::Signed& message, const encoding::Signed& signed_body) {
  assign(message.mutable_body(), signed_body.body);
  assign(message.mutable_signature(), signed_body.signature);
}

void put(v1::Brief& message, const ceremony::Brief& brief) {
  message.set_size(brief.slice.size);
  assign(message.mutable_root(), brief.slice.root);
  message.set_place(brief.slice.leaf_index);
  std::string& path = *message.mutable_path();
  path.clear();
  path.reserve(32 * brief.slice.path.size());
  for (const encoding::Hash& hash : brief.slice.path) path += text_of(hash);
  assign(message.mutable_named_r(), brief.named_r);
}

v1::Commitment message_of(const frost::Commitment& commitment) {
  v1::Commitment out;
  put(out, frost::encoded(commitment));
  return out;
}

v1::Signed message_of(const encoding::Signed& signed_body) {
  v1::Signed out;
  put(out, signed_body);
  return out;
}

Result<std::vector<Bytes>> decode_administrators(
    const google::protobuf::RepeatedPtrField<std::string>& signatures) {
  std::vector<Bytes> blobs;
  for (const std::string& blob : signatures) {
    if (blobs.size() == ceremony::max_administrators || blob.size() > ceremony::max_sshsig_size) {
      return fail(Code::too_large,
                  "a request may carry at most 16 signatures of administrators, of 8 KiB each");
    }
    append(blobs.emplace_back(), view(blob));
  }
  return blobs;
}

Result<ceremony::SignedTranscript> decode(const v1::Activate& message) {
  if (std::max({message.hellos_size(), message.deals_size(), message.confirms_size()}) >
      static_cast<int>(2 * ceremony::max_members)) {
    return fail(Code::too_large,
                "the ceremony's transcript has too many messages for one step: at most " +
                    std::to_string(2 * ceremony::max_members) +
                    " are allowed; the client or node that sent it is faulty or malicious");
  }
  if (message.proposal().size() > ceremony::largest_proposal)
    return fail(Code::too_large,
                "the received ceremony proposal has more than 32 KiB, which no valid one has; its "
                "sender is faulty or malicious");
  ceremony::SignedTranscript transcript;
  append(transcript.proposal, view(message.proposal()));
  QUORATE_TRY(transcript.hellos, decode(message.hellos()));
  QUORATE_TRY(transcript.deals, decode(message.deals()));
  QUORATE_TRY(transcript.confirms, decode(message.confirms()));
  QUORATE_TRY(transcript.administrators, decode_administrators(message.administrators()));
  return transcript;
}

Result<ceremony::RootLifecycle> decode(const v1::Root& message) {
  if (message.kind() > UINT8_MAX)
    return fail(Code::malformed,
                "malformed response from the node: a ceremony's kind must fit in one byte");
  ceremony::RootLifecycle lifecycle{{},
                                    static_cast<std::uint8_t>(message.kind()),
                                    message.not_before(),
                                    message.refresh_due(),
                                    message.forgotten_epoch(),
                                    message.refuses_before()};
  if (!message.ceremony().empty()) {
    QUORATE_TRY(lifecycle.ceremony, ceremony_id(message.ceremony()));
  }
  for (const v1::Retirement& accepted : message.retirements()) {
    const auto retirement = ceremony::decode_retirement(view(accepted.body()));
    if (!retirement) return fail(Code::malformed, retirement.error().message);
    lifecycle.retirements.push_back({*retirement, accepted.ends(), accepted.taken_back() != 0});
  }
  for (const v1::PendingHandOver& pending : message.handovers()) {
    QUORATE_TRY(const encoding::Hash transcript, ceremony_id(pending.transcript()));
    lifecycle.handovers.push_back({transcript, pending.since()});
  }
  // They end up in a command line that people copy.
  for (const std::string& name : message.old_clients()) {
    if (is_person_name(name)) lifecycle.old_clients.push_back(name);
  }
  for (const std::string& name : message.turned_away())
    lifecycle.turned_away.push_back(printable(name));
  return lifecycle;
}

Result<ceremony::Waiting> decode(const v1::Waiting& message) {
  QUORATE_TRY(const ceremony::Id id, ceremony_id(message.id()));
  return ceremony::Waiting{id, printable(message.what()), printable(message.root()),
                           message.not_after()};
}

v1::Activate message_of(const ceremony::SignedTranscript& transcript) {
  v1::Activate message;
  message.set_proposal(field(transcript.proposal));
  for (const auto& hello : transcript.hellos) *message.add_hellos() = message_of(hello);
  for (const auto& deal : transcript.deals) *message.add_deals() = message_of(deal);
  for (const auto& confirm : transcript.confirms) *message.add_confirms() = message_of(confirm);
  for (const Bytes& blob : transcript.administrators) message.add_administrators(field(blob));
  return message;
}

v1::Root message_of(const ceremony::RootLifecycle& lifecycle) {
  v1::Root message;
  message.set_ceremony(field(lifecycle.ceremony));
  message.set_kind(lifecycle.kind);
  message.set_not_before(lifecycle.not_before);
  message.set_refresh_due(lifecycle.refresh_due);
  message.set_forgotten_epoch(lifecycle.forgotten_epoch);
  message.set_refuses_before(lifecycle.refuses_before);
  for (const ceremony::TakenRetirement& accepted : lifecycle.retirements) {
    v1::Retirement& line = *message.add_retirements();
    line.set_body(field(ceremony::encode(accepted.retirement)));
    line.set_ends(accepted.ends);
    line.set_taken_back(accepted.is_taken_back ? 1 : 0);
  }
  for (const std::string& name : lifecycle.old_clients) message.add_old_clients(name);
  for (const std::string& name : lifecycle.turned_away) message.add_turned_away(name);
  for (const ceremony::PendingHandOver& pending : lifecycle.handovers) {
    v1::PendingHandOver& line = *message.add_handovers();
    line.set_transcript(field(pending.transcript));
    line.set_since(pending.since);
  }
  return message;
}

v1::Waiting message_of(const ceremony::Waiting& waiting) {
  v1::Waiting message;
  message.set_id(field(waiting.id));
  message.set_what(waiting.what);
  message.set_root(waiting.root);
  message.set_not_after(waiting.not_after);
  return message;
}

void downgrade(v1::Answer& answer, encoding::Protocol protocol) {
  if (protocol < encoding::Protocol::v3) downgrade_to_second(answer);
  if (protocol < encoding::Protocol::v2) downgrade_to_first(answer);
}

void downgrade(v1::Ask& call, encoding::Protocol protocol) {
  if (protocol >= encoding::Protocol::v3) return;
  if (call.has_sign()) call.mutable_sign()->clear_brief();
  if (call.has_history()) call.mutable_history()->clear_packed();
}

}  // namespace quorate::wire
