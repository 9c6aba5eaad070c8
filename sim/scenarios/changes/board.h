// The operators of the workload `operators`, one for each machine, and their commands, which are
// made of client/changes. Up to t - 1 are hostile: the adversary has their nodes, keys and timers.

#pragma once

#include "client/changes/founding.h"
#include "sim/scenarios/changes/oracle.h"
#include "sim/scenarios/commands/roots.h"

namespace quorate::sim::board {

inline std::string operator_of(Host host) { return "op" + std::to_string(host + 1); }
inline std::string timer_of(Host host) { return "timer-of-" + operator_of(host); }

class Board {
 public:
  // Draws who is hostile, and names each operator in their own node.toml.
  explicit Board(Cluster& its_cluster);

  // Creates the roots, has all nodes follow, and has the first change signed.
  bool found();
  std::vector<changes::Offer> offers();
  wire::PersonCard card_of(const std::string& name, const std::string& bearer);
  enum class Extra { without, with };  // the profile corp-extra
  changes::Entry policy(Extra extra) const;
  std::vector<Host> honest_members() const;

  // --- honest commands

  // The request, if the command has got as far as signing it.
  std::optional<statement::Request> propose(Host by, changes::Entries drafts, Fate fate);
  // Whether it would end with 0, and say that the change is in force.
  bool approve(Host by, const signing::PendingId& id, Fate fate);
  void run_timer(Host host, Fate fate);

  // --- for the adversary, who knows all signed changes

  // On top of all those.
  statement::Request request_by(const std::string& proposer, changes::Entries drafts);
  // Adds the hostile operators' approvals, and has the root sign. It publishes nothing.
  Result<Bytes> sign_in_secret(statement::Request request);
  void leak(const std::set<encoding::Hash>& ids, const Hosts& to);
  void leave_in_inboxes(const statement::Request& request);

  Cluster& cluster;
  const Hosts hostile;
  Oracle oracle{cluster, hostile};
  // Beside the workload `revocation`, whose oracle follows all lists and bundles, only the
  // adversary asks for those, and under that workload's root.
  bool has_own_lists = false;
  std::string list_root;
  std::optional<changes::ChangeSet> signed_changes;
  Home desk{any_client};

 private:
  class Session;

  void write_node_toml(Host host, const std::string& settings);
  statement::Request new_request(const std::string& proposer, const changes::Entries& entries);
  Result<Bytes> sign(Command& command, const statement::Request& request);
  bool complete(Session& session, Host by, const statement::Request& request);

  Stream lies_;
  std::map<std::string, Home> homes_;
};

}  // namespace quorate::sim::board
