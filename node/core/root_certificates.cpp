#include "node/core/root_certificates.h"

#include <algorithm>

#include "proto/encoding/layout.h"
#include "proto/ssh/der.h"
#include "proto/statement/root_id.h"
#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::node {

Result<openpgp::Certificate> RootCertificates::openpgp_of(const Root& root, std::uint64_t created) {
  QUORATE_TRY(const Bytes stored, store_.releases().certificate(root.record.root_id()));
  if (!stored.empty()) return openpgp::verify_certificate(stored, root.record.public_key());
  return openpgp::Certificate{{root.record.public_key(), root.lifecycle.is_imported()
                                                             ? static_cast<std::uint32_t>(created)
                                                             : openpgp::usual_creation}};
}

Result<revocation::Taken> RootCertificates::take_openpgp(const Publish& call) {
  if (call.payload.size() > openpgp::certificate_limit)
    return fail(Code::too_large,
                "a root's OpenPGP certificate, with all self-signatures that `quorate root "
                "certify` has added, must be at most 64 KiB; this one is not published");
  QUORATE_TRY(const openpgp::Packets packets, openpgp::parse_packets(call.payload));
  const auto key = packets.empty() ? std::nullopt : key_in(packets.front());
  if (!key || !call.signatures.empty())
    return fail(Code::malformed,
                "a published OpenPGP certificate must begin with its public key packet, and have "
                "no separate signatures; the client that sent it is faulty");
  const RootId id = *statement::root_id_of(key->root);
  const Root* const root = roots_.find(id);
  if (root == nullptr ||
      !fits_purpose(statement::Kind::openpgp_certificate, root->record.purpose)) {
    return fail(
        Code::unknown_root,
        "this node has no root for OpenPGP with the key of the certificate being published");
  }
  QUORATE_TRY(const auto received,
              openpgp::verify_certificate(call.payload, root->record.public_key()));
  QUORATE_TRY(openpgp::Certificate merged, openpgp_of(*root, key->created));
  QUORATE_CHECK(merged.merge(received));
  const Bytes all = encode(merged.packets());
  if (all.size() > openpgp::certificate_limit)
    return fail(Code::too_large,
                "merged with this node's copy, the root's OpenPGP certificate is larger than 64 "
                "KiB, which is the limit");
  QUORATE_TRY(const Bytes before, store_.releases().certificate(id));
  if (all != before) QUORATE_CHECK(store_.releases().put_certificate(id, all));
  return revocation::Taken{merged.signatures.size(), {}, all != before};
}

Result<revocation::Taken> RootCertificates::take_x509(const Publish& call, std::uint64_t now_s) {
  if (!call.signatures.empty())
    return fail(Code::malformed,
                "a request to publish a root's X.509 certificate must not have separate "
                "signatures; this is a bug in the client, please report it");
  QUORATE_TRY(const x509::Certificate received, x509::read_certificate(call.payload));
  const auto root = std::ranges::find_if(roots_.all(), [&](const auto& entry) {
    return !entry.second.record.terms.empty() && entry.second.record.public_key() == received.key;
  });
  if (root == roots_.all().end())
    return fail(Code::unknown_root,
                "this node has no root for X.509 with the key of the certificate being published");
  QUORATE_TRY(const x509::Issuer issuer,
              x509::Issuer::of(*received.key, root->second.record.terms));
  QUORATE_CHECK(verify_root_certificate(call.payload, issuer));
  QUORATE_TRY(const Bytes stored, store_.releases().certificate(root->first));
  // Prefer a certificate that is valid now, and then the one that expires last. A certificate that
  // is not yet valid thus never replaces one that is in use.
  const auto rank = [&](const x509::Validity& validity) {
    const bool is_valid =
        validity.valid_after <= now_s + statement::clock_skew_s && now_s < validity.valid_before;
    return std::pair(is_valid, validity.valid_before);
  };
  const Result<x509::Certificate> current = verify_root_certificate(stored, issuer);
  if (current && rank(current->validity) >= rank(received.validity))
    return revocation::Taken{1, {}};
  QUORATE_CHECK(store_.releases().put_certificate(root->first, call.payload));
  return revocation::Taken{1, {}, true};
}

Result<std::optional<x509::SignedChain>> RootCertificates::stored_chain(const RootId& id) {
  QUORATE_TRY(const Bytes stored, store_.releases().chain(id));
  Result<x509::SignedChain> decoded = x509::decode_chain(stored);
  if (!decoded) return std::nullopt;
  return *std::move(decoded);
}

// The root's signature over the chain is sufficient, and the path is not validated again. A
// threshold of nodes has already done that, and another OpenSSL version might reach a different
// result.
Result<revocation::Taken> RootCertificates::take_chain(const Publish& call, std::uint64_t now_s) {
  if (!call.signatures.empty())
    return fail(Code::malformed,
                "a request to publish a root's X.509 chain must not have separate signatures; this "
                "is a bug in the client, please report it");
  QUORATE_TRY(const x509::SignedChain received, x509::decode_chain(call.payload));
  const Root* const root = roots_.find(received.root_id);
  if (root == nullptr || root->record.terms.empty())
    return fail(Code::unknown_root,
                "this node has no root for X.509 with the id that the chain being published names");
  const std::uint64_t latest_s = now_s + statement::clock_skew_s;
  QUORATE_CHECK(x509::verify_chain(call.payload, root->record.public_key(), latest_s));
  QUORATE_TRY(const auto stored, stored_chain(received.root_id));
  // A stored chain with a future date was accepted under a wrong clock, and may always be replaced.
  if (stored && stored->issued <= latest_s && !replaces(received, *stored))
    return revocation::Taken{1, {}};
  QUORATE_CHECK(store_.releases().put_chain(received.root_id, call.payload));
  return revocation::Taken{1, {}, true};
}

Result<bool> RootCertificates::is_known_from_constraints(const x509::Chain& chain,
                                                         const Root& root) {
  QUORATE_TRY(const x509::CaConstraints constraints, x509::decode_terms(root.record.terms));
  QUORATE_TRY(const auto stored, stored_chain(root.record.root_id()));
  return !stored && root.lifecycle.is_imported() && chain.certificates.size() == 1 &&
         x509::is_self_signed(chain.certificates.front()) &&
         x509::common_validity(chain) == constraints.validity;
}

Result<TrustDocument> RootCertificates::find_document(const TrustDocumentQuery& call) {
  encoding::Reader in(call.root);
  QUORATE_TRY(const RootId id, in.array<32>("the root id"));
  QUORATE_CHECK(in.finish("the root id"));
  if (call.type == x509::chain_type) {
    QUORATE_TRY(Bytes chain, store_.releases().chain(id));
    return chain.empty() ? TrustDocument{}
                         : TrustDocument{1, 1, Publish{call.type, std::move(chain), {}}};
  }
  QUORATE_TRY(Bytes stored, store_.releases().certificate(id));
  // X.509 and OpenPGP certificates share one table. No OpenPGP packet starts with a DER SEQUENCE
  // tag, so the first byte tells them apart.
  const bool is_x509 = der::Reader(stored).is_at(der::Tag::sequence);
  if (stored.empty() || is_x509 != (call.type == x509::certificate_type)) return TrustDocument{};
  return TrustDocument{1, 1, Publish{call.type, std::move(stored), {}}};
}

}  // namespace quorate::node
