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
#include "proto/acme/method.h"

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
  std::vector<acme::Method> methods;   // in the file's order
  std::optional<std::uint32_t> views;  // as written: views_needed() says what it means
  Rate per_name{20, 86'400};

  bool caa_must_pin_account() const { return accounts == Accounts::caa; }
  acme::Methods method_bits() const {
    acme::Methods bits = 0;
    for (const acme::Method method : methods) bits |= acme::bit(method);
    return bits;
  }
  // How many members must have seen each name.
  std::uint32_t views_needed(std::uint32_t threshold, std::uint32_t members) const {
    return std::max(threshold, std::min(views.value_or(0), members));
  }
};

}  // namespace quorate::policy
