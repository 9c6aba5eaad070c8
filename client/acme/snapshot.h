// The figures behind the front end's metrics and status page. Counters begin at the start, and
// those that settings and members make possible are there from then on, at 0.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/acme/events.h"

namespace quorate::front_end {

struct RootFigures {
  std::string name;
  bool is_ready = false;  // an order would be signed now: enough members answer, and it has a chain
  std::uint32_t needed = 0;  // members: its threshold, or more by their `views`; 0 while unknown
  std::vector<Member> members = {};
  std::optional<std::uint64_t> leave_by_s = {};
  std::optional<std::uint64_t> oldest_revocation_s = {};  // when the oldest that waits was made
  std::vector<std::string> stranded = {};  // its profiles of which all roots have `leave_by`
};

struct OrderCount {
  std::string profile;
  std::string root;     // empty for `unavailable`
  std::string outcome;  // `issued`, `failed`; at its opening `refused`, `unavailable`
  std::uint64_t count = 0;
};

// Some nodes saw a proof, and this one ended on `caa_forbids` or `proof_absent`.
struct DifferingViews {
  std::string node;
  std::string method;  // `http-01`, ...
  std::uint64_t count = 0;
  bool is_recent = false;  // the last time was within a day
};

// Certificates in their last sixth, with no newer one for their names.
struct Unrenewed {
  std::string profile;
  std::uint64_t count = 0;
};

struct Snapshot {
  std::vector<RootFigures> roots;  // in the order of acme.toml
  std::vector<OrderCount> orders;
  std::vector<DifferingViews> views_differ;
  std::vector<Unrenewed> unrenewed;
  std::size_t validations = 0;  // under way
  std::size_t signings = 0;
  std::string store_problem;  // why no order can be stored now; else empty
};

}  // namespace quorate::front_end
