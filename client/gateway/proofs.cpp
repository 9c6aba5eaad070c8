#include "client/gateway/proofs.h"

#include "proto/attestation/certificate.h"
#include "proto/attestation/ssh_challenge.h"

namespace quorate::gateway {

using attestation::HeldKey;

namespace {

Result<HeldKey> by_dpop(const Question& question, std::uint64_t now_s,
                        std::optional<attestation::DpopProof>& proof) {
  if (!question.original) {
    return fail(Code::malformed, "a DPoP proof needs the method and URL that it was made for");
  }
  QUORATE_TRY(proof,
              attestation::verify_dpop(question.shown.dpop, {question.original->method,
                                                             question.original->url(), now_s}));
  return proof->key;
}

Result<HeldKey> by_ssh(const Question& question, const Asker& asker) {
  if (asker.challenge.empty()) {
    return fail(Code::expired, "the SSH signature answers no open challenge of this gateway");
  }
  return attestation::verify_ssh(bytes_of(question.shown.signature),
                                 {asker.audience, asker.challenge});
}

}  // namespace

Result<HeldKey> Certificates::key_of(const std::string& forwarded) {
  if (const auto known = known_.find(forwarded); known != known_.end()) return known->second;
  QUORATE_TRY(HeldKey key, attestation::key_of_certificate(forwarded));
  if (known_.size() == limit) known_.clear();
  known_.emplace(forwarded, key);
  return key;
}

Proofs prove(const Question& question, const Asker& asker, Certificates& certificates,
             std::uint64_t now_s) {
  Proofs proofs;
  const auto add = [&proofs](Result<HeldKey> key) {
    if (key) {
      proofs.keys.insert(*std::move(key));
    } else {
      proofs.why += (proofs.why.empty() ? "" : "; ") + key.error().message;
    }
  };
  if (!question.shown.dpop.empty()) add(by_dpop(question, now_s, proofs.dpop));
  if (!question.shown.signature.empty()) add(by_ssh(question, asker));
  if (!question.shown.certificate.empty()) {
    add(certificates.key_of(question.shown.certificate));
  }
  return proofs;
}

}  // namespace quorate::gateway
