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

namespace quorate::wire {

struct HealthFault {
  std::string code;   // stable: proto/status/faults.toml
  std::string root;   // empty: it concerns all roots
  std::string words;  // the cause, then what to do. Whoever shows them puts the node's name first
  bool refuses = false;  // every request for that root; else it is a warning
};

inline constexpr std::string_view disk_unwritable = "disk_unwritable";
// Nodes and clients both report it: a node can't tell whether its own clock is the wrong one.
inline constexpr std::string_view clock_off = "clock_off";
// Warnings of the process around a node's core.
inline constexpr std::string_view restart_needed = "restart_needed";
inline constexpr std::string_view on_waiting_failed = "on_waiting_failed";
// A replica refuses for these. Its database can't be reached or is not safe to use; lacks commits;
// waits for the proofs of other replicas; has other settings than this replica.
inline constexpr std::string_view database_unavailable = "database_unavailable";
inline constexpr std::string_view database_rolled_back = "database_rolled_back";
inline constexpr std::string_view proofs_missing = "proofs_missing";
inline constexpr std::string_view settings_differ = "settings_differ";
// A warning: another replica does not serve.
inline constexpr std::string_view replica_down = "replica_down";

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
  // serving; silent (not heard for ten seconds); joining (not yet noted by all others); waiting
  // (for its own proof or that of another); halted (it knows commits that the database lacks);
  // other_settings; clock_off. Readers accept other words.
  std::string state;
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
