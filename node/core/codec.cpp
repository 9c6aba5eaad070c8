#include "node/core/codec.h"

#include <algorithm>

#include "proto/ceremony/proposal.h"
#include "proto/encoding/protocol.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "proto/wire/details.h"
#include "proto/wire/health.h"
#include "proto/wire/pending_request.h"
#include "proto/wire/spare_messages.h"

namespace quorate::node {

namespace v1 = wire::v1;

namespace {

Result<ByteArray<32>> id(const std::string& field, std::string_view label) {
  if (field.size() != 32) {
    return fail(Code::malformed, std::string(label) +
                                     " must be 32 bytes long, but the request has " +
                                     std::to_string(field.size()) +
                                     "; this is a bug in the client, please report it");
  }
  ByteArray<32> out;
  std::copy(field.begin(), field.end(), out.begin());
  return out;
}

// Limits on repeated fields, whose elements cost work before the call is authorized. Honest clients
// stay within them: a quorum has at most 64 members, each sends at most one message per ceremony
// step, and ceremony evidence consists of a few such messages.
constexpr int max_commitments = 64;
constexpr int max_messages = 128;
constexpr int max_published = 16;
constexpr int max_hashes = 64;
constexpr int max_features = 64;
constexpr int max_brought_cards = 256;

Status check_count(int count, int max_count, std::string_view label) {
  if (count <= max_count) return Done{};
  return fail(Code::too_large, std::to_string(count) + " " + std::string(label) +
                                   " in the request, but a node accepts at most " +
                                   std::to_string(max_count) +
                                   "; the client is faulty, or is of a newer release");
}

std::vector<Bytes> list(const google::protobuf::RepeatedPtrField<std::string>& fields) {
  std::vector<Bytes> out;
  for (const std::string& field : fields) out.push_back(wire::copied(field));
  return out;
}

template <typename Step>
Result<CeremonyCall> decode_messages(const v1::Messages& message) {
  QUORATE_CHECK(check_count(message.messages_size(), max_messages, "messages"));
  QUORATE_TRY(const ByteArray<32> ceremony, id(message.ceremony(), "a ceremony's id"));
  QUORATE_TRY(std::vector<Signed> messages, wire::decode(message.messages()));
  return CeremonyCall(Step{ceremony, std::move(messages)});
}

template <typename Step>
Result<CeremonyCall> decode_open(const v1::Open& message) {
  if (message.operator_().size() > ceremony::max_sshsig_size) {
    return fail(Code::too_large, "an operator's signature must be at most 8 KiB");
  }
  QUORATE_TRY(auto administrators, wire::decode_administrators(message.administrators()));
  return CeremonyCall(Step{wire::copied(message.proposal()), std::move(administrators),
                           wire::copied(message.operator_())});
}

Result<CeremonyCall> decode_activate(const v1::Activate& message) {
  QUORATE_TRY(ceremony::SignedTranscript transcript, wire::decode(message));
  return CeremonyCall(ceremony::call::Activate{std::move(transcript)});
}

Result<CeremonyCall> decode_reject(const v1::Reject& message) {
  QUORATE_TRY(const ByteArray<32> ceremony, id(message.ceremony(), "a ceremony's id"));
  return CeremonyCall(ceremony::call::Reject{ceremony, wire::copied(message.signature())});
}

Result<CeremonyCall> decode_ceremony(const v1::CeremonyAsk& message) {
  switch (message.step_case()) {
    case v1::CeremonyAsk::kOpen: return decode_open<ceremony::call::Open>(message.open());
    case v1::CeremonyAsk::kRetire: return decode_open<ceremony::call::Retire>(message.retire());
    case v1::CeremonyAsk::kCheck: return decode_messages<ceremony::call::Check>(message.check());
    case v1::CeremonyAsk::kHellos: return decode_messages<ceremony::call::Hellos>(message.hellos());
    case v1::CeremonyAsk::kDeals: return decode_messages<ceremony::call::Deals>(message.deals());
    case v1::CeremonyAsk::kActivate: return decode_activate(message.activate());
    case v1::CeremonyAsk::kReject: return decode_reject(message.reject());
    case v1::CeremonyAsk::kFetch: {
      QUORATE_TRY(const ByteArray<32> ceremony, id(message.fetch(), "a ceremony's id"));
      return CeremonyCall(ceremony::call::Fetch{ceremony});
    }
    case v1::CeremonyAsk::kEvidence:
      return decode_messages<ceremony::call::Evidence>(message.evidence());
    case v1::CeremonyAsk::STEP_NOT_SET: break;
  }
  return fail(Code::malformed,
              "malformed request: it names no ceremony step that this node knows; the client has a "
              "bug, or is of a newer release");
}

Result<Call> decode_give(const v1::Give& message) {
  Give call{};
  QUORATE_TRY(call.root, id(message.root(), "a root id"));
  QUORATE_TRY(call.transcript, id(message.transcript(), "a transcript"));
  if (!message.part().empty()) {
    QUORATE_TRY(call.part, id(message.part(), "a part's hash"));
  }
  return Call(call);
}

Result<Call> decode_take(const v1::Take& message) {
  QUORATE_CHECK(check_count(message.notes_size(), max_messages, "notes"));
  Take call{};
  QUORATE_TRY(call.root, id(message.root(), "a root id"));
  QUORATE_TRY(call.transcript, id(message.transcript(), "a transcript"));
  QUORATE_TRY(call.notes, wire::decode(message.notes()));
  call.part = wire::copied(message.part());
  return Call(std::move(call));
}

Result<Call> decode_describe(const v1::Describe& message) {
  QUORATE_CHECK(check_count(message.features_size(), max_features, "features"));
  const auto has_feature = [&](std::string_view feature) {
    return std::count(message.features().begin(), message.features().end(), feature) > 0;
  };
  return Call(Describe{.with_details = has_feature(encoding::details_feature),
                       .with_cards = has_feature(encoding::cards_feature),
                       .with_replicas = has_feature(encoding::replicas_feature),
                       .with_accounts = has_feature(encoding::accounts_feature),
                       .with_changes = has_feature(encoding::changes_feature),
                       .with_access_v2 = has_feature(encoding::access_v2_feature),
                       .is_brief = has_feature(encoding::brief_feature),
                       .with_all_roots = has_feature(encoding::integrations_feature)});
}

Result<Call> decode_sign(const v1::SignRequest& sign) {
  QUORATE_CHECK(check_count(sign.commitments_size(), max_commitments, "commitments"));
  if (sign.proof() > 1)
    return fail(Code::malformed,
                "malformed request: `proof` must be 0 or 1; the client has a bug, or is of a "
                "newer release");
  if (sign.brief() > 1)
    return fail(Code::malformed,
                "malformed request: `brief` must be 0 or 1; the client has a bug, or is of a "
                "newer release");
  QUORATE_TRY(const RootId root, id(sign.root(), "a root id"));
  return Call(SignCall{wire::copied(sign.request()), root, sign.epoch(),
                       wire::still_encoded(sign.commitments()), wire::copied(sign.first()),
                       sign.proof() == 1, sign.brief() == 1});
}

Result<Call> decode_inbox(const v1::Inbox& message) {
  InboxCall call{wire::copied(message.id()), wire::copied(message.approved())};
  if (message.has_decline())
    call.decline = Decline{message.decline().reason(), wire::copied(message.decline().signature())};
  return Call(std::move(call));
}

Result<Call> decode_cards(const v1::Cards& message) {
  QUORATE_CHECK(check_count(message.cards_size(), max_brought_cards, "cards"));
  QUORATE_TRY(std::vector<Signed> cards, wire::decode(message.cards()));
  return Call(CardsCall{std::move(cards)});
}

void put(google::protobuf::RepeatedPtrField<v1::Signed>& field,
         const std::vector<Signed>& messages) {
  for (const Signed& message : messages) *field.Add() = wire::message_of(message);
}

void put(v1::Commitments& message, const Commitments& commitments) {
  wire::assign(message.mutable_root(), commitments.root);
  message.set_epoch(commitments.epoch);
  wire::assign(message.mutable_boot(), commitments.boot);
  for (const frost::Commitment& pair : commitments.pairs)
    wire::put(*message.add_pairs(), frost::encoded(pair));
}

void put(v1::AccessTerms& message, const AccessConstraints& constraints) {
  const revocation::References& references = constraints.references;
  message.set_list(references.list);
  message.set_list_number(references.list_number);
  message.set_bundle_version(references.bundle_version);
  if (references.bundle_version > 0) message.set_bundle(wire::field(references.bundle));
  for (const policy::AccessProfile& profile : constraints.profiles) {
    v1::AccessProfile& line =
        profile.is_version_2 ? *message.add_profiles_v2() : *message.add_profiles();
    line.set_foreign(profile.is_foreign ? 1 : 0);
    if (profile.is_version_2) line.set_issuer(profile.issuer);
    line.set_root(profile.root);
    line.set_profile(profile.json);
  }
}

void put(v1::Answer& answer, const Description& description) {
  v1::Description& message = *answer.mutable_description();
  message.set_identity(wire::field(description.identity));
  message.set_cosigner(wire::field(description.cosigner));
  message.set_name(description.name);
  message.set_operator_(description.operator_name);
  message.set_version(description.version);
  for (const RootLine& root : description.roots) {
    v1::Root& line = *message.add_roots();
    line = wire::message_of(root.lifecycle);
    line.set_record(wire::field(root.record));
    line.set_state(root.state.text());
  }
  message.set_custody(description.custody);
  message.set_custody_state(description.custody_state);
  message.set_policies(wire::field(description.policies));
  message.set_checkpoint(description.checkpoint);
  message.set_policy_trouble(description.policy_error);
  for (const CeremonyLine& ceremony : description.ceremonies) {
    v1::Ceremony& line = *message.add_ceremonies();
    line.set_proposal(wire::field(ceremony.proposal));
    line.set_state(ceremony.state);
  }
  message.set_refresh_every_s(description.refresh_every_s);
  for (const auto& waiting : description.waiting)
    *message.add_waiting() = wire::message_of(waiting);
  for (const std::string_view feature :
       {encoding::accounts_feature, encoding::acme_feature, encoding::addresses_feature,
        encoding::batches_feature, encoding::brief_feature, encoding::cards_feature,
        encoding::details_feature, encoding::guests_feature, encoding::inbox_feature,
        encoding::integrations_feature, encoding::openpgp_rsa_feature, encoding::packed_feature,
        encoding::replicas_feature, encoding::revocation_feature, encoding::softhsm_feature,
        encoding::trials_feature}) {
    if (feature == encoding::softhsm_feature && !description.uses_softhsm) continue;
    message.add_features(std::string(feature));
  }
  *message.mutable_health() = wire::message_of(description.health);
  if (description.access) put(*message.mutable_access(), *description.access);
  if (description.details) *message.mutable_details() = wire::message_of(*description.details);
  put(*message.mutable_cards(), description.cards);
  wire::fit_description(answer);
}

void put(v1::Answer& answer, const InboxAnswer& listing) {
  *answer.mutable_letters() = wire::message_of(listing.pending_requests);
}

void put(v1::Answer& answer, const KnownCards& known) {
  put(*answer.mutable_cards()->mutable_cards(), known.cards);
}

void put(v1::Answer& answer, const Pass& pass) { answer.mutable_pass()->set_lasts_s(pass.lasts_s); }

void put(v1::Answer& answer, const Commitments& commitments) {
  put(*answer.mutable_commitments(), commitments);
}

void put(v1::Answer& answer, const PartialAnswer& partial) {
  answer = wire::spare_answer();
  v1::Partial& message = *answer.mutable_partial();
  if (!partial.fresh) message.clear_fresh();
  if (!partial.brief) message.clear_brief();
  wire::put(*message.mutable_partial(), partial.partial);
  wire::assign(message.mutable_verdict(), partial.verdict);
  if (partial.fresh) put(*message.mutable_fresh(), *partial.fresh);
  if (partial.proof) *message.mutable_proof() = wire::message_of(*partial.proof);
  if (partial.brief) wire::put(*message.mutable_brief(), *partial.brief);
}

void put(v1::Answer& answer, const CeremonyAnswer& result) {
  v1::CeremonyAnswer& message = *answer.mutable_ceremony();
  if (const auto* signed_message = std::get_if<Signed>(&result)) {
    *message.mutable_message() = wire::message_of(*signed_message);
  } else if (const auto* known = std::get_if<ceremony::SignedTranscript>(&result)) {
    *message.mutable_known() = wire::message_of(*known);
  } else {
    message.set_state(std::get<std::string>(result));
  }
}

void put(v1::Answer& answer, const HistoryAnswer& history) {
  v1::HistoryAnswer& message = *answer.mutable_history();
  message.set_checkpoint(history.checkpoint);
  for (const ByteArray<32>& hash : history.consistency) {
    message.add_consistency(wire::field(hash));
  }
  if (history.is_packed) {
    message.set_packed_leaves(wire::field(history.leaves.bytes()));
    message.set_packed_texts(wire::field(history.texts.bytes()));
    return;
  }
  for (const ByteView leaf : history.leaves) message.add_leaves(wire::field(leaf));
  for (const ledger::TextView text : history.texts) {
    v1::Text& line = *message.add_texts();
    line.set_salt(wire::field(text.salt));
    line.set_text(wire::field(text.text));
  }
}

void put(v1::Answer& answer, const Published& published) {
  answer.mutable_published()->set_number(published.number);
}

void put(v1::Answer& answer, const Cosigned& cosigned) {
  v1::Cosigned& message = *answer.mutable_cosigned();
  message.set_size(cosigned.size);
  message.set_cosignature(cosigned.cosignature);
  message.set_contradicted(cosigned.contradicted);
}

void put(v1::Answer& answer, const TrustDocument& holding) {
  v1::Holding& message = *answer.mutable_holding();
  message.set_newest(holding.newest);
  message.set_count(holding.count);
  if (!holding.envelope) return;
  v1::Publish& envelope = *message.mutable_envelope();
  envelope.set_type(holding.envelope->type);
  envelope.set_payload(wire::field(holding.envelope->payload));
  for (const Bytes& signature : holding.envelope->signatures) {
    envelope.add_signatures(wire::field(signature));
  }
}

void put(v1::Answer& answer, const Given& given) {
  if (given.note) {
    *answer.mutable_note() = wire::message_of(*given.note);
  } else {
    answer.set_part(wire::field(given.part));
  }
}

void put(v1::Answer& answer, const MissingParts& lacking) {
  v1::Lacking& message = *answer.mutable_lacking();
  for (const ByteArray<32>& hash : lacking.parts) message.add_parts(wire::field(hash));
  message.set_done(lacking.is_done ? 1 : 0);
}

void put(v1::Answer& answer, const Stamped& stamped) {
  v1::Stamped& message = *answer.mutable_stamped();
  message.set_stamp(wire::field(stamped.stamp));
  message.set_methods(stamped.methods);
  message.set_views(stamped.views);
}

void put(v1::Answer& answer, const Validated& validated) {
  *answer.mutable_sighting() = wire::message_of(validated.result);
}

void put(v1::Answer& answer, const Refused& refused) {
  v1::Refused& message = *answer.mutable_refused();
  message.set_code(number(refused.refusal.error.code));
  message.set_reason(refused.refusal.error.message);
  message.set_wait_s(refused.refusal.wait_s);
  message.set_epoch(refused.refusal.epoch);
  put(*message.mutable_evidence(), refused.refusal.evidence);
  if (!refused.verdict.empty()) {
    message.set_salt(wire::field(refused.salt));
    message.set_verdict(wire::field(refused.verdict));
  }
  if (refused.fresh) put(*message.mutable_fresh(), *refused.fresh);
}

}  // namespace

Result<Call> decode(const v1::Ask& message) {
  switch (message.body_case()) {
    case v1::Ask::kDescribe: return decode_describe(message.describe());
    case v1::Ask::kCommit: {
      QUORATE_TRY(const RootId root, id(message.commit().root(), "a root id"));
      return Call(Commit{root, message.commit().epoch(), message.commit().count()});
    }
    case v1::Ask::kSign: return decode_sign(message.sign());
    case v1::Ask::kCeremony: {
      QUORATE_TRY(CeremonyCall step, decode_ceremony(message.ceremony()));
      return Call(std::move(step));
    }
    case v1::Ask::kHistory:
      if (message.history().packed() > 1)
        return fail(Code::malformed,
                    "malformed request: `packed` must be 0 or 1; the client has a bug, or is of a "
                    "newer release");
      return Call(History{message.history().from(), message.history().count(),
                          message.history().consistent_with(), message.history().packed() == 1});
    case v1::Ask::kPublish: {
      const v1::Publish& publish = message.publish();
      QUORATE_CHECK(check_count(publish.signatures_size(), max_published, "signatures"));
      return Call(
          Publish{publish.type(), wire::copied(publish.payload()), list(publish.signatures())});
    }
    case v1::Ask::kCosign: {
      const v1::Cosign& cosign = message.cosign();
      QUORATE_CHECK(check_count(cosign.consistency_size(), max_hashes, "hashes"));
      Cosign call{cosign.checkpoint(), cosign.from(), {}};
      for (const std::string& field : cosign.consistency()) {
        QUORATE_TRY(const auto hash, id(field, "a hash"));
        call.consistency.push_back(hash);
      }
      return Call(std::move(call));
    }
    case v1::Ask::kHeld:
      return Call(TrustDocumentQuery{message.held().type(), wire::copied(message.held().root()),
                                     message.held().number(), message.held().place()});
    case v1::Ask::kGive: return decode_give(message.give());
    case v1::Ask::kTake: return decode_take(message.take());
    case v1::Ask::kStamp: return Call(Stamp{wire::copied(message.stamp().terms())});
    case v1::Ask::kLook:
      return Call(Validate{wire::copied(message.look().order()), message.look().place(),
                           message.look().method()});
    case v1::Ask::kInbox: return decode_inbox(message.inbox());
    case v1::Ask::kCards: return decode_cards(message.cards());
    case v1::Ask::kVisit: return Call(Visit{wire::copied(message.visit().request())});
    case v1::Ask::kTrial: {
      const v1::Trial& trial = message.trial();
      QUORATE_TRY(const RootId root, id(trial.root(), "a root id"));
      return Call(
          Trial{root, trial.kind(), wire::copied(trial.key()), wire::copied(trial.request())});
    }
    case v1::Ask::BODY_NOT_SET: break;
  }
  return fail(Code::malformed,
              "the request has no body, or is of a type that this node does not know; the client "
              "has a bug, or is of a newer release");
}

v1::Answer encode(const Answer& answer) {
  v1::Answer message;
  std::visit([&](const auto& inner) { put(message, inner); }, answer);
  return message;
}

}  // namespace quorate::node
