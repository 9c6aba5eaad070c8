#include "client/gateway/proofs.h"

#include <openssl/x509v3.h>
#include <sodium.h>

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "proto/attestation/key_binding.h"
#include "proto/statement/root_id.h"
#include "proto/statement/x509.h"
#include "proto/x509/decoded.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::gateway {

using attestation::PossessedKey;

namespace {

Result<PossessedKey> by_dpop(const Question& question, std::uint64_t now_s,
                             std::optional<attestation::DpopProof>& proof) {
  if (!question.original) {
    return fail(Code::malformed,
                "the DPoP proof can't be checked: the request to the gateway lacks the `method` "
                "and `url` that the proof was made for");
  }
  QUORATE_TRY(proof,
              attestation::verify_dpop(question.shown.dpop, {question.original->method,
                                                             question.original->url(), now_s}));
  return proof->key;
}

Result<PossessedKey> by_ssh(const Question& question, const ProofContext& proof_context) {
  if (proof_context.challenge.empty()) {
    return fail(Code::expired,
                "the SSH signature does not match an open challenge of this gateway; fetch a new "
                "challenge, and sign that");
  }
  return attestation::verify_ssh(bytes_of(question.shown.signature),
                                 {proof_context.audience, proof_context.challenge});
}

constexpr std::string_view what_for = "quorate-gateway challenge 1\n";
constexpr std::size_t time_size = 8;
constexpr std::size_t name_size = 24;
constexpr std::size_t challenge_size = name_size + crypto_auth_BYTES;
static_assert(crypto_auth_KEYBYTES == 32 && crypto_auth_BYTES == 32);

std::uint64_t time_of(const ByteArray<name_size>& name) {
  std::uint64_t time_s = 0;
  for (std::size_t i = 0; i < time_size; ++i) time_s = time_s << 8 | name[i];
  return time_s;
}

ByteArray<name_size> name_in(const ByteArray<challenge_size>& challenge) {
  ByteArray<name_size> name;
  std::copy_n(challenge.begin(), name.size(), name.begin());
  return name;
}

Result<std::string> name_of_client(ByteView der) {
  const ErrorQueueEmptied emptied;
  const auto read = x509::decoded<X509, d2i_X509, X509_free>(der);
  // Without an extendedKeyUsage, as an imported CA may have made them, it could be a server's.
  if (!read ||
      (X509_get_extension_flags(read.get()) & (EXFLAG_XKUSAGE | EXFLAG_CA | EXFLAG_CRITICAL)) !=
          EXFLAG_XKUSAGE ||
      X509_check_purpose(read.get(), X509_PURPOSE_SSL_CLIENT, 0) != 1)
    return fail(Code::option_not_allowed,
                "is not valid for client authentication: it needs the extendedKeyUsage clientAuth, "
                "and must not be a CA or have unknown critical extensions");
  const X509_NAME* const subject = X509_get_subject_name(read.get());
  const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (at < 0 || X509_NAME_get_index_by_NID(subject, NID_commonName, at) >= 0)
    return fail(Code::malformed, "does not have exactly one common name");
  unsigned char* utf8 = nullptr;
  const int size =
      ASN1_STRING_to_UTF8(&utf8, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
  if (size < 0) return fail(Code::malformed, "has a common name that is not valid text");
  std::string common_name(utf8, utf8 + size);
  OPENSSL_free(utf8);
  return common_name;
}

}  // namespace

Result<PossessedKey> Certificates::key_of(const std::string& forwarded) {
  if (const auto known = known_.find(forwarded); known != known_.end()) return known->second;
  QUORATE_TRY(PossessedKey key, attestation::key_of_certificate(forwarded));
  if (known_.size() == limit) known_.clear();
  known_.emplace(forwarded, key);
  return key;
}

Proofs prove(const Question& question, const ProofContext& proof_context,
             Certificates& certificates, std::uint64_t now_s) {
  Proofs proofs;
  const auto add = [&proofs](Result<PossessedKey> key) {
    if (key) {
      proofs.keys.insert(*std::move(key));
    } else {
      proofs.why += (proofs.why.empty() ? "" : "; ") + key.error().message;
    }
  };
  if (!question.shown.dpop.empty()) add(by_dpop(question, now_s, proofs.dpop));
  if (!question.shown.signature.empty()) add(by_ssh(question, proof_context));
  if (!question.shown.certificate.empty()) {
    add(certificates.key_of(question.shown.certificate));
  }
  return proofs;
}

ByteArray<32> Challenges::mac(const Name& name) const {
  ByteArray<what_for.size() + name_size> message;
  std::copy(name.begin(), name.end(), std::copy(what_for.begin(), what_for.end(), message.begin()));
  ByteArray<32> mac;
  crypto_auth(mac.data(), message.data(), message.size(), key_.expose().data());
  return mac;
}

std::string Challenges::give(Entropy& entropy, std::uint64_t now_s) const {
  Name name;
  for (std::size_t i = 0; i < time_size; ++i) {
    name[i] = static_cast<std::uint8_t>(now_s >> (8 * (time_size - 1 - i)));
  }
  entropy.fill(std::span(name).subspan(time_size));
  return to_hex(name) + to_hex(mac(name));
}

bool Challenges::is_open(std::string_view challenge, std::uint64_t now_s) const {
  const auto bytes = from_hex_exactly<challenge_size>(challenge);
  if (!bytes) return false;
  const Name name = name_in(*bytes);
  if (sodium_memcmp(bytes->data() + name_size, mac(name).data(), crypto_auth_BYTES) != 0) {
    return false;
  }
  // One from a future that a clock was set back from is good again when its time comes.
  const std::uint64_t given_s = time_of(name);
  return given_s <= now_s && now_s - given_s < ttl_s && given_s >= forgotten_until_s_ &&
         !used_.contains(name);
}

void Challenges::use(std::string_view challenge, std::uint64_t now_s) {
  const auto bytes = from_hex_exactly<challenge_size>(challenge);
  if (!bytes) return;
  while (!used_.empty() && time_of(*used_.begin()) + ttl_s <= now_s) forget_oldest();
  used_.insert(name_in(*bytes));
  while (used_.size() > limit_) forget_oldest();
}

void Challenges::forget_oldest() {
  forgotten_until_s_ = std::max(forgotten_until_s_, time_of(*used_.begin()) + 1);
  used_.erase(used_.begin());
}

Result<TlsClients::Verified> TlsClients::verify(const std::string& forwarded) {
  if (const auto known = known_.find(forwarded); known != known_.end()) return known->second;
  QUORATE_TRY(const Bytes der, attestation::forwarded_certificate(forwarded));
  const auto root = std::ranges::find_if(
      roots_, [&](const ssh::PublicKey& key) { return x509::is_signed_by(der, key); });
  const auto root_id = root == roots_.end() ? std::nullopt : statement::root_id_of(*root);
  if (!root_id) return fail(Code::unknown_root, "is not signed by a root listed in [tls]");
  QUORATE_TRY(const x509::Certificate certificate, x509::read_certificate(der));
  if (!certificate.key)
    return fail(Code::key_not_allowed,
                "has an unsupported key; get a client certificate for an Ed25519, RSA, or ECDSA "
                "P-256, P-384 or P-521 key");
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
  const auto deny = [&](attestation::Reason reason, const std::string& explanation) {
    decision.answer = attestation::Decision::Answer::deny;
    decision.reason = reason;
    decision.why = "the TLS certificate " + explanation;
  };
  const std::optional<attestation::Revocations>& revocations = trust_state.revocations;
  const BatchedCertificates& batched = trust_state.batched;
  const Result<Verified> verified = verify(forwarded);
  if (!verified) {
    deny(attestation::Reason::possession, verified.error().message);
  } else if (verified->common_name != decision.access->sub_id) {
    deny(attestation::Reason::possession, "belongs to " + printable(verified->common_name) +
                                              ", but the attestation is about " +
                                              decision.access->sub_id);
  } else if (now_s < verified->validity.valid_after) {
    deny(attestation::Reason::not_yet, "is not valid yet");
  } else if (now_s >= verified->validity.valid_before) {
    deny(attestation::Reason::expired, "has expired");
  } else if (revocations &&
             (batched.names(verified->entry, now_s) ||
              revocations->names(statement::RevocationType::person, verified->entry, now_s) ||
              revocations->names(statement::RevocationType::key, verified->fingerprint, now_s))) {
    deny(attestation::Reason::revoked, verified->entry + " or its key is revoked");
  } else if (batched.lacking.contains(verified->root_id)) {
    deny(attestation::Reason::revocation_stale,
         "may be revoked in batch-" + to_hex(batched.lacking.at(verified->root_id)) +
             ", which this gateway has not loaded from its trust folder");
  }
}

}  // namespace quorate::gateway
