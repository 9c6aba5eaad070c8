// The interface between a signing coordinator and the driver that does its I/O.
//
// A coordinator collects one threshold signature, but has no sockets or clock, so that it can be
// simulated and replayed. The driver creates it with a `Task`, feeds it `Event`s and performs the
// `Action`s that it returns. `Coordinator` (Ed25519) and `RsaCoordinator` share these types.
// Throughout this module, t is the root's threshold and n is its number of members.

#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "client/signing/commitment_cache.h"
#include "client/signing/report.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/signing_session.h"
#include "proto/ledger/receipt.h"
#include "proto/statement/statement.h"

namespace quorate::signing {

using frost::Identifier;

// Bounds on the hedge delay: how long a coordinator waits for a session that makes no progress
// before it also tries other nodes. The delay is twice the highest median latency among the
// session's members, clamped to these bounds. Setting both to 0 gives plain ROAST. Without the
// upper bound, one silent node could hang the request.
struct HedgeBounds {
  std::uint64_t min_ms = 50;
  std::uint64_t max_ms = 2000;
};

// How often one node may abort an Ed25519 session of one request by responding to `sign` with
// `nonce_unknown`, `busy` or `handover_pending`. The next such response excludes the node.
inline constexpr unsigned stale_answers_limit = 4;

// Describes one signature to be collected. `to_be_signed` is the result of
// `statement::to_be_signed()` for the request's statement. The request itself stays with the
// driver, which puts its bytes into every `sign` call.
struct Task {
  // The root's key and members in one epoch. The coordinator trusts this record.
  ceremony::EpochRecord record;
  // The quorum's name in the roster, which is part of the origin that receipts must name.
  std::string quorum;
  // The roster names of the members to contact. A member without an entry is never contacted.
  std::map<Identifier, std::string> names;
  statement::RequestId request_id;
  Bytes to_be_signed;
  HedgeBounds hedge = {};
  // Members that were caught sending a wrong partial signature in an earlier request. They are
  // chosen last until an operator forgives them.
  std::set<Identifier> blamed = {};
  // The first of minisign's two signatures, if this task is for the second. Only the driver uses
  // it.
  Bytes first = {};
  // For RSA roots, whether to call all members instead of t, to show that every share can sign.
  bool calls_all_signers = false;
  // Whether approving verdicts are passed on to others. Use `kept` only if none will be, whether in
  // a file or in JSON output. The coordinator then verifies an approval's receipt but not its
  // signature, and strips the unverified signature from the result.
  ledger::Use verdicts = ledger::Use::handed_on;
  // Whether to request brief responses (see coordinator.h). The driver sets this, because it knows
  // what else is in flight. It has no effect unless `verdicts` is `kept`.
  bool wants_brief = false;
  // Whether to spread requests over nodes of similar speed, so that the fastest nodes do not
  // receive them all. The driver sets this too.
  bool spreads_load = false;
};

// Starts the request. This must be the first event.
struct Start {
  std::map<Identifier, CachedCommitment> cached = {};  // from `CommitmentCache::take()`, or empty
};
// A node responded to `RequestCommitments`.
struct CommitmentsArrived {
  Identifier node;
  Fresh fresh;
};
// A node responded to `RequestPartial` with a partial signature. Nothing in it has been verified
// yet.
struct PartialArrived {
  Identifier node;
  encoding::Signed partial;
  Bytes verdict;                               // an encoded `ledger::SignedVerdict`
  Fresh fresh;                                 // replacement commitments, if any
  std::optional<encoding::Signed> proof = {};  // RSA only: the partial's correctness proof
  std::optional<ceremony::Brief> brief = {};
};
// A node refused either kind of call.
struct Refused {
  Identifier node;
  std::uint32_t code;
  std::string reason;
  std::uint32_t wait_s = 0;
  Fresh fresh = {};
  Bytes verdict = {};      // an encoded `ledger::SignedVerdict`, if the node wrote one
  ledger::Salt salt = {};  // the salt with which the verdict hashes `reason`
};
// A node sent a response that the driver could not decode.
struct MalformedAnswer {
  Identifier node;
  std::string why;
};
// The connection to a node broke or could not be made. The event repeats for each failed attempt.
struct Lost {
  Identifier node;
  std::string why;
};
// A node is reachable again after `Lost`. The first connection to a node needs no event.
struct Reconnected {
  Identifier node;
};
struct Tick {};      // The time requested by `WakeAt` has come.
struct Deadline {};  // The caller's deadline has passed.

// An input to a coordinator. The driver must take each `node` from the pinned connection on which
// the message arrived, never from the message, so that one node cannot speak for another. A
// response belongs to the latest call on that connection.
using Event = std::variant<Start, CommitmentsArrived, PartialArrived, Refused, MalformedAnswer,
                           Lost, Reconnected, Tick, Deadline>;

// Requests nonce commitments for the root and epoch of the task's record. One is enough.
struct RequestCommitments {
  Identifier node;
};
// Requests a partial signature.
struct RequestPartial {
  Identifier node;
  std::vector<frost::EncodedCommitment> commitments;  // exactly t, by ascending signer; RSA: none
  bool wants_proof = false;                           // RSA only
  bool is_brief = false;  // ignored by the driver unless the node advertises the feature
};
// Requests a `Tick` at the given time, replacing any earlier `WakeAt`.
struct WakeAt {
  std::uint64_t time_ms;
};
// The request succeeded. No action follows.
struct Finished {
  Bytes signature;  // in the standard form of the root's algorithm, and already verified
  std::map<Identifier, ledger::SignedVerdict> verdicts;  // the t signers' validated approvals
  std::vector<NodeReport> nodes;  // each member's status, with any evidence against it
  bool is_brief = false;          // whether all t responses were brief
};
// The request ended without a signature. No action follows.
struct Failed {
  Report report;
};
// An output of a coordinator. The driver drops a call to a node that is not connected, and the
// coordinator repeats the call after `Reconnected`.
using Action = std::variant<RequestCommitments, RequestPartial, WakeAt, Finished, Failed>;

// The rest of this file defines how long a client backs off from a busy node, for any kind of call
// (docs/protocol/signing.md).

inline constexpr std::uint64_t min_wait_ms = 1000;

// Converts the wait that a node requested to milliseconds, with a minimum of `min_wait_ms`.
constexpr std::uint64_t named_wait_ms(std::uint32_t wait_s) {
  return std::max(wait_s * std::uint64_t{1000}, min_wait_ms);
}

inline constexpr std::uint64_t max_wait_ms = 60'000;  // a node may request a longer wait

// Returns the requested wait, doubled for each earlier busy response of the same node. Doubling
// stops at `max_wait_ms`, but the result is never less than the node requested.
constexpr std::uint64_t growing_wait_ms(std::uint32_t wait_s, unsigned busy_answers) {
  const std::uint64_t named = named_wait_ms(wait_s);
  return std::max(named, std::min(named << std::min(busy_answers, 6U), max_wait_ms));
}

}  // namespace quorate::signing
