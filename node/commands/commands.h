// The commands of quorate-node other than `init` and `run`. main.cpp has their help texts.

#pragma once

#include <cstdint>
#include <string>

#include "crypto/base/result.h"

namespace quorate::node {

// What the command line says. Each command reads only its own.
struct Arguments {
  std::string directory;
  bool as_json = false;
  std::string request, at;               // policy explain
  std::string other;                     // policy diff
  std::string before;                    // ledger erase
  std::uint64_t version = 0;             // bundle free
  std::string sha256;                    // bundle trust
  std::string root;                      // list free, list forget
  std::string ceremony, key, signature;  // accept, reject; `key` also of list trust
  bool is_answered = false;              // --yes
};

// Each returns its exit code: 0, or this one. An error means that it could not do its work at all.
inline constexpr int exit_refused = 1;

// accept.cpp: the operator's decision, at the node's own machine and without a client.
[[nodiscard]] Result<int> accept_ceremony(const Arguments& arguments);
[[nodiscard]] Result<int> reject_ceremony(const Arguments& arguments);
// custody.cpp: the node must be stopped.
[[nodiscard]] Result<int> bench_custody(const Arguments& arguments);
// ledger.cpp and trust.cpp: the node must be stopped, and the HSM is not needed.
[[nodiscard]] Result<int> verify_ledger(const Arguments& arguments);
[[nodiscard]] Result<int> erase_ledger(const Arguments& arguments);
[[nodiscard]] Result<int> free_bundle(const Arguments& arguments);
[[nodiscard]] Result<int> trust_bundle(const Arguments& arguments);
[[nodiscard]] Result<int> free_list(const Arguments& arguments);
[[nodiscard]] Result<int> trust_list(const Arguments& arguments);
[[nodiscard]] Result<int> forget_list(const Arguments& arguments);
// policy.cpp: these need neither the HSM nor the database, so the node may be running.
[[nodiscard]] Result<int> check_policy(const Arguments& arguments);
[[nodiscard]] Result<int> explain_policy(const Arguments& arguments);
[[nodiscard]] Result<int> diff_policies(const Arguments& arguments);

}  // namespace quorate::node
