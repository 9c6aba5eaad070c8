// [profile.acme]: how subscribers of ACME prove control of their names. The node's core asks:
//
//   judgement.person = policy.person_of_account(thumb);       nothing else of a Judgement is read
//   Facts facts{statement, judgement, now_s, list};
//   facts.way = Way::order;                                   stamp and look; at sign, Way::finalize
//   Decision decision = policy.judge(facts, limits);          3xx; only `sign` takes the charges
//   const AcmeRules* rules = policy.acme_rules(root, profile);    not null if judge() agreed

#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/policy/limits.h"

namespace quorate::policy {

struct AcmeRules {
  enum class Accounts {
    any,    // whoever proves control
    caa,    // and a CAA record names his account, which only a look can tell
    listed  // and he is a member of the profile's groups
  };
  static constexpr std::uint32_t all_views = UINT32_MAX;

  Accounts accounts = Accounts::any;
  std::string identity;  // the CA's name in CAA and dns-persist-01 records; empty: CAA is not read
  std::vector<std::uint8_t> methods;   // by their numbers, 1 to 4, in the file's order
  std::optional<std::uint32_t> views;  // as written: views_needed() says what it means
  Rate per_name{20, 86'400};

  bool caa_must_pin_account() const { return accounts == Accounts::caa; }
  // 1 << m for each method m, as in the answer to a stamp.
  std::uint32_t method_bits() const {
    std::uint32_t bits = 0;
    for (const std::uint8_t method : methods) bits |= std::uint32_t{1} << method;
    return bits;
  }
  // How many members must have seen each name.
  std::uint32_t views_needed(std::uint32_t threshold, std::uint32_t members) const {
    return std::max(threshold, std::min(views.value_or(0), members));
  }
};

}  // namespace quorate::policy
