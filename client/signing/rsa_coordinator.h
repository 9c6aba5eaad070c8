// Gathers one signature of an RSA root, with the events and actions of coordinator.h and without
// commitments (docs/protocol/rsa.md).
//
// The t best members are asked, and one more for each that refuses, is lost or is slower than the
// hedge. Any t right partials give the signature. Where a set does not, everybody is asked, other sets
// are tried, and whoever sent a partial is asked to prove it. A signature in hand waits for those
// proofs, but no longer than proof_timeout_ms. Who gives none is asked last, and not blamed.

#pragma once

#include "client/signing/signer_pool.h"

namespace quorate::coordinator {

inline constexpr std::uint64_t proof_timeout_ms = 2000;

class RsaCoordinator : public SignerPool {
 public:
  // The record is an RSA root's. `latencies` must outlive it.
  RsaCoordinator(Task task, Latencies& latencies) : SignerPool(std::move(task), latencies) {}

  // As Coordinator::handle().
  [[nodiscard]] std::vector<Action> handle(std::uint64_t now_ms, const Event& event);

 private:
  enum class Proof { verified, open, withheld };  // in the order in which partials are tried
  struct Answer {
    layout::Signed message;
    Bytes partial;
    record::SignedVerdict verdict;
    Proof proof = Proof::open;
  };
  using Signers = std::set<Identifier>;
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
  void on(const Tick& /*event*/) {}  // advance() looks at the time
  void on(const Deadline& event);

  Status take(Node& node, const PartialArrived& event);
  Status take_proof(const PartialArrived& event);
  Status convict(Identifier node_id, const std::optional<layout::Signed>& proof);
  std::vector<Identifier> answered() const;  // and not excluded
  std::map<std::uint16_t, Bytes> partials_of(const Signers& signers) const;
  bool fits(Identifier node_id) const;  // the partials that gave the signature
  void combine();

  void advance();
  void ask(Identifier node_id);
  void ask_whom_it_takes();
  bool is_in_time(Identifier node_id) const;
  bool is_awaited(Identifier node_id) const;
  void name_the_unproven();
  void conclude();

  std::map<Identifier, Answer> answers_;
  std::map<Identifier, std::uint64_t> late_at_;  // of those who were asked
  std::set<Signers> tried_;
  std::optional<Combined> combined_;
  bool is_in_doubt_ = false;  // some partial is wrong
};

}  // namespace quorate::coordinator
