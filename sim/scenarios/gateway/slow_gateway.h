// What a gateway may let in, worked out once more: slowly, from the specification, with other
// means. It shares no line with proto/attestation: JSON by a tree instead of a stream, rules by
// counting through all sets instead of walking the rule, Ed25519 by OpenSSL instead of libsodium.
//
// The simulator (P12), tests and the fuzzer hold the real one against it: whoever is allowed in
// there, must be here.

#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace quorate::sim {

// A rule as a tree: of `parts`, `needed` must hold. Without parts it is the root `name`.
struct SlowRule {
  std::string name = {};
  std::size_t needed = 0;
  std::vector<SlowRule> parts = {};

  std::string text() const;  // as a policy writes it
  std::set<std::string> names() const;
};

struct SlowRoot {
  std::string key;  // 32 bytes of Ed25519
  std::string operator_name;
};

bool verifies_by_openssl(const std::string& key, const std::string& message,
                         const std::string& signature);

// How an envelope has come before the gateway.
struct Arrival {
  bool is_own_login = false;  // and not shown by a caller
  bool is_session = false;    // it was admitted before, and stored
  std::uint64_t list_confirmed_s = 0;
};

struct SlowGateway {
  std::map<std::string, SlowRoot> roots;
  SlowRule rule;
  std::size_t distinct_operators = 1;
  std::uint64_t max_lifetime_s = 3600;
  std::uint64_t login_lifetime_s = 36'000;
  bool is_single_use = false;

  Arrival arrival;
  std::uint64_t now_s = 0;
  std::uint64_t skew_s = 60;
  std::string audience;
  std::string resource;
  std::string action;
  std::string possessed_ssh_key;
  std::set<std::string> challenges;
  std::map<std::uint64_t, std::string> bundles;  // SHA-256 in hex, of versions that are not too old
  std::string list;
  std::uint64_t list_number = 0;    // the newest
  std::uint64_t list_issued_s = 0;  // and when; those before it were issued long before
  std::map<std::uint64_t, std::uint64_t> earlier_lists_s;  // but for these, by their numbers
  std::uint64_t list_ends_s = std::numeric_limits<std::uint64_t>::max();
  std::set<std::string> revoked;  // people and keys
  std::set<std::string> used;     // the `jti` of whoever was admitted

  // Where signatures are of another group than the world's, the simulator's own.
  std::function<bool(const std::string& key, const std::string& message,
                     const std::string& signature)>
      verifies = verifies_by_openssl;

  // Why not; empty: it may.
  std::string objection(const std::string& envelope) const;
  // The same at the door: what may be used once is used up by whoever comes in with it.
  std::string admit(const std::string& envelope);

  // The policy that says this to the real gateway, with those roots that the rule names.
  std::string policy() const;
};

}  // namespace quorate::sim
