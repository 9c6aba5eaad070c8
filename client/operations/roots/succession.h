// Replaces a root by another: makes the successor, and tells which roots a verifier must trust
// meanwhile. Operators name a root's successor in their nodes' policies.

#pragma once

#include "client/operations/roots/dealing.h"
#include "client/operations/roots/open_ceremonies.h"

namespace quorate::operations {

struct Succession {
  std::string by;
  ByteArray<32> id;             // of `by`
  std::uint64_t renewals_from;  // when a threshold of members have moved over; 0: not yet decided

  bool is_in_force(std::uint64_t time_s) const {
    return renewals_from != 0 && renewals_from <= time_s;
  }
};
struct NamedSuccessor {
  std::optional<Succession> agreed;  // a threshold of the root's members name it, and no other
  bool is_in_doubt = false;          // none is agreed, but the silent members could change that
  std::set<std::string> named{};     // by any member
};
// Unlike agreed_successor(), this includes a successor whose time has not come.
NamedSuccessor succession_of(const QuorumSnapshot& snapshot, const EpochRecord& record);

// The roots among `pinned` whose signatures count in the place of `record`, oldest first: its
// predecessors, itself and its successors, as far as they are not retired. Fails with exit code 3
// if the answer depends on members that are silent, since a file that lacks a root locks people
// out. A predecessor counts only if a threshold of its successor's members name it too.
CommandResult<std::vector<EpochRecord>> trusted_with(const home::Roster& roster,
                                                     const QuorumSnapshot& snapshot,
                                                     const std::vector<EpochRecord>& pinned,
                                                     const EpochRecord& record);
// The same, after asking the nodes.
CommandResult<std::vector<EpochRecord>> roots_to_trust(Client& client, const std::string& name);

// Fills in what `params` leaves open from `old`: purpose, threshold, members and terms. An X.509
// root gets a subject that none of `pinned` has, and a CRL address of its own.
CommandResult<RootParams> params_like(RootParams params, const EpochRecord& old,
                                      const std::vector<EpochRecord>& pinned,
                                      const home::Roster& roster);

// Creates a root like `old`, or deals it if that is an RSA root: then call protect_secrets() first.
// If such a root of that name exists, it only gets its certificate if it lacks that.
CommandResult<EpochRecord> create_root_like(Client& client, const RootParams& params,
                                            const std::string& old, WaitPolicy wait_policy);

}  // namespace quorate::operations
