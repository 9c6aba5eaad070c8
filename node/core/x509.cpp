// What a node keeps of X.509: its roots' own certificates and chains, and when those of servers end.

#include <algorithm>

#include "crypto/base/printable.h"
#include "node/core/judge.h"
#include "node/store/roots.h"
#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::node {

Result<trust::Taken> Core::take_x509_root(const Publish& ask, std::uint64_t now_s) {
  if (!ask.signatures.empty())
    return fail(Code::malformed, "a certificate has no signatures beside it");
  QUORATE_TRY(const x509::Certificate brought, x509::read_certificate(ask.payload));
  const auto root = std::ranges::find_if(roots_, [&](const auto& one) {
    return !one.second.record.terms.empty() && one.second.record.public_key() == brought.key;
  });
  if (root == roots_.end())
    return fail(Code::unknown_root, "this node has no root for X.509 with that key");
  QUORATE_TRY(const x509::Issuer issuer, x509::Issuer::of(*brought.key, root->second.record.terms));
  QUORATE_CHECK(verify_root_certificate(ask.payload, issuer));
  QUORATE_TRY(const Bytes stored, parts_.store.releases().certificate(root->first));
  // The one that lasts longest; but one whose time is still to come pushes aside none that is in use.
  const auto rank = [&](const x509::Validity& validity) {
    const bool is_valid =
        validity.valid_after <= now_s + statement::clock_skew_s && now_s < validity.valid_before;
    return std::pair(is_valid, validity.valid_before);
  };
  const Result<x509::Certificate> held = verify_root_certificate(stored, issuer);
  if (held && rank(held->validity) >= rank(brought.validity)) return trust::Taken{1, {}};
  QUORATE_CHECK(parts_.store.releases().put_certificate(root->first, ask.payload));
  return trust::Taken{1, {}, true};
}

Result<std::optional<x509::SignedChain>> Core::stored_chain(const RootId& id) {
  QUORATE_TRY(const Bytes stored, parts_.store.releases().chain(id));
  Result<x509::SignedChain> held = x509::decode_chain(stored);
  if (!held) return std::nullopt;
  return *std::move(held);
}

// The root's signature is enough: a threshold has checked the chain, and another release of OpenSSL
// might judge it otherwise.
Result<trust::Taken> Core::take_x509_chain(const Publish& ask, std::uint64_t now_s) {
  if (!ask.signatures.empty()) return fail(Code::malformed, "a chain has no signatures beside it");
  QUORATE_TRY(const x509::SignedChain brought, x509::decode_chain(ask.payload));
  const auto root = roots_.find(brought.root_id);
  if (root == roots_.end() || root->second.record.terms.empty())
    return fail(Code::unknown_root, "this node has no root for X.509 with that id");
  const std::uint64_t latest_s = now_s + statement::clock_skew_s;
  QUORATE_CHECK(x509::verify_chain(ask.payload, root->second.record.public_key(), latest_s));
  QUORATE_TRY(const auto held, stored_chain(brought.root_id));
  // One that came while the clock was wrong does not stand in the way.
  if (held && held->issued <= latest_s && !replaces(brought, *held)) return trust::Taken{1, {}};
  QUORATE_CHECK(parts_.store.releases().put_chain(brought.root_id, ask.payload));
  return trust::Taken{1, {}, true};
}

// A first chain that names no parent: the key itself signed it, with the times of the proposal.
Result<bool> Core::is_known_from_terms(const x509::Chain& chain, const Root& root) {
  QUORATE_TRY(const x509::Terms terms, x509::decode_terms(root.record.terms));
  QUORATE_TRY(const auto held, stored_chain(root.record.root_id()));
  return !held && root.life.is_imported() && chain.certificates.size() == 1 &&
         x509::is_self_signed(chain.certificates.front()) &&
         x509::common_validity(chain) == terms.validity;
}

Status Core::remember_server(const Judged& judged, std::uint64_t now_s) {
  const statement::Statement& asked = *judged.statement;
  const x509::Holder* holder = holder_of(asked);
  // The front end watches what ACME has issued: subscribers could fill this table.
  if (holder == nullptr || judged.way != policy::Way::direct) return Done{};
  std::string called = printable(holder->common_name());
  if (const auto* leaf = std::get_if<x509::Leaf>(&asked.body)) {
    if (!has_server(leaf->usages)) return Done{};
    // No mailbox or UPN: people's names belong behind salted hashes, where they can be erased. Nor
    // a URI's path, which may be one; and by its host alone one workload would hide the others.
    const auto first = std::ranges::find_if(leaf->names, [](const x509::Name& name) {
      return name.type == x509::NameType::host || name.type == x509::NameType::address;
    });
    if (first == leaf->names.end()) return Done{};
    called = x509::text(*first);
  }
  const x509::Validity validity = *validity_of(asked);
  return store::put_server_certificate(
      parts_.store.database(), asked.root_id,
      {called, judged.request_id, validity.valid_after, validity.valid_before}, now_s);
}

Status Core::add_certificates(RootLine& line, const RootId& id, std::uint64_t now_s) {
  QUORATE_TRY(const Bytes stored, parts_.store.releases().certificate(id));
  const auto own = x509::read_certificate(stored);
  const Root& root = roots_.at(id);
  QUORATE_TRY(const x509::Terms terms, x509::decode_terms(root.record.terms));
  QUORATE_TRY(const auto chain, stored_chain(id));
  line.ending =
      x509::ending_of(own ? own->validity.valid_before : 0, terms, root.life.is_imported(), chain);
  QUORATE_TRY(const auto servers, store::server_certificates(parts_.store.database(), id, now_s));
  for (const store::ServerCertificate& server : servers) {
    QUORATE_TRY(const bool revoked,
                held_trust_.is_revoked(statement::RevocationType::person,
                                       statement::entry_value(id, server.request_id)));
    if (!revoked)
      line.certificates.push_back({server.name, {server.valid_after, server.valid_before}});
  }
  return Done{};
}

}  // namespace quorate::node
