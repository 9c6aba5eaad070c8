// Tracks the members of a root during one signing request.
//
// `Coordinator` and `RsaCoordinator` both have to choose nodes, decide how long to wait, validate
// verdicts and report what each node did. Their base class `SignerPool` does this. `Latencies`
// carries observations from one request to the next. The end of the file has the pacing for clients
// that wait for approvals.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/signing/events.h"
#include "crypto/ed25519/point.h"

namespace quorate::signing {

inline constexpr std::size_t remembered_answers = 16;  // latency samples per node

// The recent response times and faults of nodes, by identity key. They determine which nodes are
// called first, the hedge delay, and who may respond briefly. A long-lived client shares one
// instance among all its requests.
class Latencies {
 public:
  // Records the latency of a response, and clears the node's mark as silent.
  void record(const ed25519::Point& node, std::uint64_t latency_ms);

  // Records that the node still owed a response after `waited_ms`, when the request ended. The node
  // ranks behind others until it responds again, because the median alone would react too slowly.
  void record_silence(const ed25519::Point& node, std::uint64_t waited_ms);
  bool is_silent(const ed25519::Point& node) const { return silent_.contains(node); }

  // Marks a node that reported a wrong group commitment R or sent an invalid commitment. Neither
  // can be proved to a third party. From now on the node is not asked for brief responses, and its
  // commitments are decoded before they are forwarded to other nodes.
  void doubt(const ed25519::Point& node) { doubted_.insert(node); }
  bool is_doubted(const ed25519::Point& node) const { return doubted_.contains(node); }

  // Returns the median of the node's recent samples, or nothing if there are none.
  std::optional<std::uint64_t> median_ms(const ed25519::Point& node) const;
  // Returns the node's recent samples, oldest first, for a recording.
  std::vector<std::uint64_t> recent(const ed25519::Point& node) const;

 private:
  void remember(const ed25519::Point& node, std::uint64_t latency_ms);

  std::map<ed25519::Point, std::deque<std::uint64_t>> recent_;
  std::set<ed25519::Point> silent_;
  std::set<ed25519::Point> doubted_;
};

// The state and logic that both coordinators share. An instance serves a single request.
class SignerPool {
 public:
  const Task& task() const { return task_; }
  bool is_finished() const { return finished_; }
  std::size_t sessions() const { return opened_; }

 protected:
  using SessionIndex = std::size_t;
  enum class State {
    idle,      // not called yet, or backing off until `call_at`
    asking,    // owes commitments; Ed25519 only
    ready,     // has no outstanding call and, for Ed25519, has an unused commitment
    pending,   // owes a response to a `sign` call
    answered,  // sent a partial; for Ed25519, may join no other session until that is verified
    excluded,
  };
  struct Node {
    std::string name;
    ed25519::Point identity;
    State state = State::idle;
    std::vector<CachedCommitment> pairs =
        {};  // unused commitments of the latest boot, in order of use
    SessionIndex session = 0;
    std::uint64_t called_at = 0;
    std::optional<std::uint64_t> call_at = {};  // when to retry after a busy response
    unsigned busy_answers = 0;
    // The number of sessions that the node aborted; see `stale_answers_limit`.
    unsigned stale_answers = 0;
    std::optional<std::string> lost = {};          // the connection error, while disconnected
    SignerStatus status = SignerStatus::answered;  // the status to report if excluded
    std::uint32_t code = 0;
    std::string reason = {};
    std::optional<ReportedVerdict> verdict = {};
    std::uint32_t wait_s = 0;    // the wait requested in the final refusal
    bool is_brief_call = false;  // whether a brief response was requested in `session`
  };
  // A validated approving verdict, in the forms needed for `Finished` and for `NodeReport`.
  struct Approval {
    ledger::SignedVerdict verdict;
    ReportedVerdict reported;
  };

  SignerPool(Task task, Latencies& latencies);

  std::uint16_t threshold() const { return task_.record.members.threshold; }
  // Returns nullptr if the node is not in `Task::names` or has been excluded.
  Node* find(Identifier node_id);
  bool is_blamed(Identifier node_id) const { return task_.blamed.contains(node_id); }
  std::vector<Identifier> ready() const;
  std::vector<Identifier> ranked() const;  // the ready, connected nodes, best first
  // Returns the hedge delay in milliseconds for calls to these members. See `HedgeBounds`.
  std::uint64_t hedge_for(const std::vector<Identifier>& members) const;

  // Returns the identity, ledger origin, request and root that this node's verdict must match.
  ledger::ReceiptContext receipt_context_for(const Node& node) const;
  // Validates the verdict that came with a partial. It must be this node's approval of this
  // request, root and document, with a valid receipt that places it in the node's ledger.
  Result<Approval> check_approval(const Node& node, ByteView bytes) const;
  // Stores a refusal's verdict for the report, together with any problem found in it.
  void keep_verdict(Node& node, const Refused& event) const;
  // Makes a busy node idle and schedules its retry.
  void let_rest(Node& node, const Refused& busy) const;
  void leave_out(Identifier node_id, SignerStatus signer_status, std::string reason,
                 std::uint32_t code = 0);

  // Ends the request with `Failed` if exclusions have left fewer than t nodes.
  void fail_if_hopeless();
  // Ends the request with `result`, unless it has ended already. Nodes that still owe a response
  // are recorded as silent.
  void finish(Action result);
  // These two build the result for `finish()`. They move the verdicts and evidence out of the pool,
  // so only the first report is complete. `unanswered_status` is reported for connected nodes that
  // still owe a response.
  std::vector<NodeReport> node_reports(SignerStatus unanswered_status);
  Report report(Outcome outcome, SignerStatus unanswered_status);
  Outcome outcome() const;
  // Requests a `Tick` at the earliest of `times_ms` and the retry times of busy nodes.
  void wake_at_soonest(std::vector<std::uint64_t> times_ms);

  Task task_;
  Latencies* latencies_;
  // The hash of `Task::to_be_signed`.
  encoding::Hash document_;
  std::map<Identifier, Node> nodes_;  // the members that may be called
  std::map<Identifier, WrongPartial> evidence_;
  std::size_t opened_ = 0;  // the number of sessions opened
  std::uint64_t now_ = 0;
  std::vector<Action> actions_;  // the output for the current event
  bool finished_ = false;

 private:
  std::uint64_t pause_ms(const Node& node, std::uint32_t wait_s) const;

  std::optional<std::uint64_t> wake_at_;
};

// Rate-limits an action that a single node can trigger in a client that waits for approvals.
// Without the limit, a malicious node could make the client flood the other nodes.
class Pauses {
 public:
  static constexpr std::uint64_t first_ms = 2'000;

  explicit Pauses(std::uint64_t longest_ms) : longest_ms_(longest_ms) {}

  // Returns whether the action may run now for `node`, and if so starts the next pause. The first
  // use is allowed at once. Pauses then double from `first_ms` up to `longest_ms`.
  bool claim_attempt(const std::string& node, std::uint64_t now_ms);

 private:
  struct RetryState {
    std::uint64_t at_ms = 0;
    std::uint64_t pause_ms = first_ms;
  };
  std::uint64_t longest_ms_;
  std::map<std::string, RetryState> retry_states_;
};

// Returns the interval at which to poll the nodes for a pending request: a sixtieth of the time
// waited so far, but between one and ten seconds.
std::uint64_t poll_pause_ms(std::uint64_t waited_ms);

}  // namespace quorate::signing
