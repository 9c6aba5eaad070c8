// What a node keeps of X.509: its roots' own certificates, and when those of servers end.

#include <algorithm>

#include "node/core/judge.h"
#include "node/store/server_certificates.h"
#include "proto/x509/read.h"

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

Status Core::remember_server(const Judged& judged, std::uint64_t now_s) {
  const statement::Statement& asked = *judged.statement;
  const x509::Holder* holder = holder_of(asked);
  if (holder == nullptr) return Done{};
  std::string called = holder->common_name;
  if (const auto* leaf = std::get_if<x509::Leaf>(&asked.body)) {
    if (!has_server(leaf->usages)) return Done{};
    // Not a mailbox: people's names belong behind veils, where they can be erased.
    called = x509::text(*std::ranges::find_if(
        leaf->names, [](const x509::Name& name) { return name.type != x509::NameType::mailbox; }));
  }
  const x509::Validity validity = *validity_of(asked);
  return store::put_server_certificate(
      parts_.store.database(), asked.root_id,
      {called, judged.request_id, validity.valid_after, validity.valid_before}, now_s);
}

Status Core::add_certificates(RootLine& line, const RootId& id, std::uint64_t now_s) {
  QUORATE_TRY(const Bytes stored, parts_.store.releases().certificate(id));
  if (const auto own = x509::read_certificate(stored))
    line.certificate_until_s = own->validity.valid_before;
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
