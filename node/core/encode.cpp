#include "node/core/codec.h"
#include "proto/encoding/protocol.h"
#include "proto/wire/ceremony.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "proto/wire/letters.h"
#include "proto/wire/wire_details.h"
#include "proto/wire/wire_health.h"

namespace quorate::node {

namespace v1 = wire::v1;

namespace {

void put(google::protobuf::RepeatedPtrField<v1::Signed>& field,
         const std::vector<Signed>& messages) {
  for (const Signed& message : messages) *field.Add() = wire::message_of(message);
}

void put(v1::Commitments& message, const Commitments& commitments) {
  message.set_root(wire::field(commitments.root));
  message.set_epoch(commitments.epoch);
  message.set_boot(wire::field(commitments.boot));
  for (const frost::Commitment& pair : commitments.pairs)
    wire::put(*message.add_pairs(), frost::encoded(pair));
}

void put(v1::AccessTerms& message, const AccessTerms& terms) {
  const trust::References& held = terms.references;
  message.set_list(held.list);
  message.set_list_number(held.list_number);
  message.set_bundle_version(held.bundle_version);
  if (held.bundle_version > 0) message.set_bundle(wire::field(held.bundle));
  for (const policy::AccessProfile& profile : terms.profiles) {
    v1::AccessProfile& line = *message.add_profiles();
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
    line = wire::message_of(root.life);
    line.set_record(wire::field(root.record));
    line.set_state(root.state);
  }
  message.set_custody(description.custody);
  message.set_custody_state(description.custody_state);
  message.set_policies(wire::field(description.policies));
  message.set_checkpoint(description.checkpoint);
  message.set_policy_trouble(description.policy_trouble);
  for (const CeremonyLine& ceremony : description.ceremonies) {
    v1::Ceremony& line = *message.add_ceremonies();
    line.set_proposal(wire::field(ceremony.proposal));
    line.set_state(ceremony.state);
  }
  message.set_refresh_every_s(description.refresh_every_s);
  for (const auto& waiting : description.waiting)
    *message.add_waiting() = wire::message_of(waiting);
  for (const std::string_view feature :
       {layout::accounts_feature, layout::acme_feature, layout::addresses_feature,
        layout::batches_feature, layout::brief_feature, layout::cards_feature,
        layout::details_feature, layout::guests_feature, layout::inbox_feature,
        layout::openpgp_rsa_feature, layout::packed_feature, layout::replicas_feature,
        layout::revocation_feature, layout::trials_feature}) {
    message.add_features(std::string(feature));
  }
  *message.mutable_health() = wire::message_of(description.health);
  if (description.access) put(*message.mutable_access(), *description.access);
  if (description.details) *message.mutable_details() = wire::message_of(*description.details);
  put(*message.mutable_cards(), description.cards);
  wire::fit_description(answer);
}

void put(v1::Answer& answer, const Letters& shown) {
  *answer.mutable_letters() = wire::message_of(shown.letters);
}

void put(v1::Answer& answer, const KnownCards& known) {
  put(*answer.mutable_cards()->mutable_cards(), known.cards);
}

void put(v1::Answer& answer, const Pass& pass) { answer.mutable_pass()->set_lasts_s(pass.lasts_s); }

void put(v1::Answer& answer, const Commitments& commitments) {
  put(*answer.mutable_commitments(), commitments);
}

void put(v1::Answer& answer, const PartialAnswer& partial) {
  v1::Partial& message = *answer.mutable_partial();
  wire::put(*message.mutable_partial(), partial.partial);
  message.set_verdict(wire::field(partial.verdict));
  if (partial.fresh) put(*message.mutable_fresh(), *partial.fresh);
  if (partial.proof) *message.mutable_proof() = wire::message_of(*partial.proof);
  if (partial.brief) wire::put(*message.mutable_brief(), *partial.brief);
}

void put(v1::Answer& answer, const CeremonyAnswer& result) {
  v1::CeremonyAnswer& message = *answer.mutable_ceremony();
  if (const auto* said = std::get_if<Signed>(&result)) {
    *message.mutable_message() = wire::message_of(*said);
  } else if (const auto* known = std::get_if<ceremony::Certificate>(&result)) {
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
  for (const record::TextView text : history.texts) {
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

void put(v1::Answer& answer, const Holding& holding) {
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

void put(v1::Answer& answer, const Lacking& lacking) {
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

void put(v1::Answer& answer, const Sighted& sighted) {
  *answer.mutable_sighting() = wire::message_of(sighted.sighting);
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

v1::Answer encode(const Answer& answer) {
  v1::Answer message;
  std::visit([&](const auto& inner) { put(message, inner); }, answer);
  return message;
}

}  // namespace quorate::node
