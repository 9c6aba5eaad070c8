#include "proto/attestation/provider_keys.h"

#include "proto/oidc/claim_checks.h"
#include "proto/oidc/token.h"

namespace quorate::attestation {

Result<ProviderKeys> ProviderKeys::of(const Policy& policy) {
  ProviderKeys out;
  for (const Root& root : policy.roots()) {
    if (root.trust.type != TrustRoot::Type::oidc) continue;
    QUORATE_TRY(oidc::KeySet keys, oidc::KeySet::parse(root.trust.jwks));
    out.sets_.emplace(root.trust.issuer, std::move(keys));
  }
  return out;
}

Result<std::string> ProviderKeys::judge(const Question& question) const {
  QUORATE_TRY(const oidc::Token token, oidc::Token::parse(question.token));
  const std::string& issuer = question.root.issuer;
  const auto set = sets_.find(issuer);
  if (set == sets_.end() || token.issuer != issuer) {
    const std::string said = token.issuer.value_or("");
    return fail(Code::token_issuer, "the token's `iss` is " + oidc::shown(said) + ", and must be " +
                                        oidc::shown(issuer) + oidc::slash_between(said, issuer));
  }
  const jose::PublicKey* key = set->second.find(token.key_id, token.algorithm);
  if (key == nullptr) {
    return fail(Code::token_key_unknown,
                "of the keys pinned here: " + set->second.why_not(token.key_id));
  }
  QUORATE_CHECK(token.verify(*key));
  QUORATE_CHECK(oidc::check_audience(token, question.root.audience));
  QUORATE_CHECK(oidc::check_times(token, question.now_s));
  QUORATE_CHECK(oidc::check_nonce(token, question.nonce));
  return token.subject;
}

}  // namespace quorate::attestation
