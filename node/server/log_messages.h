// What a running node says in its log, and how often.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "crypto/ed25519/point.h"
#include "node/config/config.h"
#include "node/core/core.h"
#include "node/policy/policy.h"
#include "proto/wire/health.h"

namespace quorate::node {

// What a reload changed, in words for the log.

// From "client bob", "group engineers" and the like to a text that changes when that does.
using Inventory = std::map<std::string, std::string>;

Inventory inventory_of(const config::NodeConfig& config, const policy::Policy& policy);

// Up to three lines: "added: client bob, person bob", "removed: ...", "changed: ...".
std::vector<std::string> format_changes(const Inventory& before, const Inventory& after);

// Tells the log of each fault once when it comes, and once when it is over.

class FaultLog {
 public:
  struct FaultChanges {
    std::vector<wire::HealthFault> begun;
    std::vector<std::string> over;  // lines
  };
  // `faults`: all that there are now. One is the same as long as its code and root are.
  FaultChanges update(const std::vector<wire::HealthFault>& faults);

 private:
  std::set<std::pair<std::string, std::string>> reported_;
};

// Which lines about strangers go into the log. Anybody who reaches the node can cause one, so each
// key gets one in ten minutes, and all keys together ten a minute.

class UnknownClientLog {
 public:
  static constexpr std::uint64_t key_pause_ms = std::uint64_t{10} * 60'000;
  static constexpr std::size_t lines_per_minute = 10;

  // `line`, with how many were left out before it; or nothing. `now_ms` never goes back.
  std::optional<std::string> filter(const ed25519::Point& key, std::string line,
                                    std::uint64_t now_ms);

 private:
  std::map<ed25519::Point, std::uint64_t> logged_ms_;
  std::uint64_t left_out_ = 0;
};

// A node has no second clock. Its clients say what time they have, and so it can tell its operator
// that it differs from them. That is a warning and no more: no verdict depends on it.

class ClientClocks {
 public:
  static constexpr std::uint64_t remembered_ms = std::uint64_t{10} * 60'000;

  // Only the clients of node.toml get this far, so they are few.
  void hear(const ed25519::Point& client, std::uint64_t time_s, const Now& now);

  // Where more than half of the clients that were heard lately are ahead of this node, or behind
  // it.
  std::optional<wire::HealthFault> fault(const Now& now) const;

 private:
  struct ClockSample {
    std::uint64_t time_s;
    std::uint64_t at_ms;  // of the clock that is never set
  };
  std::map<ed25519::Point, ClockSample> heard_;
};

}  // namespace quorate::node
