// The proofs against nodes that lied to this client.

#pragma once

#include <map>
#include <set>

#include "client/coordinator/report.h"
#include "client/operations/base/client.h"

namespace quorate::operations {

// The members of this root that lied to this client before and were not cleared. Where the files
// can't be read nobody is: a signature does not wait for that.
std::set<frost::Identifier> blamed_members(const Client& client,
                                           const ceremony::EpochRecord& record);

// Keeps the evidence of every node that lied, with the certificate that makes it convince others:
// the one given, the home's, or else one that the nodes in `honest` show. The files, by the node's
// name.
std::map<std::string, Path> keep_evidence(Client& client, const ceremony::EpochRecord& record,
                                          const std::vector<coordinator::NodeReport>& nodes,
                                          const std::set<frost::Identifier>& honest,
                                          std::optional<ceremony::Certificate> certificate);

// The files of every node that is blamed, by its name.
using BlameFiles = std::map<std::string, std::vector<Path>>;
[[nodiscard]] CommandResult<BlameFiles> blame_files(const Client& client);

}  // namespace quorate::operations
