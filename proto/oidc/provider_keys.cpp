#include "proto/oidc/provider_keys.h"

#include <algorithm>
#include <limits>
#include <nlohmann/json.hpp>

#include "crypto/base/invariant.h"
#include "platform/text/strings.h"
#include "proto/encoding/sha256.h"
#include "proto/oidc/jws.h"

namespace quorate::oidc {

using nlohmann::json;

namespace {

constexpr std::uint64_t never = std::numeric_limits<std::uint64_t>::max();

Result<KeySet> pinned_keys(const std::string& name,
                           const std::map<std::string, std::string>& pinned) {
  const auto text = pinned.find(name);
  if (text == pinned.end()) {
    return fail(Code::configuration,
                "the keys_file of issuer " + name +
                    " was not read before the policy was applied; this is a bug, please report it");
  }
  Result<KeySet> keys = KeySet::parse(text->second);
  if (!keys) {
    return fail(Code::configuration,
                "the keys_file of issuer " + name + ": " + keys.error().message);
  }
  return keys;
}

std::string id_of(const json& jwk) {
  const auto id = jwk.find("kid");
  return id != jwk.end() && id->is_string() ? id->get<std::string>() : "";
}

constexpr std::size_t longest_number = 9;  // thirty years

}  // namespace

Status Providers::configure(std::vector<Issuer> issuers,
                            const std::map<std::string, std::string>& pinned) {
  std::vector<Provider> next;
  for (Issuer& issuer : issuers) {
    Provider provider{std::move(issuer)};
    if (provider.issuer.is_pinned()) {
      QUORATE_TRY(provider.keys, pinned_keys(provider.issuer.name, pinned));
      provider.expires_ms = never;
    } else if (const Provider* old = same_location(provider.issuer)) {
      Provider existing = *old;
      existing.issuer = std::move(provider.issuer);
      provider = std::move(existing);
    }
    next.push_back(std::move(provider));
  }
  providers_ = std::move(next);
  return Done{};
}

const Issuer* Providers::issuer_of(const Token& token) const {
  return find_issuer(providers_, token, &Provider::issuer);
}

std::vector<const Issuer*> Providers::issuers() const {
  std::vector<const Issuer*> out;
  for (const Provider& provider : providers_) out.push_back(&provider.issuer);
  return out;
}

std::string Providers::unknown_key_reason(const Issuer& issuer,
                                          const std::optional<std::string>& key_id) const {
  const Provider& provider = providers_[provider_index(issuer)];
  return provider.keys ? provider.keys->failure_reason(key_id)
                       : "none of the provider's signing keys has been fetched yet";
}

const jose::PublicKey* Providers::find(const Issuer& issuer,
                                       const std::optional<std::string>& key_id,
                                       Algorithm algorithm, std::uint64_t now_ms) const {
  const Provider& provider = providers_[provider_index(issuer)];
  const bool is_believed = provider.keys && (provider.expires_ms == never ||
                                             now_ms < provider.expires_ms + limits_.grace_ms);
  return is_believed ? provider.keys->find(key_id, algorithm) : nullptr;
}

KeyLookup Providers::look_up(const Issuer& issuer, const std::optional<std::string>& key_id,
                             Algorithm algorithm, std::uint64_t now_ms) {
  Provider& provider = providers_[provider_index(issuer)];
  const bool is_known = find(issuer, key_id, algorithm, now_ms) != nullptr;
  if (provider.issuer.is_pinned()) return is_known ? KeyLookup::known : KeyLookup::unknown;

  const bool is_fresh = provider.keys && now_ms < provider.expires_ms;
  if (is_fresh && is_known) return KeyLookup::known;
  if (is_under_way(provider, now_ms)) return is_known ? KeyLookup::known : KeyLookup::pending;
  if (now_ms < provider.paused_until_ms) {
    return is_known ? KeyLookup::known : KeyLookup::unavailable;
  }
  // Fresh keys without the one that is asked for: the provider has a new one since, or somebody
  // makes up names.
  if (is_fresh) {
    if (now_ms < provider.next_unknown_ms) return KeyLookup::unknown;
    provider.next_unknown_ms = now_ms + limits_.between_unknown_ms;
  }
  start_fetch(provider, now_ms);
  return is_known ? KeyLookup::known : KeyLookup::pending;
}

Status Providers::fetched(std::uint64_t ticket, const Result<Documents>& answer,
                          std::uint64_t now_ms) {
  Status result = Done{};
  // Several where a new policy has the provider twice, for people and for jobs.
  for (Provider& provider : providers_) {
    if (provider.ticket == ticket) result = take(answer, now_ms, provider);
  }
  return result;
}

Status Providers::take(const Result<Documents>& answer, std::uint64_t now_ms,
                       Provider& provider) const {
  provider.ticket.reset();
  Result<KeySet> keys = answer ? KeySet::parse(answer->keys) : Unexpected(answer.error());
  if (!keys) {
    const std::uint64_t doublings = std::min<std::uint64_t>(provider.failures++, 16);
    provider.paused_until_ms =
        now_ms + std::min(limits_.first_pause_ms << doublings, limits_.longest_pause_ms);
    return fail(Code::provider_unavailable,
                "issuer " + provider.issuer.name + ": " + keys.error().message);
  }
  const std::uint64_t keys_lifetime_ms =
      answer->max_age_s
          ? std::clamp(std::min(*answer->max_age_s, limits_.max_lifetime_ms / 1000) * 1000,
                       limits_.min_lifetime_ms, limits_.max_lifetime_ms)
          : limits_.default_lifetime_ms;
  provider.keys = *std::move(keys);
  provider.expires_ms = now_ms + keys_lifetime_ms;
  provider.failures = 0;
  provider.paused_until_ms = 0;
  return Done{};
}

// The same page over the same authorities: what was learnt there holds.
const Providers::Provider* Providers::same_location(const Issuer& issuer) const {
  const auto found = std::ranges::find_if(providers_, [&](const Provider& provider) {
    return !provider.issuer.is_pinned() && provider.issuer.identifier == issuer.identifier &&
           provider.issuer.ca_file == issuer.ca_file;
  });
  return found == providers_.end() ? nullptr : &*found;
}

std::size_t Providers::provider_index(const Issuer& issuer) const {
  const auto found = std::ranges::find_if(
      providers_, [&](const Provider& provider) { return provider.issuer.name == issuer.name; });
  QUORATE_INVARIANT(found != providers_.end());  // issuer_of() gave it
  return static_cast<std::size_t>(found - providers_.begin());
}

bool Providers::is_under_way(const Provider& provider, std::uint64_t now_ms) const {
  return provider.ticket && now_ms < provider.fetch_started_ms + limits_.lost_ms;
}

void Providers::start_fetch(Provider& provider, std::uint64_t now_ms) {
  provider.ticket = ++last_ticket_;
  provider.fetch_started_ms = now_ms;
  fetches_.push_back({*provider.ticket, provider.issuer.name, provider.issuer.identifier,
                      provider.issuer.ca_file});
}

Result<KeySet> KeySet::parse(std::string_view text) {
  if (text.size() > largest_document) {
    return fail(Code::malformed, "the provider's key set is longer than 256 KiB");
  }
  QUORATE_TRY(const json document, jose::parse_object(text, "the provider's key set"));
  const auto list = document.find("keys");
  if (list == document.end() || !list->is_array()) {
    return fail(Code::malformed, "the provider's key set has no list `keys`");
  }
  if (list->size() > max_keys) {
    return fail(Code::malformed, "the provider's key set has more than 64 keys");
  }
  KeySet set;
  for (const json& entry : *list) {
    auto key = jose::PublicKey::parse(entry);
    if (!key) {
      set.broken_.push_back({id_of(entry), key.error().message});
    } else if (*key) {
      set.keys_.push_back(**std::move(key));
    }
  }
  if (set.keys_.empty() && !set.broken_.empty()) {
    return fail(Code::malformed,
                "the provider's key set has no key that can be used: " + set.broken_.front().why);
  }
  set.sha256_ = encoding::sha256({bytes_of(text)});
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
  // A set may list one key several times.
  const auto differs = [&](const jose::PublicKey* key) { return key->text() != found[0]->text(); };
  return found.empty() || std::ranges::any_of(found, differs) ? nullptr : found.front();
}

std::string KeySet::failure_reason(const std::optional<std::string>& id) const {
  if (!id)
    return "the token has no `kid`, and the provider does not have exactly one key that fits its "
           "`alg`";
  for (const Skipped& skipped : broken_) {
    if (skipped.id == *id) return "the key " + shown(*id) + " can't be used: " + skipped.why;
  }
  std::vector<std::string> ids;
  for (const jose::PublicKey& key : keys_) {
    if (key.id()) ids.push_back(*key.id());
  }
  if (std::find(ids.begin(), ids.end(), *id) != ids.end()) {
    return "there are several keys named " + shown(*id);
  }
  return "the token is signed with the key " + shown(*id) + ", but the known keys are " +
         shown(ids);
}

std::optional<std::uint64_t> max_age_of(std::string_view cache_control) {
  constexpr std::string_view name = "max-age=";
  std::optional<std::uint64_t> found;
  std::string_view rest = cache_control;
  while (!rest.empty()) {
    std::string directive = in_lower_case(take_until(rest, ','));
    std::erase_if(directive, [](char c) { return c == ' ' || c == '\t'; });
    if (directive == "no-store" || directive == "no-cache") return 0;
    if (!directive.starts_with(name)) continue;
    const std::string digits = directive.substr(name.size());
    if (digits.empty() || !std::ranges::all_of(digits, is_digit)) continue;
    const std::uint64_t seconds =
        std::stoull(digits.size() > longest_number ? std::string(longest_number, '9') : digits);
    found = std::min(found.value_or(seconds), seconds);
  }
  return found;
}

}  // namespace quorate::oidc
