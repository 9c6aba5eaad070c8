// The ten steps between an attestation and an open door (docs/protocol/statements.md has the
// statement): a function of the envelope, the policy and what the gateway knows at this moment.
//
//   Context context;              // knows nothing: everything would be denied
//   context.now_s = …; context.audience = "gw.example"; context.resource = …
//   Decision decision = verify(envelope, policy, context);
//
//    1  size, JSON, base64, type           malformed, too_large
//       the gateway's own trust bundle     bundle_expired
//    2  which roots vouch for these bytes
//    3  the rule                           rule_unmet
//    4  only now: read the statement       malformed
//       who vouches for himself no longer counts, nor a provider that knows somebody else as the
//       token's subject: the rule again    rule_unmet
//    5  audience, times, bundle, list      audience, not_yet, expired, life, bundle_old,
//                                          revocation_stale
//    6  the key is held by who is here     possession
//    7  resource and action                resource
//    8  nonce, and never twice             replay
//    9  nobody on the list                 revoked; roots whose key or person is on it don't count
//   10  the decision
//
// What a Context does not say is Unknown, and whoever needs to know it is denied. To do without a
// check takes the word NotRequired, and the decision says that it was not made.

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/attestation/decision.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/attestation/policy.h"
#include "proto/attestation/revocations.h"
#include "proto/attestation/signature_cache.h"
#include "proto/attestation/trust_chain.h"
#include "proto/oidc/provider_keys.h"

namespace quorate::attestation {

// Step 2 of a verification: which roots of a policy vouch for exactly these bytes. Also for whoever
// gathers an attestation, and wants to know who is still missing.
//
// What a signature is, and how it is checked, follows from the type of the root that the *policy*
// names. Nothing in the envelope chooses a key, an algorithm or a root; roots are counted, and not
// signatures.

// Judges ID tokens: there is one below for the keys that a policy pins. Whoever fetches a
// provider's keys brings another.
class TokenValidator {
 public:
  struct Question {
    const TrustRoot& root;  // of type oidc: issuer, audience, jwks
    std::string_view token;
    std::string_view nonce;  // what its claim `nonce` must be
    std::uint64_t now_s;
  };

  virtual ~TokenValidator() = default;
  // The token's subject: only of a token by this issuer for this audience alone, with an algorithm
  // and a signature of its keys, not expired, of exactly this nonce.
  virtual Result<std::string> validate_token(const Question& question) const = 0;
};

// A signature is tried with the root that its `keyid` names. Where it names none that the policy
// knows, all are tried, so many times for one envelope: anybody can send signatures, and the thread
// that tries them judges everybody. Our own tools always write a keyid.
inline constexpr std::size_t max_guesses = 16;

struct Endorsements {
  std::vector<RootReport> roots;                // of the policy, by name
  std::set<std::string> names;                  // of those that vouched
  std::map<std::string, std::string> subjects;  // whom a provider's token is about, by root
  statement::Hash document;                     // hash("tbs", PAE)

  // It turned out that this root's word counts for nothing here.
  void discount(const std::string& name, std::string reason);
};

// Without `tokens` no provider vouches.
[[nodiscard]] Endorsements who_vouches(const Envelope& envelope, const Policy& policy,
                                       const TokenValidator* tokens, std::uint64_t now_s,
                                       SignatureCache* cache = nullptr);

// Who is let in can't be among those who let him in, by name or by key; and a provider vouches for
// whom it knows, and not for whoever the statement is about. Their word counts for nothing.
void discount_subject(Endorsements& vouching, const Policy& policy,
                      const statement::AccessPayload& access);

// What the `nonce` claim of a token for this payload must be: base64url(hash("tbs", PAE)). The
// payload is the one that roots sign, with `req`.
std::string token_nonce(ByteView payload);

struct Unknown {};
struct NotRequired {};
template <typename T>
using Fact = std::variant<Unknown, NotRequired, T>;

// A key whose holder is at the other end of this connection or request: the caller has verified the
// DPoP proof, or taken the certificate of a TLS handshake, or of the SSH session.
struct PossessedKey {
  statement::AccessPayload::Confirmation kind;
  std::string thumbprint;  // in the form of `cnf`

  friend auto operator<=>(const PossessedKey&, const PossessedKey&) = default;
};

// The challenges that this gateway has given out to whoever is here, and not yet seen again.
struct Challenges {
  enum class Need { always, where_named };
  Need need = Need::always;  // where_named: a statement without a nonce will do
  std::set<std::string, std::less<>> given;
};

// Remembers statements that must not be used twice, durably.
class ReplayMemory {
 public:
  enum class Answer {
    fresh,  // never seen, and from now on remembered until then
    seen,
    forgotten,  // expired before what this memory has already forgotten: it can't tell
  };

  virtual ~ReplayMemory() = default;
  // One atomic step: of two calls with one jti just one is told `fresh`. Returns after it is
  // durable. An error denies.
  virtual Result<Answer> remember(const std::string& jti, std::uint64_t until_s) = 0;
};

inline constexpr std::uint64_t max_skew_s = 300;  // a larger one is taken for this

struct Context {
  std::uint64_t now_s = 0;
  std::uint64_t skew_s = 60;
  Fact<std::string> audience;  // what this gateway is called
  Fact<std::string> resource;  // of the request in hand
  Fact<std::string> action;
  Fact<std::set<PossessedKey>> possessed_keys;
  Fact<KnownBundles> bundles;
  Fact<const Revocations*> revocations;
  Fact<Challenges> challenges;
  Fact<ReplayMemory*> replay;              // asked only where the policy says single use
  const TokenValidator* tokens = nullptr;  // without one no provider vouches
  // Without it a statement may name a newer list than ours for as long as ours is good.
  MissingLists* missing_lists = nullptr;
  // What the nodes call identity providers, by URL: a list names their users as PROVIDER:SUBJECT.
  const std::map<std::string, std::string>* provider_names = nullptr;
  std::string other_audience;  // counts as well; empty: none
  // Only what the gateway's own login has obtained may last for the policy's `login_life`.
  bool is_own_login = false;
  // The statement's `bundle` was compared when its session opened, and is not compared again.
  bool is_open_session = false;
  // When a threshold of nodes last said that they hold no newer list.
  std::uint64_t list_confirmed_s = 0;
  SignatureCache* signature_cache = nullptr;  // saves time, and changes no decision
};

// Whether a confirmation of that time lets sessions go on beyond their first hour.
bool is_confirmation_fresh(std::uint64_t confirmed_s, std::uint64_t now_s);

// Never fails: what is not right is denied. The cost has bounds: 16 signatures, each tried with
// the root that its keyid names; and `max_guesses` for those that name none.
[[nodiscard]] Decision verify(ByteView envelope, const Policy& policy, const Context& context);

// Judges ID tokens by the keys that a policy or a trust bundle pins: no provider is asked.
//
//   QUORATE_TRY(const ProviderKeys tokens, ProviderKeys::of(policy));
//   context.tokens = &tokens;

class ProviderKeys final : public TokenValidator {
 public:
  // `malformed`: a root's JWK set can't be read.
  static Result<ProviderKeys> of(const Policy& policy);

  // `token_invalid`, `token_issuer`, `token_audience`, `token_expired`, `token_nonce`,
  // `token_key_unknown`. The algorithm is one of the key's, whatever the token says.
  Result<std::string> validate_token(const Question& question) const override;

 private:
  std::map<std::string, oidc::KeySet> sets_;  // by issuer
};

}  // namespace quorate::attestation
