// A root's own certificate: administrators have it signed, anybody brings and fetches it.

#include "node/core/judge.h"
#include "platform/text/utf8.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/der.h"
#include "proto/statement/root_id.h"
#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::node {

namespace {

Status check_self_signature(const openpgp::Certificate& held, const openpgp::SelfSignature& self,
                            bool is_imported) {
  // Whatever the former holder of a key brought here, it does not keep the key from being revoked.
  if (self.revoked != openpgp::Revoked::no) return Done{};
  // Which user ids an imported key has, and in which encoding, only its users' keyrings say.
  if (is_imported) return held.check_created(self.created);
  if (!utf8::is_printable(self.user_id))
    return fail(Code::field_not_allowed, "user id: it must be printable UTF-8");
  return held.check_fits(self);
}

}  // namespace

// `created` is believed only of an imported key that has no certificate here yet.
Result<openpgp::Certificate> Core::certificate_of(const Root& root, std::uint64_t created) {
  QUORATE_TRY(const Bytes held, parts_.store.releases().certificate(root.record.root_id()));
  if (!held.empty()) return openpgp::verify_certificate(held, root.record.public_key());
  return openpgp::Certificate{{root.record.public_key(), root.life.is_imported()
                                                             ? static_cast<std::uint32_t>(created)
                                                             : openpgp::usual_creation}};
}

Status Core::judge_self_signature(Judged& judged, const Root& root, std::uint64_t time_ms) {
  const std::string& person = judged.requester->person;
  if (!parts_.config.people.has_role(person, config::PersonRole::administrator))
    return fail(Code::requester_not_allowed, person + " is no administrator of this node");
  if (!judged.statement->profile.empty())
    return fail(Code::profile_unknown, "a root's own certificate is signed under no profile");
  QUORATE_TRY(judged.to_be_signed, to_be_signed(judged));
  std::size_t needed = parts_.config.administrators_needed;
  if (const auto* self = std::get_if<openpgp::SelfSignature>(&judged.statement->body)) {
    QUORATE_TRY(const openpgp::Certificate held, certificate_of(root, self->created));
    QUORATE_CHECK(check_self_signature(held, *self, root.life.is_imported()));
  } else if (const auto* chain = std::get_if<x509::Chain>(&judged.statement->body)) {
    QUORATE_TRY(const bool is_known, is_known_from_terms(*chain, root));
    if (is_known) needed = 1;
  } else {
    QUORATE_TRY(const x509::Terms terms, x509::decode_terms(root.record.terms));
    // Enough of them signed these times with the proposal.
    if (validity_of(*judged.statement) == terms.validity) needed = 1;
  }
  return count_administrators(judged, needed, time_ms);
}

Status Core::count_administrators(Judged& judged, std::size_t needed, std::uint64_t time_ms) {
  std::set<std::string> counted = {judged.requester->person};
  for (const request::Approver& approver : judged.requester->approvers) {
    QUORATE_TRY(const bool revoked, is_revoked(approver.person, approver.key));
    if (!revoked && request::check_time(approver.approval, time_ms / 1000) &&
        parts_.config.people.has_role(approver.person, config::PersonRole::administrator)) {
      counted.insert(approver.person);
    }
  }
  if (counted.size() >= needed) return Done{};
  return fail(Code::approval_missing, "this node needs the approval of " +
                                          std::to_string(needed - counted.size()) +
                                          " more of its administrators");
}

Result<trust::Taken> Core::take_certificate(const Publish& ask) {
  if (ask.payload.size() > openpgp::certificate_limit)
    return fail(Code::too_large, "a root's certificate has at most 64 KiB");
  QUORATE_TRY(const openpgp::Packets packets, openpgp::parse_packets(ask.payload));
  const auto key = packets.empty() ? std::nullopt : key_in(packets.front());
  if (!key || !ask.signatures.empty())
    return fail(Code::malformed,
                "a certificate begins with its key, and has no signatures beside it");
  const RootId id = *statement::root_id_of(key->root);
  const auto root = roots_.find(id);
  if (root == roots_.end() ||
      !fits_purpose(statement::Kind::openpgp_certificate, root->second.record.purpose)) {
    return fail(Code::unknown_root, "this node has no root for OpenPGP with that key");
  }
  QUORATE_TRY(const auto brought,
              openpgp::verify_certificate(ask.payload, root->second.record.public_key()));
  QUORATE_TRY(openpgp::Certificate held, certificate_of(root->second, key->created));
  QUORATE_CHECK(held.merge(brought));
  const Bytes all = encode(held.packets());
  if (all.size() > openpgp::certificate_limit)
    return fail(Code::too_large, "with what this node holds, the certificate has more than 64 KiB");
  QUORATE_TRY(const Bytes before, parts_.store.releases().certificate(id));
  if (all != before) QUORATE_CHECK(parts_.store.releases().put_certificate(id, all));
  return trust::Taken{held.signatures.size(), {}, all != before};
}

Result<Holding> Core::held_certificate(const Held& ask) {
  layout::Reader in(ask.root);
  QUORATE_TRY(const RootId id, in.array<32>("the root id"));
  QUORATE_CHECK(in.finish("the root id"));
  if (ask.type == x509::chain_type) {
    QUORATE_TRY(Bytes chain, parts_.store.releases().chain(id));
    return chain.empty() ? Holding{} : Holding{1, 1, Publish{ask.type, std::move(chain), {}}};
  }
  QUORATE_TRY(Bytes held, parts_.store.releases().certificate(id));
  // One table has both types; no OpenPGP packet begins as DER does.
  const bool is_x509 = der::Reader(held).is_at(der::Tag::sequence);
  if (held.empty() || is_x509 != (ask.type == x509::certificate_type)) return Holding{};
  return Holding{1, 1, Publish{ask.type, std::move(held), {}}};
}

}  // namespace quorate::node
