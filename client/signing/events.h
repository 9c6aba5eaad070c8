// What goes into whoever gathers a signature, and what comes out: the same for both algorithms.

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

namespace quorate::coordinator {

using frost::Identifier;

// The time without news after which another session may open: twice the slowest median latency of
// the session's members, within these bounds. Both 0 is plain ROAST. Without the upper bound one
// silent node would hang the request.
struct HedgeBounds {
  std::uint64_t least_ms = 50;
  std::uint64_t most_ms = 2000;
};

// `nonce_unknown` and, to `sign`, `busy`: per node and request.
inline constexpr unsigned stale_answers_limit = 4;

// One signature. `to_be_signed` is what statement::to_be_signed() made of the request's statement;
// the request itself stays with the driver, which puts its bytes into every `sign`.
struct Task {
  ceremony::EpochRecord record;
  std::string quorum;                       // the roster's, for the origin of receipts
  std::map<Identifier, std::string> names;  // whom to ask; members that are missing are left out
  statement::RequestId request_id;
  Bytes to_be_signed;
  HedgeBounds hedge = {};
  std::set<Identifier> blamed = {};  // who lied before: asked last, until an operator forgives
  Bytes first = {};  // for the driver: minisign's first signature, where this is the second
  bool asks_everybody = false;  // RSA: not only t, so that every share is seen to sign
  // `kept` only where no approval goes to anybody else, in no file and no JSON. Its receipt is then
  // checked and its signature is not, and the end has no signature of an approval.
  record::Use verdicts = record::Use::handed_on;
  // Set by the driver, which knows what else is in flight. Counts only with verdicts that are kept.
  bool wants_brief = false;
  // Set by the driver too. Nodes of similar speed take turns, so that the quickest don't get all requests.
  bool spreads_load = false;
};

// Events. The driver takes every Identifier from the pinned channel that a message came in on,
// never from the message, and answers belong to the last ask on that channel. What does not decode
// comes as MalformedAnswer.
struct Start {
  std::map<Identifier, Pair> cached = {};  // CommitmentCache::take(), else empty
};
struct CommitmentsArrived {
  Identifier node;
  Fresh fresh;
};
struct PartialArrived {
  Identifier node;
  layout::Signed partial;
  Bytes verdict;                             // record::encode(SignedVerdict)
  Fresh fresh;                               // without pairs where the node sent none
  std::optional<layout::Signed> proof = {};  // RSA
  std::optional<signing::Brief> brief = {};
};
struct Refused {  // to either ask
  Identifier node;
  std::uint32_t code;
  std::string reason;
  std::uint32_t wait_s = 0;
  Fresh fresh = {};
  Bytes verdict = {};      // record::encode(SignedVerdict), where one was written
  record::Salt salt = {};  // of its reason
};
struct MalformedAnswer {
  Identifier node;
  std::string why;
};
struct Lost {  // the connection broke, or there is none; comes again for each attempt that fails
  Identifier node;
  std::string why;
};
struct Reconnected {  // after Lost. A first connection needs no event
  Identifier node;
};
struct Tick {};      // the time of WakeAt has come
struct Deadline {};  // the caller's time is over

using Event = std::variant<Start, CommitmentsArrived, PartialArrived, Refused, MalformedAnswer,
                           Lost, Reconnected, Tick, Deadline>;

// Actions. An ask to a node that is not connected is dropped by the driver: Reconnected makes the
// core ask again.
struct AskCommitments {  // of the record's root and epoch; one pair is enough
  Identifier node;
};
struct AskToSign {
  Identifier node;
  std::vector<frost::EncodedCommitment> commitments;  // exactly t, ascending; RSA: none
  bool wants_proof = false;                           // RSA
  bool is_brief = false;  // the driver drops this for a node that has not named the feature
};
struct WakeAt {  // in place of any earlier WakeAt
  std::uint64_t time_ms;
};
struct Finished {
  Bytes signature;  // as any verifier of the root's algorithm takes it, and verified so
  std::map<Identifier, record::SignedVerdict> verdicts;  // of the t members that made it, checked
  std::vector<NodeReport> nodes;  // what each did; a liar stands here with its evidence
  bool is_brief = false;          // all t answers were
};
struct Failed {
  Report report;
};
using Action = std::variant<AskCommitments, AskToSign, WakeAt, Finished, Failed>;

// How long a client leaves a busy node alone, whatever it asks of it (docs/protocol/signing.md).

inline constexpr std::uint64_t shortest_wait_ms = 1000;

// As long as the node named, in seconds.
constexpr std::uint64_t named_wait_ms(std::uint32_t wait_s) {
  return std::max(wait_s * std::uint64_t{1000}, shortest_wait_ms);
}

inline constexpr std::uint64_t longest_wait_ms = 60'000;  // unless the node names a longer one

// Twice as long after each busy answer of the same node.
constexpr std::uint64_t growing_wait_ms(std::uint32_t wait_s, unsigned busy_answers) {
  const std::uint64_t named = named_wait_ms(wait_s);
  return std::max(named, std::min(named << std::min(busy_answers, 6U), longest_wait_ms));
}

}  // namespace quorate::coordinator
