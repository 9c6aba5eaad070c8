// Collects one Ed25519 signature from t of a root's n members, some of which may be slow,
// unreachable or malicious.
//
// FROST signs in a session: a fixed set of t members, each with a single-use nonce commitment. A
// session fails if any one member withholds or corrupts its partial signature. `Coordinator`
// therefore implements ROAST, which opens further sessions among the responsive members until one
// succeeds. The caller reports events and performs the returned actions:
//
//   QUORATE_TRY(Coordinator coordinator, Coordinator::make(std::move(task), latencies));
//   for (const Action& action : coordinator.handle(now_ms, Start{})) driver.perform(action);
//   ...  // until an action is `Finished` or `Failed`
//
// The coordinator does no I/O, reads no clock and draws no randomness, so the same events give the
// same actions. Nodes do not trust it, and it trusts no node: the worst result of any response is
// `Failed`.
//
// Progress. The request succeeds as long as t nodes are honest and sign before the deadline. A node
// has at most one outstanding call, so a silent node blocks only one session. After the hedge delay
// (see `HedgeBounds`), another session opens in parallel. At most n - t + 1 sessions are opened,
// plus one each time a node has forgotten its nonce pair or is too busy to use it. A node that does
// so more than four times (`stale_answers_limit`) is excluded, even if it is honest.
//
// Choice of signers. `SignerPool::ranked()` prefers fast nodes with no history of faults. A session
// that would need a member of `Task::blamed` is delayed so that others can become ready, but only
// until `HedgeBounds::min_ms` after the start of the request.
//
// Busy nodes. A busy node is retried after the wait that it requests, which doubles each time up to
// a minute. Up to 50% of jitter, derived from the request id and the node, keeps rejected clients
// from returning together. Meanwhile the request proceeds with the other nodes.
//
// Lazy verification. The final signature is always verified, but other checks wait until they
// matter. A node's identity signature on its partial serves only as evidence, so it is verified
// only once the partial has proved wrong. A brief response includes the group commitment R. If all
// members of a session are asked for brief responses, the coordinator tries the R that they report,
// and decodes their commitments only if something goes wrong. See "Brief answers" in
// docs/protocol/signing.md.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/signing/commitment_cache.h"
#include "client/signing/signer_pool.h"
#include "crypto/frost/aggregator.h"

namespace quorate::signing {

class Coordinator : public SignerPool {
 public:
  // Creates a coordinator for a task whose root must be Ed25519. Fails with `identity_reached` for
  // a degenerate record that no ceremony can have produced. `latencies` must outlive the
  // coordinator, which adds its measurements to it.
  static Result<Coordinator> make(Task task, Latencies& latencies);

  // Processes one event and returns the actions to perform. The first event must be `Start`, and
  // `now_ms` must never decrease. After `Finished` or `Failed`, no more actions are returned.
  [[nodiscard]] std::vector<Action> handle(std::uint64_t now_ms, const Event& event);

  // Returns the commitments that no session used, except those of excluded nodes. Pass them to
  // `CommitmentCache::give_back()` after the request has ended.
  std::vector<UnusedCommitment> leftovers() const;

 private:
  // A response that passed `check()`. Its partial signature may still be wrong.
  struct Answer {
    encoding::Signed message;
    frost::Partial partial;
    ledger::SignedVerdict verdict;
    std::optional<ceremony::Brief> brief;
  };
  // One FROST signing session with a fixed set of t members.
  struct Session {
    std::vector<frost::EncodedCommitment> commitments;
    std::optional<frost::Package> package;  // set once the commitments are decoded
    encoding::Hash id;
    std::map<Identifier, Answer> answers;
    std::uint64_t opened_at;
    std::uint64_t hedge_ms;
    // The time from which another session may open in parallel.
    std::uint64_t stalls_at;
    bool is_open = true;
    bool is_spoiled = false;  // whether a commitment turned out not to be a valid point
  };

  Coordinator(Task task, Latencies& latencies, std::shared_ptr<const KnownEpoch> epoch);

  void on(const Start& event);
  void on(const CommitmentsArrived& event);
  void on(const PartialArrived& event);
  void on(const Refused& event);
  void on(const MalformedAnswer& event);
  void on(const Lost& event);
  void on(const Reconnected& event);
  void on(const Tick& event);
  void on(const Deadline& event);

  // These methods manage the state of individual nodes.
  void send_commit_call(Identifier node_id, Node& node);
  void retry_busy_signers();
  Status keep(Identifier node_id, Node& node, const Fresh& fresh);
  void come_again_later(Identifier node_id, Node& node, const Refused& event);
  void free_with(Identifier node_id, Node& node, const Fresh& fresh);
  void free(Identifier node_id, Node& node);
  void leave_session(const Node& node);
  void exclude(Identifier node_id, SignerStatus signer_status, std::string reason,
               std::uint32_t code = 0);
  void plan_wake();

  // These methods manage sessions.
  void advance();
  bool is_unstalled(const Session& session) const;
  bool is_unstalled_session_open() const;
  std::size_t ready_and_unblamed() const;
  bool waits_for_the_unblamed() const;
  std::optional<Identifier> any_answered() const;
  bool was_used(const frost::EncodedCommitment& commitment) const;
  bool may_be_brief(Identifier node_id) const;
  std::optional<frost::Package> package_of(
      const std::vector<frost::EncodedCommitment>& commitments);
  bool decode(Session& session);
  void open_session();
  void request_partial(Identifier node_id, const Session& session);
  Result<Approval> check(Identifier node_id, const Node& node, const PartialArrived& event,
                         const frost::Partial& partial) const;
  void accept(Identifier node_id, Node& node, Answer answer);
  void verify_one(Identifier node_id);
  void leave_out_signer_of_spoiled(Identifier node_id);
  static const ByteArray<32>* r_named_by_all(const Session& session);
  void doubt_who_named_another_r(const Session& session);
  void finish_with(const ed25519::Signature& signature, Session& session);
  void conclude(SessionIndex index, Identifier last);
  bool is_evidence(Identifier node_id, const Answer& answer) const;
  void convict(Identifier node_id, const Session& session);

  std::shared_ptr<const KnownEpoch> epoch_;
  std::vector<Session> sessions_;
  std::uint64_t started_at_ = 0;
};

}  // namespace quorate::signing
