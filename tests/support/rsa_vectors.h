// The keys and sharings of threshold_rsa_2048.json: RSA in tests without a search for primes.

#pragma once

#include "crypto/rsa/dealing.h"
#include "tests/support/known_answers.h"

namespace quorate::testing {

inline const nlohmann::json& rsa_vectors() {
  static const nlohmann::json all = known_answers("threshold_rsa_2048.json");
  return all;
}

// Hex without leading zeros, perhaps negative.
inline rsa::Integer integer(const nlohmann::json& hex) {
  const auto& text = hex.get_ref<const std::string&>();
  if (text.starts_with('-')) return -integer(text.substr(1));
  return rsa::Integer(from_hex(std::string(text.size() % 2, '0') + text).value());
}

// "safe", or "imported" for ordinary primes.
inline rsa::PrivateKey rsa_key(const std::string& name = "safe") {
  const nlohmann::json& key = rsa_vectors()["keys"][name];
  return rsa::PrivateKey::from({bytes(key["N"]), Bytes{1, 0, 1}, bytes(key["p"]), bytes(key["q"])})
      .value();
}

// One of "cases".
inline rsa::Dealt rsa_dealt(const nlohmann::json& known) {
  rsa::Dealt dealt{{bytes(rsa_vectors()["keys"][known["key"].get<std::string>()]["N"]),
                    integer(known["K"]).bytes(),
                    known["B"],
                    0,
                    known["t"],
                    integer(known["v"]).bytes(),
                    {}},
                   {}};
  for (const auto& [holder, share] : known["shares"].items()) {
    dealt.sharing.verification_keys.push_back(integer(known["v_i"][holder]).bytes());
    dealt.shares.push_back({static_cast<std::uint16_t>(std::stoi(holder)),
                            rsa::SecretInteger(integer(share).bytes())});
  }
  return dealt;
}

}  // namespace quorate::testing
