// What a node reports of its own health on `quorate/3`: `Health` of proto/wire/quorate.proto, as
// nodes write it and clients read it. Times are unix seconds.
//
// What is wrong with one share stands in that root's state, and what is wrong with the HSM in the
// custody's state. Every other lasting reason to refuse is a Fault.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/wire/forward.h"
#include "proto/wire/states.h"

namespace quorate::wire {

// proto/status/faults.toml explains these codes. Both nodes and clients report `clock_off`, because
// a node can't tell whether its own clock is the wrong one.
QUORATE_NAMED_ENUM(FaultCode, disk_unwritable, ledger_unavailable, clock_off, database_unavailable,
                   proofs_missing, database_rolled_back, settings_differ, replica_down, no_profile,
                   needs_fresh_list, bundle_split, list_ends, list_overdue, list_ahead, list_large,
                   no_crl_profile, crl_refused, bundle_ends, bundle_expired, pinned_keys_stale,
                   database_large, archive_damaged, upkeep_failed, horizon_behind, restart_needed,
                   on_waiting_failed, changes_not_applied, older_release, starting, stalled);

// A fault may also have the code with which the node refuses, such as `share_missing`.
using HealthCode = OpenEnum<FaultCode, Code>;

struct HealthFault {
  HealthCode code;
  std::string root;     // empty: it concerns all roots
  std::string message;  // the cause, then what to do. Whoever shows them puts the node's name first
  bool refuses = false;  // every request for that root; else it is a warning

  // These test a prefix, so that they also classify the codes of a newer node.
  bool is_about_list() const { return code.text().starts_with("list_"); }
  bool is_about_bundle() const { return code.text().starts_with("bundle_"); }
};

// The newest revocation list that the node holds of a root.
struct ListHealth {
  std::string root;
  std::uint64_t number = 0;
  std::uint64_t issued = 0;
  std::uint64_t next_update = 0;
  std::uint64_t bytes = 0;
};

// One process of a node that keeps its data in PostgreSQL.
struct ReplicaHealth {
  std::string name;
  OpenEnum<ReplicaState> state;
  std::string release;
  std::uint64_t heard_s = 0;  // its last turn, by the clock of the database's server
  bool is_self = false;       // the one that answers

  friend bool operator==(const ReplicaHealth&, const ReplicaHealth&) = default;
};
inline constexpr std::size_t max_replicas = 64;

struct Health {
  std::uint64_t time_s = 0;  // the node's clock; 0: it does not say
  std::vector<HealthFault> faults{};
  std::vector<ListHealth> lists{};
  std::uint64_t bundle_version = 0;  // 0: it holds none
  std::uint64_t bundle_expires = 0;
  std::vector<ReplicaHealth> replicas{};  // by name; none on SQLite
};

// The first fault for which the node refuses every request for this root, or null. With an empty
// `root`: for all roots.
const HealthFault* refusing(const std::vector<HealthFault>& faults, std::string_view root);

// A node's health on the wire: what one side writes and the other reads.

// Refuses with `malformed`, `too_large`. Words come out printable; codes and roots are fit to be
// labels of metrics.
Result<wire::Health> decode(const v1::Health& message);

v1::Health message_of(const wire::Health& reported);

// A replica that may not serve has not looked into its database, so what its description leaves out
// is not missing. This is the fault that says why; null for any other description.
const v1::Fault* fault_in_place_of_ledger(const v1::Description& description);

// A node's replicas as they travel in its health: docs/protocol/clients.md, "Replicas".

// No bytes for no replicas. The list comes from a database that others can edit, so it is made to
// fit: texts become printable and are cut, a state that is no word becomes `unknown`, and of one
// name, or beyond `max_replicas`, the one that answers is kept before others.
Bytes encode_replicas(std::vector<ReplicaHealth> replicas);

// Refuses with `malformed`, `too_large`. Names ascend strictly, and all texts are printable.
Result<std::vector<ReplicaHealth>> decode_replicas(ByteView bytes);

}  // namespace quorate::wire
