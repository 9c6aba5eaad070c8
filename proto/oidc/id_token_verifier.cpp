#include "proto/oidc/id_token_verifier.h"

#include <algorithm>

#include "crypto/base/invariant.h"

namespace quorate::oidc {
namespace {

// Entra dates `iat` and `nbf` alike back by so much, for clocks that are behind. Whoever asks gets
// a fresh token that looks five minutes old.
constexpr std::uint64_t dated_back_s = 300;

// What the policy's writer has to know when a job asks whose issuer was set up for people.
Status as_of_people(Status status, const Token& token) {
  if (status || token.nonce) return status;
  Error error = std::move(status).error();
  error.message +=
      "; it has no `nonce`, like the tokens of CI jobs: those need `binding = \"audience\"` in the "
      "[[issuer]]";
  return Unexpected(std::move(error));
}

// `azp` decides, because some providers let a client ask for the audience of another.
std::string named_client_of(const Token& token, const Issuer& issuer) {
  const auto azp = token.claims.find("azp");
  const std::vector<std::string> parties =
      azp != token.claims.end() && !azp->second.empty()
          ? azp->second
          : token.audience.value_or(std::vector<std::string>());
  const auto found = std::ranges::find_first_of(parties, issuer.named_clients);
  return found == parties.end() ? "" : *found;
}

Status check_for_whom(const Token& token, const Issuer& issuer) {
  if (const std::string client = named_client_of(token, issuer); !client.empty())
    return check_audience(token, client);
  switch (issuer.binding) {
    case Binding::nonce: return as_of_people(check_audience(token, issuer.audience), token);
    case Binding::audience: return check_other_audiences(token, issuer.audience);
  }
  QUORATE_INVARIANT(false);
}

Status check_for_what(const Token& token, const Issuer& issuer, std::string_view nonce) {
  switch (issuer.binding) {
    case Binding::nonce: return as_of_people(check_nonce(token, nonce), token);
    case Binding::audience: return check_bound_audience(token, nonce);
  }
  QUORATE_INVARIANT(false);
}

// Which issuers there are, and where it helps, what tells one from the token's.
Unexpected<Error> unknown_issuer(const Token& token, const std::vector<const Issuer*>& issuers) {
  const std::string claimed_issuer = token.issuer.value_or("");
  std::string hint;
  std::vector<std::string> known;
  for (const Issuer* issuer : issuers) {
    const std::string slash = slash_between(claimed_issuer, issuer->identifier);
    if (!slash.empty()) {
      known = {issuer->identifier};
      hint = slash;
      break;
    }
    known.push_back(issuer->identifier);
  }
  return fail(Code::token_issuer, "the token's `iss` is " +
                                      (token.issuer ? shown(*token.issuer) : "missing") +
                                      ", and the issuers here are " + shown(known) + hint);
}

}  // namespace

statement::TokenFacts facts_of(Token token, const Issuer& issuer,
                               std::optional<std::string> person) {
  std::string client = named_client_of(token, issuer);
  return {person ? *std::move(person) : issuer.name + ":" + token.subject,
          issuer.name,
          token.subject,
          std::move(token.claims),
          std::move(token.left_out),
          std::move(client)};
}

Result<statement::TokenFacts> Verifier::validate_token(std::string_view text,
                                                       std::string_view nonce) const {
  QUORATE_TRY(Token token, Token::parse(text));
  const Issuer* issuer = providers_.issuer_of(token);
  if (issuer == nullptr) return unknown_issuer(token, providers_.issuers());
  const bool was_verified = was_listed_(text);
  if (!was_verified) QUORATE_CHECK(check_signature(token, *issuer));
  QUORATE_CHECK(check_for_whom(token, *issuer));
  if (!was_verified) QUORATE_CHECK(check_age(token, *issuer));
  QUORATE_CHECK(check_for_what(token, *issuer, nonce));
  if (!was_verified) QUORATE_CHECK(check_key_known(token, *issuer));
  std::optional<std::string> person = person_(issuer->name, token.subject);
  return facts_of(std::move(token), *issuer, std::move(person));
}

Status Verifier::check_signature(const Token& token, const Issuer& issuer) const {
  if (!issuer.algorithms.contains(token.algorithm)) {
    std::vector<std::string> allowed;
    for (const Algorithm algorithm : issuer.algorithms) allowed.emplace_back(name(algorithm));
    return fail(Code::token_invalid,
                "the token's `alg` is " + shown(std::string(name(token.algorithm))) +
                    ", and the `algorithms` of issuer " + issuer.name + " are " + shown(allowed));
  }
  const jose::PublicKey* key =
      providers_.find(issuer, token.key_id, token.algorithm, moment_.steady_ms);
  return key == nullptr ? Done{} : token.verify(*key);
}

Status Verifier::check_age(const Token& token, const Issuer& issuer) const {
  const std::uint64_t now = moment_.unix_s;
  QUORATE_CHECK(check_times(token, now));
  const std::uint64_t back_s = token.not_before == token.issued ? dated_back_s : 0;
  if (now <= *token.issued + back_s + issuer.max_age_s + token_skew_s) return Done{};
  return fail(Code::token_expired,
              "the token is too old: its `iat` is " + std::to_string(now - *token.issued) +
                  " s ago, and the `max_age` of issuer " + issuer.name + " is " +
                  std::to_string(issuer.max_age_s) + " s; ask the provider for another");
}

// Comes last: whether a key was found decided before what was judged.
Status Verifier::check_key_known(const Token& token, const Issuer& issuer) const {
  switch (providers_.look_up(issuer, token.key_id, token.algorithm, moment_.steady_ms)) {
    case KeyLookup::known: return Done{};
    case KeyLookup::pending:
      return fail(Code::provider_pending,
                  "the keys of issuer " + issuer.name +
                      " are being fetched; send the request again in a few seconds");
    case KeyLookup::unknown:
      return fail(Code::token_key_unknown, "issuer " + issuer.name + ": " +
                                               providers_.unknown_key_reason(issuer, token.key_id));
    case KeyLookup::unavailable:
      return fail(Code::provider_unavailable,
                  "the keys of issuer " + issuer.name +
                      " are unavailable: this node could not fetch them from the provider");
  }
  QUORATE_INVARIANT(false);
}

}  // namespace quorate::oidc
