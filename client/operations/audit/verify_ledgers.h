// Verifies the copies of the ledgers in the home. Asks no node.

#pragma once

#include <map>
#include <vector>

#include "client/audit/cross_check.h"
#include "client/audit/finding.h"
#include "client/audit/ledger_check.h"
#include "client/operations/base/client.h"

namespace quorate::operations {

struct VerifiedLedger {
  std::string node;
  std::uint64_t pulled_at_s;
  audit::Counts counts;
  std::vector<std::string> cosigned_by;
};

struct ExplainedFinding {
  audit::Finding finding;
  audit::Explanation explanation;
};

struct Verification {
  std::vector<VerifiedLedger> ledgers;
  std::vector<std::string> missing;             // nodes that were never pulled
  std::vector<std::string> damaged;             // nodes whose copies are left out of the comparison
  containers::Sorted<audit::Finding> findings;  // without those that were explained
  audit::CrossReport across;                    // its findings are among those
  std::vector<ExplainedFinding> explained = {};
};

// Checks each copy by itself, then all against each other. What is wrong is a finding, not an
// error. Fails with `io` where the copies' disk has no room for temporary files.
CommandResult<Verification> verify_ledgers(const Client& client);

// Marks findings of verify_ledgers() as explained, and takes that back. Asks no node.

struct ExplainParams {
  std::vector<std::string> ids;  // audit::id_of(), or more of the digest
  std::string reason;
  std::string who;
};

// Verifies the ledgers first. Fails with `usage`, and stores nothing, unless every id names exactly
// one finding that can be explained.
CommandResult<std::vector<ExplainedFinding>> explain_findings(const Client& client,
                                                              const ExplainParams& params);

// Returns the ids. Fails with `usage`, and removes nothing, if one of them has no explanation.
CommandResult<std::vector<std::string>> undo_explanations(const Client& client,
                                                          const std::vector<std::string>& ids);

// Which nodes held each root in each epoch. An auditor needs this to count approvals offline.

// By root id, where the nodes could not give all ceremony certificates: the epoch back to which
// they could.
using TracedFrom = std::map<ByteArray<32>, std::uint64_t>;

// Pins and updates the roots that these nodes describe, and fetches the ceremony certificates of
// the earlier epochs that the home lacks.
CommandResult<Done> fetch_root_histories(Client& client, const std::vector<rpc::Link*>& nodes,
                                         TracedFrom& traced_from);

// Whether the history has every epoch up to this one.
bool is_traced_back(const ceremony::EpochRecord& root, const home::RootHistory& history);

// A record for every epoch of every root that the home has; of each root the newest comes first.
CommandResult<std::vector<ceremony::EpochRecord>> known_epochs(const Client& client);

}  // namespace quorate::operations
