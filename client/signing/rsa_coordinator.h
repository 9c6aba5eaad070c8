// Collects one signature of an RSA root from t of its members, some of which may be slow,
// unreachable or malicious (docs/protocol/rsa.md).
//
// Threshold RSA needs no commitments or sessions: any t correct partial signatures combine into the
// signature. The coordinator calls the t best members, plus one more for each that refuses,
// disconnects or exceeds the hedge delay. It is driven like `Coordinator`, with the types of
// events.h.
//
// A single partial can be verified only with a proof from its sender, and proofs are requested only
// when partials are inconsistent. If a set fails to combine, the coordinator calls all members,
// tries other sets, and requests a proof for each partial. Once it has a signature, it waits at
// most `proof_timeout_ms` for the proofs, to identify the faulty node. A node that leaves a suspect
// partial unproven ranks lower in later requests, but is not blamed.

#pragma once

#include "client/signing/signer_pool.h"

namespace quorate::signing {

// How long a completed signature is delayed for outstanding proofs or, with
// `Task::calls_all_signers`, for the remaining partials.
inline constexpr std::uint64_t proof_timeout_ms = 2000;

class RsaCoordinator : public SignerPool {
 public:
  // The task's root must be an RSA root. `latencies` must outlive the coordinator.
  RsaCoordinator(Task task, Latencies& latencies) : SignerPool(std::move(task), latencies) {}

  // Processes one event, under the same contract as `Coordinator::handle()`.
  [[nodiscard]] std::vector<Action> handle(std::uint64_t now_ms, const Event& event);

 private:
  // The state of a partial's proof; `open` means not requested or not yet received. `combine()`
  // prefers partials in the order of these values.
  enum class Proof { verified, open, withheld };
  struct Answer {
    encoding::Signed message;
    Bytes partial;
    ledger::SignedVerdict verdict;
    Proof proof = Proof::open;
  };
  using Signers = std::set<Identifier>;
  // A verified signature and the members whose partials produced it.
  struct Combined {
    Bytes signature;
    Signers signers;
    std::uint64_t waits_until;
  };

  void on(const Start& event);
  void on(const CommitmentsArrived& event);
  void on(const PartialArrived& event);
  void on(const Refused& event);
  void on(const MalformedAnswer& event);
  void on(const Lost& event);
  void on(const Reconnected& event);
  void on(const Tick& /*event*/) {}  // `advance()` checks the time after every event.
  void on(const Deadline& event);

  Status take(Node& node, const PartialArrived& event);
  Status take_proof(const PartialArrived& event);
  Status convict(Identifier node_id, const std::optional<encoding::Signed>& proof);
  std::vector<Identifier> answered() const;  // the senders of partials, except excluded nodes
  std::map<std::uint16_t, Bytes> partials_of(const Signers& signers) const;
  bool fits(Identifier node_id) const;
  void combine();

  void advance();
  void call(Identifier node_id);
  void call_needed_signers();
  bool is_in_time(Identifier node_id) const;
  bool is_awaited(Identifier node_id) const;
  void name_the_unproven();
  void conclude();

  std::map<Identifier, Answer> answers_;
  std::map<Identifier, std::uint64_t> late_at_;  // when each called node's hedge delay ends
  std::set<Signers> tried_;
  std::optional<Combined> combined_;
  bool is_in_doubt_ = false;  // whether the partials are known to be inconsistent
};

}  // namespace quorate::signing
