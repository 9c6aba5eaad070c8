// Merges the nodes' views of a request that is waiting for approvals. Each node lists such requests
// independently, and any node may be out of date or malicious.
//
// The statement can be checked against the request id, which is its hash. Everything else in a
// `PendingRequest` is one node's claim, and is trusted only if a threshold of the root's members
// agree. That includes approvals: a validly signed approval by an unknown key would make every
// honest node refuse the request, so a single node must not be able to slip one in.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "proto/statement/request.h"
#include "proto/wire/pending_request.h"

namespace quorate::signing {

using PendingId = ByteArray<32>;

// Returns the first 16 hex digits of the id, as used in messages and in the name of the request's
// file in the home.
std::string short_id(const PendingId& id);
// Converts an id prefix that a user typed to lower case. Returns nothing unless it consists of 4 to
// 64 hex digits.
std::optional<std::string> parse_pending_id(std::string_view text);

// One node's view of a pending request. The functions below count entries as votes. Unless stated
// otherwise, the caller must pass only entries with the same id, from members of the request's
// root, and at most one per member.
struct PendingEntry {
  std::string node;
  wire::PendingRequest pending;
};

// The merged view of one pending request. All text from nodes is reduced to printable ASCII.
struct PendingSummary {
  PendingId id{};
  std::vector<std::string> nodes{};  // the nodes that list the request

  // These fields have the most common values, which may come from a single node. `is_confirmed`
  // says whether a threshold of nodes agree on `root`, `what` and `not_after` together.
  std::string root{};
  std::string what{};
  std::uint64_t not_after = 0;
  bool is_confirmed = false;
  std::string profile{};
  std::uint64_t since = 0;  // the median of the nodes' values

  // These fields contain only what a threshold of nodes agree on.
  wire::PendingState state = wire::PendingState::waiting;
  std::optional<std::string> requester{};
  std::vector<std::string> approved_by{};
  std::vector<std::string> may_approve{};
  std::vector<wire::Declined> declined{};  // with an empty reason if the nodes disagree on it
  bool is_hopeless = false;                // still waiting, but nobody is left to approve
};
// Merges the entries for one request.
PendingSummary summarize(std::span<const PendingEntry> entries, std::size_t threshold);
// Groups entries by request id, and returns a summary for each id in ascending order. If a node
// lists an id more than once, only its first entry counts.
std::vector<PendingSummary> summarize_each(std::span<const PendingEntry> entries,
                                           std::size_t threshold);

statement::Request without_approvals(statement::Request request);

// Decodes the request in `pending`. Returns nothing if it is absent or malformed, or if its
// statement does not hash to `pending.id`.
std::optional<statement::Request> request_in(const wire::PendingRequest& pending);

// Returns whether the request has evidence, and all of it is either a valid requester signature or
// an ID token. Approvals must have been removed. This does not authenticate the requester: ID
// tokens are not verified, and a signature by any key is accepted.
bool has_sound_requester(const statement::Request& request);

// Reconstructs the request without its approvals. If the nodes' copies differ in their evidence,
// those that pass `has_sound_requester()` are preferred, and then the most common one. Returns
// nothing if no node sent a usable copy.
std::optional<statement::Request> request_of(std::span<const PendingEntry> entries);

// Returns whether `evidence` is a correctly signed approval of this request and root that is valid
// at `now_s`. Only the nodes can tell whether the signer is allowed to approve.
bool is_sound_approval(const statement::Evidence& evidence, const statement::Request& request,
                       std::uint64_t now_s);

// The approvals that nodes have, that the client's request lacks, and that pass
// `is_sound_approval()`.
struct NewApprovals {
  struct Doubtful {
    std::string node;  // the first node that has the approval
    statement::Evidence approval;
  };
  std::vector<statement::Evidence> agreed{};  // approvals that a threshold of nodes have
  // Approvals that fewer nodes have. The other nodes should validate these before they are used.
  std::vector<Doubtful> doubtful{};
};
NewApprovals new_approvals(const statement::Request& request, std::span<const PendingEntry> entries,
                           std::size_t threshold, std::uint64_t now_s);

// Adds the new approvals in `evidence` that pass `is_sound_approval()`, up to the request's limit
// on evidence, after removing expired or invalid ones. Returns whether any was added. If none was,
// the request is unchanged.
bool add_approvals(statement::Request& request, std::span<const statement::Evidence> evidence,
                   std::uint64_t now_s);

}  // namespace quorate::signing
