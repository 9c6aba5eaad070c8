// The inputs of a `Core`: the current time, its injected dependencies and the operator's files. The
// core obtains none of these by itself, so tests and the simulator can control them all.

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

// The readings of all clocks at one instant, taken by the driver.
struct Now {
  std::uint64_t wall_ms = 0;  // unix time
  custody::Clocks clocks{};
};

// Returns monotonic milliseconds, for rate limits. With the wall clock, setting the time back would
// keep counted events from expiring.
inline std::uint64_t ticks(const Now& now) {
  if (QUORATE_PLANTED(limits_by_wall_clock)) return now.wall_ms;
  return static_cast<std::uint64_t>(now.clocks.monotonic_ms);
}

// Returns the time in Unix seconds, advanced to that of the newest ledger record if the clock is
// slightly behind. If the clock is too far behind, this returns the wall clock unchanged. Callers
// that must fail in that case use `Journal::validation_time_ms()`.
inline std::uint64_t time_s(const Journal& journal, const Now& now) {
  return journal.validation_time_ms(now.wall_ms).value_or(now.wall_ms) / 1000;
}

// Pairs the wall clock with the time since boot, which keeps counting while the machine is
// suspended and, like the monotonic clock, cannot be set.
inline Maintenance::Time time_for_maintenance(const Now& now) {
  return {now.wall_ms, static_cast<std::int64_t>(now.wall_ms) - now.clocks.wall_minus_boot_ms};
}

// The dependencies of a core. The referenced objects must outlive it.
struct Parts {
  const config::NodeConfig& config;  // initial value; the core keeps a copy in `Core::config()`
  const ed25519::SigningKey& identity;
  const ed25519::SigningKey& cosigner;
  store::Store& store;
  custody::Custody& custody;
  Entropy& entropy;
  custody::Spread spread = custody::in_one_piece;
  statement::Limits list_limits{};
  ledger::SegmentShape segments{};
  std::optional<replication::Own> replica{};     // set if and only if the database has a `server()`
  std::optional<wire::NodeCard> earlier_card{};  // the last card that this node signed, if known
};

// The node's local policy as loaded from its files. The paths in `issuers` do not depend on the
// working directory. `pinned_keys` maps an issuer's name to the text of its pinned key set.
struct PolicyFiles {
  policy::Policy policy = policy::Policy::none();
  std::vector<oidc::Issuer> issuers{};
  std::map<std::string, std::string> pinned_keys{};
  // The root whose signed changes apply. The core copies it from the configuration.
  std::optional<ByteArray<32>> follow{};
};

// The configuration and policy that a reload reads from disk.
struct NodeFiles {
  config::NodeConfig config;
  PolicyFiles policy;
};

// Whether the operator has confirmed, with --accept-clock, that the clock is right even if it is
// behind the last ledger record or the pruning horizon.
enum class ClockConfirmation { none, given };

}  // namespace quorate::node
