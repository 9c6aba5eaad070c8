// The copies of the nodes' ledgers in the home: pulling them, and reading their records.

#pragma once

#include <set>

#include "client/audit/finding.h"
#include "client/audit/node.h"
#include "client/audit/replica.h"
#include "client/audit/texts.h"
#include "client/operations/audit/root_history.h"
#include "client/operations/base/client.h"
#include "proto/ledger/record.h"

namespace quorate::operations {

audit::Node audit_node(const home::Roster& roster, const home::RosterNode& node);

// One copy for each node that the client asks, including nodes that were never pulled.
[[nodiscard]] CommandResult<std::vector<audit::Replica>> open_replicas(const Client& client);
// Fails with `configuration` if all of them are empty.
[[nodiscard]] CommandResult<Done> check_pulled(const std::vector<audit::Replica>& replicas);

struct PulledNode {
  std::string node;
  std::uint64_t size = 0;   // records in the copy
  std::uint64_t grown = 0;  // records that this pull added
  std::vector<std::string> cosigned_by = {};
  std::vector<std::string> notes = {};      // who did not cosign, and why
  std::optional<NodeOutcome> problem = {};  // why nothing was pulled
  bool is_cut_short = false;   // the problem is that the time was over while it still answered
  bool is_up_to_date = false;  // it was pulled to its end, and contradicts nothing
  bool is_retired = false;     // it has left all roots, so it need not answer
  bool is_locked = false;      // the problem is that another command pulls into its copy
};

struct PullReport {
  std::vector<PulledNode> nodes;
  std::vector<audit::Finding> findings;
  TracedFrom traced_from = {};
};

enum class PullTime {
  unlimited,  // each answer is awaited for the client's timeout
  limited,    // all pages together get that time, and nothing is cosigned
};

// Fetches the new records of each ledger, and has the nodes cosign each other's checkpoints.
// Findings are stored beside the copies. The copy of a former node of the same name is set aside.
// It goes on where an earlier pull broke off, and waits for one that is under way in this home.
[[nodiscard]] CommandResult<PullReport> pull_ledgers(Client& client,
                                                     PullTime time = PullTime::unlimited);
// The same, with a warning that begins with `prefix` for each node that could not be pulled.
[[nodiscard]] CommandResult<std::vector<audit::Finding>> pull_or_warn(Client& client,
                                                                      const std::string& prefix);
// For a node whose ledger was not pulled to its end: says what the home has of it.
std::string shortfall_of_copy(const Client& client, const std::string& node);

struct ReadRecord {
  std::string node;
  std::uint64_t index;
  record::Record record;
};

// The names of the pinned roots, by id.
using RootNames = std::map<record::Hash, std::string>;
[[nodiscard]] CommandResult<RootNames> root_names(const Client& client);
// The id in hex if the root is not pinned.
std::string root_name(const RootNames& roots, const record::Hash& root_id);

// What it takes to put names into a record.
struct RecordNames {
  const audit::Texts& texts;
  const RootNames& roots;
};

// Who asked and who approved, as the node calls them; `erased` for a name that the node erased.
struct Persons {
  std::vector<std::string> asked;
  std::vector<std::string> approved;
};
Persons persons_of(const record::Verdict& verdict, const audit::Texts& texts);
// Empty if the verdict has none.
std::string reason_of(const record::Verdict& verdict, const audit::Texts& texts);

}  // namespace quorate::operations
