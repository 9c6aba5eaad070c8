// Turns the coordinator's report into an error that says what each node did, and what to do next.

#pragma once

#include <map>
#include <set>

#include "client/operations/base/client.h"
#include "client/signing/report.h"

namespace quorate::operations {

NodeOutcome node_outcome(const signing::NodeReport& node);

// Whether only approvals are missing: with them, enough nodes may sign.
bool is_short_of_approvals(const signing::Report& report);

CommandError explain_failure(const Client& client, const ceremony::EpochRecord& record,
                             const rpc::NodeConnections& quorum, const signing::Report& report);

// The proofs against nodes that lied to this client.

// The root's members that lied to this client and were not cleared. If the files can't be read, it
// warns and returns none, so that signing goes on.
std::set<frost::Identifier> blamed_members(const Client& client,
                                           const ceremony::EpochRecord& record);

// Stores the proof against each node that lied, and returns the files by node name. Others need the
// ceremony certificate to check it: the one given, the home's, or one from the nodes in `honest`.
std::map<std::string, Path> keep_evidence(Client& client, const ceremony::EpochRecord& record,
                                          const std::vector<signing::NodeReport>& nodes,
                                          const std::set<frost::Identifier>& honest,
                                          std::optional<ceremony::SignedTranscript> transcript);

// The files of every node that is blamed, by its name.
using BlameFiles = std::map<std::string, std::vector<Path>>;
CommandResult<BlameFiles> blame_files(const Client& client);

}  // namespace quorate::operations
