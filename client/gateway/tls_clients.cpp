#include "client/gateway/tls_clients.h"

#include <openssl/x509v3.h>
#include <algorithm>

#include "client/gateway/proofs.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "proto/attestation/certificate.h"
#include "proto/statement/root_id.h"
#include "proto/statement/x509.h"
#include "proto/x509/decoded.h"
#include "proto/x509/read.h"

namespace quorate::gateway {

namespace {

Result<std::string> name_of_client(ByteView der) {
  const ErrorQueueEmptied emptied;
  const auto read = x509::decoded<X509, d2i_X509, X509_free>(der);
  // Without an extendedKeyUsage, as an imported CA may have made them, it could be a server's.
  if (!read ||
      (X509_get_extension_flags(read.get()) & (EXFLAG_XKUSAGE | EXFLAG_CA | EXFLAG_CRITICAL)) !=
          EXFLAG_XKUSAGE ||
      X509_check_purpose(read.get(), X509_PURPOSE_SSL_CLIENT, 0) != 1)
    return fail(Code::option_not_allowed, "is not a client's");
  const X509_NAME* const subject = X509_get_subject_name(read.get());
  const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (at < 0 || X509_NAME_get_index_by_NID(subject, NID_commonName, at) >= 0)
    return fail(Code::malformed, "has not exactly one common name");
  unsigned char* utf8 = nullptr;
  const int size =
      ASN1_STRING_to_UTF8(&utf8, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
  if (size < 0) return fail(Code::malformed, "has a common name that is no text");
  std::string common_name(utf8, utf8 + size);
  OPENSSL_free(utf8);
  return common_name;
}

}  // namespace

Result<TlsClients::Verified> TlsClients::verify(const std::string& forwarded) {
  if (const auto known = known_.find(forwarded); known != known_.end()) return known->second;
  QUORATE_TRY(const Bytes der, attestation::forwarded_certificate(forwarded));
  const auto root = std::ranges::find_if(
      roots_, [&](const ssh::PublicKey& key) { return x509::is_signed_by(der, key); });
  const auto root_id = root == roots_.end() ? std::nullopt : statement::root_id_of(*root);
  if (!root_id) return fail(Code::unknown_root, "is by no root that [tls] names");
  QUORATE_TRY(const x509::Certificate certificate, x509::read_certificate(der));
  if (!certificate.key) return fail(Code::key_not_allowed, "has a key that no quorum certifies");
  QUORATE_TRY(std::string common_name, name_of_client(der));
  if (known_.size() == Certificates::limit) known_.clear();
  return known_[forwarded] = {std::move(common_name), certificate.validity, *root_id,
                              statement::entry_value({*root_id, certificate.serial}),
                              certificate.key->fingerprint()};
}

void TlsClients::restrict_to_holder(attestation::Decision& decision, const std::string& forwarded,
                                    const TrustState& trust_state, std::uint64_t now_s) {
  if (roots_.empty() || !decision.is_allowed() ||
      decision.access->cnf_type != statement::AccessPayload::Confirmation::x5t_s256)
    return;
  const auto deny = [&](attestation::Reason reason, const std::string& why) {
    decision.answer = attestation::Decision::Answer::deny;
    decision.reason = reason;
    decision.why = "the TLS certificate " + why;
  };
  const std::optional<attestation::Revocations>& revocations = trust_state.revocations;
  const BatchedCertificates& batched = trust_state.batched;
  const Result<Verified> shown = verify(forwarded);
  if (!shown) {
    deny(attestation::Reason::possession, shown.error().message);
  } else if (shown->common_name != decision.access->sub_id) {
    deny(attestation::Reason::possession, "is that of " + printable(shown->common_name) +
                                              ", and the attestation is about " +
                                              decision.access->sub_id);
  } else if (now_s < shown->validity.valid_after) {
    deny(attestation::Reason::not_yet, "is not valid yet");
  } else if (now_s >= shown->validity.valid_before) {
    deny(attestation::Reason::expired, "has expired");
  } else if (revocations &&
             (batched.names(shown->entry, now_s) ||
              revocations->names(statement::RevocationType::person, shown->entry, now_s) ||
              revocations->names(statement::RevocationType::key, shown->fingerprint, now_s))) {
    deny(attestation::Reason::revoked, shown->entry + " or its key is revoked");
  } else if (batched.lacking.contains(shown->root_id)) {
    deny(attestation::Reason::revocation_stale,
         "may be revoked in batch-" + to_hex(batched.lacking.at(shown->root_id)) +
             ", which this gateway has not got from its trust folder");
  }
}

}  // namespace quorate::gateway
