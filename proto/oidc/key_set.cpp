#include "proto/oidc/key_set.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "proto/encoding/sha256.h"
#include "proto/oidc/claim_checks.h"
#include "proto/oidc/strict_json.h"

namespace quorate::oidc {

using nlohmann::json;

namespace {

std::string id_of(const json& jwk) {
  const auto id = jwk.find("kid");
  return id != jwk.end() && id->is_string() ? id->get<std::string>() : "";
}

}  // namespace

Result<KeySet> KeySet::parse(std::string_view text) {
  if (text.size() > largest_document) {
    return fail(Code::malformed, "the provider's key set is longer than 256 KiB");
  }
  QUORATE_TRY(const json document, jose::parse_object(text, "the provider's key set"));
  const auto list = document.find("keys");
  if (list == document.end() || !list->is_array()) {
    return fail(Code::malformed, "the provider's key set has no list `keys`");
  }
  if (list->size() > most_keys) {
    return fail(Code::malformed, "the provider's key set has more than 64 keys");
  }
  KeySet set;
  for (auto entry = list->begin(); entry != list->end(); ++entry) {
    if (std::find(list->begin(), entry, *entry) != entry) continue;  // the same key once more
    auto key = jose::PublicKey::parse(*entry);
    if (!key) {
      set.broken_.push_back({id_of(*entry), key.error().message});
    } else if (*key) {
      set.keys_.push_back(**std::move(key));
    }
  }
  if (set.keys_.empty() && !set.broken_.empty()) {
    return fail(Code::malformed,
                "the provider's key set has no key that can be used: " + set.broken_.front().why);
  }
  set.sha256_ = layout::sha256({bytes_of(text)});
  return set;
}

const jose::PublicKey* KeySet::find(const std::optional<std::string>& id,
                                    Algorithm algorithm) const {
  std::vector<const jose::PublicKey*> named;
  std::vector<const jose::PublicKey*> fitting;
  for (const jose::PublicKey& key : keys_) {
    if (id && key.id() != id) continue;
    named.push_back(&key);
    if (key.algorithms().contains(algorithm)) fitting.push_back(&key);
  }
  // One that has the name and another algorithm: then the token is wrong, and the key is known.
  const auto& found = id && fitting.empty() ? named : fitting;
  return found.size() == 1 ? found.front() : nullptr;
}

std::string KeySet::why_not(const std::optional<std::string>& id) const {
  if (!id) return "the token names no key, and there is not just one that fits";
  for (const PassedOver& one : broken_) {
    if (one.id == *id) return "the key " + shown(*id) + " can't be used: " + one.why;
  }
  std::vector<std::string> ids;
  for (const jose::PublicKey& key : keys_) {
    if (key.id()) ids.push_back(*key.id());
  }
  if (std::find(ids.begin(), ids.end(), *id) != ids.end()) {
    return "there are several keys named " + shown(*id);
  }
  return "the token is signed with the key " + shown(*id) + ", and there are " + shown(ids);
}

}  // namespace quorate::oidc
