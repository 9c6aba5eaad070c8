// Gathers one signature from a threshold of nodes: ROAST over FROST, without a socket in sight.
// Tell it what happened and when, then do what it says:
//
//   QUORATE_TRY(Coordinator coordinator, Coordinator::make(std::move(task), latencies));
//   for (const Action& action : coordinator.handle(now_ms, Start{})) driver.perform(action);
//   ...                                                     until an action is Finished or Failed
//
// It reads no clock and draws no randomness: the same events give the same actions. It is trusted
// for nothing, and trusts nobody: whatever nodes send, the worst that comes of it is Failed.
//
// While t nodes are honest and answer, it finishes. A node is in at most one open question at a
// time, so one that is silent holds up one session only, and after a while (the hedge) another
// session opens with others beside it. At most n - t + 1 sessions are opened, and one more for each
// nonce pair that a node had forgotten or was too busy to use (at most four per node).
//
// Whom it asks first: whoever lied before comes last, then whoever was silent last time or forgot
// its nonces in this request; the others by their latency. A session that needs somebody who is
// blamed waits HedgeBounds::least_ms for others, and no longer.
//
// A node that is busy is asked again after the time that it names, twice as long each time, up to a
// minute, and up to half as long again by a hash of request and node: those that it turned away
// together do not come back together. While it is let alone the others go on.
//
// It checks what is needed when it is needed. A partial's identity signature matters only as evidence,
// and is verified when the partial has turned out wrong. Where all members of a session are asked for
// brief answers, their commitments stay undecoded and R is taken as they name it, unless that gives no
// signature: docs/protocol/signing.md, "Brief answers".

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

namespace quorate::coordinator {

class Coordinator : public SignerPool {
 public:
  // Fails with `identity_reached` where the record never came out of a ceremony. Not for RSA roots. `latencies` must
  // outlive the coordinator, which adds what it measures.
  static Result<Coordinator> make(Task task, Latencies& latencies);

  // The first event is Start. After Finished or Failed there are no more actions. `now_ms` never
  // goes back.
  [[nodiscard]] std::vector<Action> handle(std::uint64_t now_ms, const Event& event);

  // After the end, for CommitmentCache::give_back(): pairs that were in no session.
  std::vector<Leftover> leftovers() const;

 private:
  struct Answer {
    layout::Signed message;
    frost::Partial partial;
    record::SignedVerdict verdict;
    std::optional<signing::Brief> brief;
  };
  struct Session {
    std::vector<frost::EncodedCommitment> commitments;
    std::optional<frost::Package> package;  // once they are decoded
    layout::Hash id;
    std::map<Identifier, Answer> answers;
    std::uint64_t opened_at;
    std::uint64_t hedge_ms;
    std::uint64_t stalls_at;
    bool is_open = true;
    bool is_spoiled = false;  // one of the commitments is no point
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

  // coordinator.cpp: nodes one by one
  void ask_commitments(Identifier node_id, Node& node);
  void ask_those_who_were_busy();
  Status keep(Identifier node_id, Node& node, const Fresh& fresh);
  void come_again_later(Identifier node_id, Node& node, const Refused& event);
  void free_with(Identifier node_id, Node& node, const Fresh& fresh);
  void free(Identifier node_id, Node& node);  // ready with its next pair, or asked for one
  void leave_session(const Node& node);
  void exclude(Identifier node_id, Conduct conduct, std::string reason, std::uint32_t code = 0);
  void plan_wake();

  // coordinator.cpp: sessions
  void advance();
  bool is_unstalled(const Session& session) const;
  bool is_unstalled_session_open() const;
  std::size_t ready_and_unblamed() const;
  bool waits_for_the_unblamed() const;
  std::optional<Identifier> any_answered() const;
  bool was_used(const frost::EncodedCommitment& commitment) const;
  bool may_be_brief(Identifier node_id) const;
  // Nothing where a commitment is no point: its owner is left out, which may be the end.
  std::optional<frost::Package> package_of(
      const std::vector<frost::EncodedCommitment>& commitments);
  bool decode(Session& session);  // whether it has its package now
  void open_session();
  void ask_to_sign(Identifier node_id, const Session& session);
  Result<Approval> check(Identifier node_id, const Node& node, const PartialArrived& event,
                         const frost::Partial& partial) const;
  void accept(Identifier node_id, Node& node, Answer answer);
  void verify_one(Identifier node_id);
  void leave_out_signer_of_spoiled(Identifier node_id);
  static const ByteArray<32>* r_named_by_all(const Session& session);
  void doubt_who_named_another_r(const Session& session);
  void finish_with(const ed25519::Signature& signature, Session& session);
  void conclude(SessionIndex index, Identifier last);  // `last` answered last
  bool is_evidence(Identifier node_id, const Answer& answer) const;
  void convict(Identifier node_id, const Session& session);

  std::shared_ptr<const KnownEpoch> epoch_;
  std::vector<Session> sessions_;
  std::uint64_t started_at_ = 0;
};

}  // namespace quorate::coordinator
