// Trust bundles and revocation lists with their signatures, for tests of whoever takes them.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/statement/canonical_json.h"
#include "proto/statement/trust_bundle.h"

namespace quorate::testing {

inline constexpr std::uint64_t trust_start = 1'800'000'000;  // when bundle 1 is issued
inline constexpr std::uint64_t trust_day = 86'400;

// Two roots that sign bundles, and one whose revocation list counts.
inline constexpr std::uint8_t trust_key = 1;
inline constexpr std::uint8_t heir_key = 2;
inline constexpr std::uint8_t revocation_key = 3;

inline ed25519::SigningKey numbered_key(std::uint8_t n) {
  ByteArray<32> seed{};
  seed.fill(n);
  return ed25519::SigningKey(SecretBytes<32>(std::span<std::uint8_t, 32>(seed)));
}

inline Bytes payload_of(const nlohmann::json& value) {
  const std::string text = statement::canonical(value);
  return Bytes(text.begin(), text.end());
}

inline attestation::Envelope signed_by(const std::vector<std::uint8_t>& keys, std::string_view type,
                                       const nlohmann::json& value) {
  attestation::Envelope envelope{std::string(type), payload_of(value), {}};
  for (const std::uint8_t key : keys) {
    const auto signature = numbered_key(key).sign(statement::pae(type, envelope.payload));
    envelope.signatures.push_back({"", Bytes(signature.begin(), signature.end())});
  }
  return envelope;
}
inline attestation::Envelope signed_bundle(const nlohmann::json& value,
                                           const std::vector<std::uint8_t>& keys = {trust_key}) {
  return signed_by(keys, statement::bundle_type, value);
}
inline attestation::Envelope signed_list(const nlohmann::json& value,
                                         const std::vector<std::uint8_t>& keys = {revocation_key}) {
  return signed_by(keys, statement::revocation_type, value);
}

// Signed as `trust` says; lives for 30 days.
inline nlohmann::json trust_bundle() {
  const auto root = [](const char* name, std::uint8_t key) -> nlohmann::json {
    return {{"key", to_hex(numbered_key(key).public_key().bytes())},
            {"name", name},
            {"operator", "ops"},
            {"type", "ed25519"}};
  };
  return {
      {"expires", trust_start + 30 * trust_day},
      {"issued", trust_start},
      {"prev", std::string(64, '0')},
      {"revocation", {{"list", "people"}, {"root", "revocations"}}},
      {"roots", nlohmann::json::array({root("heir", heir_key), root("revocations", revocation_key),
                                       root("trust", trust_key)})},
      {"rules", {{"update", "trust"}}},
      {"v", 1},
      {"version", 1}};
}

// What may follow it, a day later.
inline nlohmann::json trust_bundle_after(const nlohmann::json& before) {
  nlohmann::json next = before;
  next["version"] = before.at("version").get<std::uint64_t>() + 1;
  next["issued"] = before.at("issued").get<std::uint64_t>() + trust_day;
  next["expires"] = before.at("expires").get<std::uint64_t>() + trust_day;
  next["prev"] = to_hex(statement::bundle_hash(payload_of(before)));
  return next;
}

// Issued a minute after the one before, and due within a day.
inline nlohmann::json people_list(std::uint64_t number,
                                  const std::vector<std::string>& people = {}) {
  const std::uint64_t issued = trust_start + 60 * number;
  nlohmann::json entries = nlohmann::json::array();
  for (const std::string& person : people) {
    entries.push_back({{"type", "person"}, {"until", issued + 90 * trust_day}, {"value", person}});
  }
  return {{"entries", entries}, {"issued", issued},
          {"list", "people"},   {"next_update", issued + trust_day},
          {"number", number},   {"v", 1}};
}

}  // namespace quorate::testing
