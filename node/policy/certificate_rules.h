// The rules that SSH and X.509 certificates share. Inside node/policy only.

#pragma once

#include "node/policy/load.h"
#include "node/policy/rules.h"

namespace quorate::policy {

inline constexpr Longest longest_validity{x509::longest_validity_s, "366d"};

struct SubjectKey {
  ssh::KeyKind kind;
  std::uint32_t least_bits = 0;  // RSA

  // `ed25519`, `sk-ed25519`, `sk-ecdsa`, `ecdsa-p256`, `ecdsa-p384`, `ecdsa-p521`, `rsa-N`.
  std::string text() const;
};
[[nodiscard]] Result<std::vector<SubjectKey>> read_subject_keys(Section& section,
                                                                std::vector<SubjectKey> usual);

Check check_max_validity(const Case& asked, std::uint64_t end, std::uint64_t longest);  // 303
Check check_subject_key(const Case& asked, ByteView blob,
                        const std::vector<SubjectKey>& kinds);  // 304

}  // namespace quorate::policy
