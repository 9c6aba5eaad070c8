// What a core is given: the time, what it needs of the world, and the operator's files.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "crypto/base/entropy.h"
#include "crypto/base/plant.h"
#include "crypto/ed25519/signing_key.h"
#include "node/config/config.h"
#include "node/custody/custody.h"
#include "node/ledger/journal.h"
#include "node/ledger/maintenance.h"
#include "node/policy/policy.h"
#include "node/replication/replica.h"
#include "node/store/store.h"
#include "proto/oidc/discovery.h"
#include "proto/statement/revocation_list.h"
#include "proto/wire/cards.h"

namespace quorate::node {

// Readings of one moment, taken by the driver.
struct Now {
  std::uint64_t wall_ms = 0;  // unix time
  custody::Clocks clocks{};
};

// For limits: a wall clock that is set back would stop them from ever forgetting.
inline std::uint64_t ticks(const Now& now) {
  if (QUORATE_PLANTED(limits_by_wall_clock)) return now.wall_ms;
  return static_cast<std::uint64_t>(now.clocks.monotonic_ms);
}

// Unix seconds, never behind what was recorded.
inline std::uint64_t time_s(const Journal& journal, const Now& now) {
  return journal.judging_time_ms(now.wall_ms).value_or(now.wall_ms) / 1000;
}

// By the clock since boot, which counts the time that a machine sleeps. Nobody can set it either.
inline Maintenance::Time time_for_maintenance(const Now& now) {
  return {now.wall_ms, static_cast<std::int64_t>(now.wall_ms) - now.clocks.wall_minus_boot_ms};
}

// What lives as long as the core does, and longer.
struct Parts {
  const config::NodeConfig& config;  // as at the start: the core copies it, see Core::config()
  const ed25519::SigningKey& identity;
  const ed25519::SigningKey& cosigner;
  store::Store& store;
  custody::Custody& custody;
  Entropy& entropy;
  custody::Spread spread = custody::in_one_piece;
  revocation::Limits list_limits{};
  ledger::SegmentShape segments{};
  std::optional<replicas::Own> replica{};  // exactly where the store's database has a server()
  std::optional<card::NodeCard> earlier_card{};  // the last that it signed, if known
};

// The node's policy; its issuers, with paths that do not depend on where the process runs; and the
// texts of the key sets that they pin, by the issuers' names.
struct PolicyFiles {
  policy::Policy policy = policy::Policy::none();
  std::vector<oidc::Issuer> issuers{};
  std::map<std::string, std::string> pinned_keys{};
  std::optional<ByteArray<32>> follow{};  // the core copies it from the configuration
};

// All that a reload reads.
struct NodeFiles {
  config::NodeConfig config;
  PolicyFiles policy;
};

// Whether the operator vouches for a clock that is behind the last record, or the horizon.
enum class ClockWord { none, given };

}  // namespace quorate::node
