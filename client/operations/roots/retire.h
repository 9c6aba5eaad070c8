// Turns a root off, for a drill or for good, and takes that back.

#pragma once

#include <optional>
#include <set>

#include "client/operations/roots/lead_ceremony.h"
#include "client/operations/roots/quorum_snapshot.h"

namespace quorate::operations {

struct RetireParams {
  std::string name;
  bool is_drill = false;
  std::string from;  // these two as parse_end() reads them
  std::string until;
  Signers signers;
};

struct Retired {
  ceremony::Retirement retirement;
  std::string summary;                // how many members have taken it
  std::set<std::string> turned_away;  // clients that asked the root to sign meanwhile
  // Of an X.509 root that is retired for good: as far as the ledgers tell, and if one is still
  // valid.
  std::optional<std::uint64_t> last_certificate_ends = {};
};
// Continues the drill or retirement that is under way, or begins one. Fails unless every member
// that is asked takes it.
CommandResult<Retired> retire_root(Client& client, const RetireParams& params);

struct TakenBack {
  std::vector<ceremony::Id> retirements;
  Identities nodes;
  std::set<std::string> turned_away;
};
// As an operator: ends every drill and retirement of the root.
CommandResult<TakenBack> take_back_retirements(Client& client, const std::string& name,
                                               const std::optional<Path>& operator_key);

}  // namespace quorate::operations
