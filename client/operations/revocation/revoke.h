// Revokes people, keys, certificates and requests, and renews the revocation list and its CRLs.
// client/revocation/revoking.h decides the order of the steps, and when a revocation is complete.

#pragma once

#include "client/operations/revocation/renew_crls.h"
#include "client/operations/revocation/revocation_entries.h"
#include "client/revocation/revoking.h"
#include "client/revocation/subscribers.h"

namespace quorate::operations {

// Who has the lists signed, and under which profile.
struct ListSigning {
  std::string root = {};  // see fetch_lists()
  std::string profile = {};
  Credentials credentials = {};
  std::optional<Path> admin_key = {};  // approves each list: protected entries need that
  bool is_forbidden = false;  // a list that would be needed is a failure, `list_incomplete`
};

struct RevokeParams {
  ToRevoke what;  // without targets, the list is renewed if it is due
  std::uint64_t valid_s = statement::max_list_lifetime_s;  // until the next list is due
  ListSigning signing = {};
  std::string crl_profile = {};
  std::optional<Path> to = {};  // a trust folder to write besides the home's
  bool wants_batches = false;
  bool allows_gaps =
      false;  // ledgers that were not read, and certificates in doubt, are only warnings
  // For a renewal: the URLs of ACME front ends, without a path. What their subscribers ask to
  // revoke is entered once the newest list is `gap_s` old.
  std::vector<std::string> front_ends = {};
  std::uint64_t gap_s = revocation::default_gap_s;
};

// The subscribers' requests that a renewal did not enter.
struct LeftRequests {
  std::size_t postponed = 0;
  std::size_t over_capacity = 0;
  std::size_t invalid = 0;
  std::vector<std::string> failed_front_ends = {};
};

struct Revocation {
  ceremony::EpochRecord root;
  Path file;                                // where the home keeps the list
  statement::RevocationContents list = {};  // the newest
  std::size_t entries = 0;                  // on it, with the certificates of its batches
  std::optional<Signature> signature = {};  // of the last list; none if no list was due
  revocation::Outcome outcome = {};
  std::vector<WrittenCrl> crls = {};
  // A list is in force, and yet the revocation can't be relied on: the caller must report this.
  std::optional<CommandError> failure = {};
  bool is_complete = false;                      // nothing failed, and nothing was waived
  std::optional<LeftRequests> subscribers = {};  // where front ends were named
  bool is_shared = false;  // the nodes share their people, so nobody dismisses by hand
};

// An entry can't be taken back. It fails outright only if nothing has changed; after that it does
// all that it can, and says in `failure` what it could not.
CommandResult<Revocation> revoke(Client& client, const RevokeParams& params);

// Goes on with a list that was signed from a saved request, as revoke() would have. If another home
// asked for it, the options are unknown: servers keep their certificates, and it is not complete.
CommandResult<Revocation> finish_revocation(Client& client, const ceremony::EpochRecord& root,
                                            const statement::Statement& statement,
                                            const Signature& signature,
                                            const Credentials& credentials);

// What client/revocation needs of a command: the survey, and the root's signature.

struct RevocationRun {
  revocation::Outcome outcome;
  std::optional<Signature> signature = {};   // of the last list
  std::optional<CommandError> failure = {};  // outcome.failure, with each node's answer and advice
  std::optional<statement::Hash> pending = {};  // the list that waits for approvals
};

// Fills in the goal's root and its list's name. `look_up` may be empty.
RevocationRun execute_revocation_goal(Client& client, ListRoot& root, revocation::Goal goal,
                                      const ListSigning& signing, const LookUp& look_up);

// Why the outcome does not keep promise 10, and what to type; none if it does.
std::optional<CommandError> explain_shortfall(const revocation::Outcome& outcome,
                                              const std::string& list_root);

// Fails for another kind of request.
Result<statement::RevocationContents> requested_list(const statement::Statement& request);

}  // namespace quorate::operations
