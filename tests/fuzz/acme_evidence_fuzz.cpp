// What nodes and revokers read of ACME: whatever is accepted has one form as bytes. The input is
// also signed, as a CSR and as a payload, so that it reaches the checks behind the signature.

#include "crypto/base/printable.h"
#include "tests/fuzz/promise.h"
#include "tests/proto/acme/ordered.h"

namespace quorate::fuzz {
namespace {

template <typename T>
void has_one_acme_form(const Result<T>& read, ByteView input) {
  if (read) return same(acme::encode(*read), input);
  refused(read.error(), {Code::malformed, Code::too_large, Code::evidence_malformed});
}

void finalizes_or_not(const Result<statement::Statement>& follows) {
  if (!follows) return refused(follows.error(), {Code::order_invalid, Code::signature_invalid});
  QUORATE_INVARIANT(statement::parse(statement::encode(*follows)) == *follows);
}

}  // namespace

void acme_evidence(ByteView input) {
  static const testing::Ordered it;
  const auto terms = acme::decode_terms(input);
  has_one_acme_form(terms, input);
  if (terms) finalizes_or_not(acme::trial_statement(*terms));
  has_one_acme_form(acme::decode_order(input), input);
  has_one_acme_form(acme::decode_result(input), input);

  const auto evidence = acme::decode_evidence(input);
  has_one_acme_form(evidence, input);
  if (evidence) {
    const Status seen = acme::verify_validation_results(*evidence);
    if (!seen) refused(seen.error(), {Code::signature_invalid});
    finalizes_or_not(acme::check_finalize(evidence->order, evidence->jwk, evidence->jws));
  }
  finalizes_or_not(it.finalized(input));

  // This root has signed no certificate, so none can be revoked.
  const auto revocation = acme::decode_revocation(input);
  has_one_acme_form(revocation, input);
  const acme::RevocationRequest made{it.owner.jwk(), it.owner.jws("/revoke", text_of(input)), "a"};
  QUORATE_INVARIANT(!acme::check_revocation(revocation.value_or(made), "tls", it.issuer, 0));

  for (const char* type : {"dns", "ip"}) {
    const auto name = acme::name_of_identifier(type, text_of(input));
    QUORATE_INVARIANT(name ? acme::check_names({*name}).has_value()
                           : is_printable(name.error().message));
  }
}

}  // namespace quorate::fuzz
