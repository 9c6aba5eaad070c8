// Every copy of a ledger that the home has, also those of nodes that have left the roster.
//
//   HOME/audit/NODE.*                   as client/audit/replica.h says
//   HOME/audit/former/IDENTITY/NODE.*   of a node whose name another one has taken

#pragma once

#include "client/home/seen_ledgers.h"
#include "client/operations/audit/ledgers.h"

namespace quorate::operations {

// The identity key that signed the copy's checkpoint. None if it is empty or damaged.
std::optional<ed25519::Point> signer_of(const audit::Replica& replica, const home::Roster& roster);

// Moves each copy that the roster's node of that name did not sign to `former/`, and says so.
[[nodiscard]] CommandResult<Done> set_former_copies_aside(const Client& client);

// Shows a pulled checkpoint to home::SeenLedgers::see(), since `quorate status` of this client may
// have seen more than was ever pulled. A finding where the ledger has shrunk.
std::optional<audit::Finding> compare_with_seen(const Client& client, const audit::Node& node,
                                                const std::string& note,
                                                const home::SeenNotes& before_asking);

struct LedgerCopy {
  audit::Replica replica;
  ed25519::Point identity;
  bool is_former;  // the roster has no node of this name and identity
};
struct LedgerCopies {
  std::vector<LedgerCopy> opened = {};    // their nodes have signed their checkpoints
  std::vector<std::string> damaged = {};  // a line for each of the others
};
// Whatever --nodes says. Those of former nodes come first.
LedgerCopies all_ledger_copies(const Client& client);
// Reads all records, and takes the copies for damaged in which they are not those that the node signed.
void check_all_records(LedgerCopies& copies);

// open_replicas(), and without --nodes also the copies of nodes that are not in the roster any more.
[[nodiscard]] CommandResult<std::vector<audit::Replica>> open_with_former(const Client& client);
// Whose ledger one of those is.
audit::Node owner_of(const audit::Replica& replica, const home::Roster& roster);

}  // namespace quorate::operations
