// What the nodes' own words add up to: which of them have their keys at hand, and how many more
// failures each root survives. `quorate status` prints it, a gateway's status page shows it.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/home/home.h"
#include "client/home/roster.h"
#include "client/home/seen_ledgers.h"
#include "client/rpc/description.h"
#include "client/status/policy_differences.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ledger/checkpoint.h"
#include "proto/status/overview.h"

namespace quorate::status {

// `bravo`, or the beginning of the key of a node that the roster does not have.
std::string name_of(const home::Roster& roster, const ed25519::Point& identity);

struct NodeStatus {
  std::string name;
  std::string operator_name;
  std::string address;
  bool is_reachable = false;
  std::string problem;  // why not; or what the custody says when it is not ready; else empty
  std::string custody;
  std::string custody_state;
  std::string version;
  std::string policies;      // hash of its profiles, in hex
  std::string policy_error;  // why a newer policy.toml is not in force; else empty
  std::string rude;          // what it did so far, where it was told to be rude; else empty
  std::optional<ledger::Checkpoint> ledger;  // none where it showed none that holds
  std::string ledger_problem;                // what is wrong with it; else empty
  bool is_rewritten = false;                 // it is smaller than before, or another
  std::vector<std::string> blames = {};      // files: proofs that it lied to this client
  std::vector<Unaccepted> unaccepted = {};
  wire::Health health = {};  // as it reports it
  std::vector<wire::HealthFault> faults =
      {};  // those of `health`, and what this client sees beside

  bool rejects_client = false;              // it is there, and does not know this client
  std::optional<wire::Caller> caller = {};  // whom it takes this client for; older nodes don't say
  // There are roots, and it is a member of none. Its absence and its policy are no fault.
  bool is_without_root = false;
  bool has_softhsm = false;

  // A replica without its database answers, but with a fault in place of its ledger and its roots.
  bool shows_roots() const {
    return is_reachable && (ledger || wire::refusing(health.faults, "") == nullptr);
  }
  bool takes_for_guest() const { return caller && caller->is_guest(); }
  // Its policy is compared with the others'. A guest is not told all of it.
  bool shows_policy() const { return is_reachable && !is_without_root && !takes_for_guest(); }
};

struct MemberStatus {
  std::string name;
  bool is_usable = false;
  std::string problem;  // why it can't sign with this root
  // The problem is its node's, and the same for every root: it is away, or has no keys, or a fault.
  bool is_node_at_fault = false;
  bool was_queried = true;
};

// What some of a root's members say of the root that replaces it.
struct NamedSuccessor {
  std::string by;
  std::uint64_t renewals_from;  // 0: not decided
  std::vector<std::string> nodes;
};

// Whether the notice reports on a request that was tried without signing.
inline bool is_trial(const Notice& notice) { return notice.code.text().starts_with("trial_"); }

struct RootStatus {
  ceremony::EpochRecord record;
  std::vector<MemberStatus> members;
  bool is_pinned = false;  // false: told by nodes, and not looked at closer
  Lifecycle lifecycle = {};
  std::vector<NamedSuccessor> successors = {};  // one entry for each thing that is said

  bool fails_a_trial() const;  // its notices say which
  std::size_t usable() const;
  // Negative: that many are missing.
  long survives() const { return static_cast<long>(usable()) - record.members.threshold; }
};

// Empty unless a node describes a wanted root with members that the roster lacks.
std::string stale_roster_reason(const home::Roster& roster,
                                const std::vector<rpc::NodeDescription>& answers,
                                const std::function<bool(const ceremony::EpochRecord&)>& is_wanted);

struct StatusReport {
  std::string client;             // our own identity key: what a node lists under [[client]]
  std::vector<NodeStatus> nodes;  // those in trouble first, else in the roster's order
  std::vector<RootStatus> roots;  // those that survive least first
  std::uint64_t now_s = 0;
  std::string own_clock{};  // what is wrong with this machine's, by most nodes; else empty
  // Among the nodes that report details, without those that belong to no root.
  std::vector<Difference> differences{};
  std::string old_roster{};    // stale_roster_reason(), of the roots that are not in `roots`
  bool shares_policy = false;  // the nodes follow a root

  // The newest list of each revocation root, and the newest bundle, that any node reports.
  wire::Health newest_documents() const;
  // Names of nodes by the hash of their profiles. One entry: all have the same.
  std::map<std::string, std::vector<std::string>> policies() const;
  bool do_policies_agree() const { return policies().size() < 2 && differences.empty(); }
  // Whether the hashes differ in a way that `differences` may not name.
  bool has_unnamed_differences() const;
  // Whether those may be only profiles of roots that some nodes don't hold.
  bool may_differ_by_roots() const;
  // The names of those that turn this client away.
  std::vector<std::string> turning_away() const;
  // Members were not asked, or turn this client away. They may well sign for others.
  bool is_partial() const;
  // Every node that answers takes this client for a guest, and so hides most roots and all lists.
  bool is_view_of_guest() const;
};

// What each node's checkpoint came to, by the node's name: home::SeenLedgers::see(). Nodes that
// showed none are left out.
using SeenHeads = std::map<std::string, Result<ledger::Checkpoint>>;
// A ledger that shrank since this client last saw it is worth more than any other news.
SeenHeads see_heads(const home::Home& home, const home::Roster& roster,
                    const std::vector<rpc::NodeDescription>& answers,
                    const home::SeenNotes& before_asking);

// The files of every node that is blamed, by its name.
using BlameFiles = std::map<std::string, std::vector<home::Path>>;

// Asks every node, and follows the home's roots to their newest epochs. Roots that only nodes know
// are there too, when enough of their members describe them alike; they are not pinned.
rpc::UpdatedRoots inspect(rpc::NodeConnections& quorum, const home::Home& home,
                          const home::Roster& roster, rpc::Milliseconds timeout);

// `client` is our own identity key. A clock is off where it differs from the median of the nodes'
// and `now_s`.
StatusReport build_report(const ed25519::Point& client, const home::Roster& roster,
                          const rpc::UpdatedRoots& seen, std::uint64_t now_s,
                          const SeenHeads& heads, const BlameFiles& blames = {});

// The median of the nodes' clocks and ours.
std::uint64_t time_of_most(const std::vector<rpc::NodeDescription>& answers, std::uint64_t own_s);

// A quorum on a status page: what the report says, and who cosigned each ledger, as the last
// `quorate audit pull` of this home left it.

// Adds the report's roots and nodes, in its order.
void show(const StatusReport& report, const home::Home& home, const home::Roster& roster,
          status::Overview& overview);

// The lines that the page has of the nodes' faults, the worst first.
std::vector<Problem> faults_of_nodes(const StatusReport& report);

// The files of home::Blames, by the names of those who lied.
Result<BlameFiles> blames_of(const home::Home& home, const home::Roster& roster);

}  // namespace quorate::status
