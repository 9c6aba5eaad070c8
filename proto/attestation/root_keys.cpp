#include "proto/attestation/root_keys.h"

#include <nlohmann/json.hpp>

#include "proto/oidc/key_set.h"
#include "proto/oidc/strict_json.h"

namespace quorate::attestation {

using nlohmann::json;

Result<std::set<Bytes>> keys_of(const statement::TrustRoot& root) {
  if (root.key) return std::set<Bytes>{root.key->blob()};
  QUORATE_TRY(const oidc::KeySet set, oidc::KeySet::parse(root.jwks));
  if (set.size() == 0) return fail(Code::malformed, "the JWK set has no key that signs tokens");
  QUORATE_TRY(const json document, jose::parse_object(root.jwks, "the JWK set"));
  std::set<Bytes> out;
  for (const json& jwk : document.at("keys")) {
    const auto key = jose::PublicKey::parse(jwk);
    if (key && *key) out.insert((*key)->ssh_blob());  // as KeySet does, without the broken ones
  }
  return out;
}

}  // namespace quorate::attestation
