// The members that one request is put to: whom to ask first, how long to wait, what each did, and the
// report at the end. The part that Coordinator and RsaCoordinator have in common.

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

namespace quorate::coordinator {

// How quickly nodes answered of late: whom to ask first, and how long to wait for them before
// somebody else is asked as well. Also whose word is no longer taken. A long-lived client keeps one for
// all its requests.

inline constexpr std::size_t remembered_answers = 16;  // per node

class Latencies {
 public:
  // It answered, after so long.
  void record(const ed25519::Point& node, std::uint64_t latency_ms);

  // It was asked, and had not answered when the request ended, after so long. Until it answers
  // something again others are asked before it: a median forgets too slowly.
  void record_silence(const ed25519::Point& node, std::uint64_t waited_ms);
  bool is_silent(const ed25519::Point& node) const { return silent_.contains(node); }

  // It named a wrong R, or gave a commitment that is no point. That proves nothing to others, but it
  // is asked for no more brief answers, and its commitments are decoded before others get them.
  void doubt(const ed25519::Point& node) { doubted_.insert(node); }
  bool is_doubted(const ed25519::Point& node) const { return doubted_.contains(node); }

  // Nothing for a node that was never waited for.
  std::optional<std::uint64_t> median_ms(const ed25519::Point& node) const;
  // What the median is of, the oldest first: for recordings.
  std::vector<std::uint64_t> recent(const ed25519::Point& node) const;

 private:
  void remember(const ed25519::Point& node, std::uint64_t latency_ms);

  std::map<ed25519::Point, std::deque<std::uint64_t>> recent_;
  std::set<ed25519::Point> silent_;
  std::set<ed25519::Point> doubted_;
};

class SignerPool {
 public:
  const Task& task() const { return task_; }
  bool is_finished() const { return finished_; }
  std::size_t sessions() const { return opened_; }

 protected:
  using SessionIndex = std::size_t;
  enum class State {
    idle,      // not asked yet, or to be asked again at `ask_at`
    asking,    // for commitments; never of an RSA root
    ready,     // has no open question, and a pair if it needs one
    pending,   // in `session`, and has not answered
    answered,  // in `session`; its partial is not verified, so it may serve in no other yet
    excluded,
  };
  struct Node {
    std::string name;
    ed25519::Point identity;
    State state = State::idle;
    std::vector<Pair> pairs = {};  // unused, of its latest boot; the first is used next
    SessionIndex session = 0;
    std::uint64_t asked_at = 0;
    std::optional<std::uint64_t> ask_at = {};  // it was busy: ask again
    unsigned busy_answers = 0;
    unsigned stale_answers = 0;
    std::optional<std::string> lost = {};  // why there is no connection
    Conduct conduct = Conduct::answered;   // why it is excluded
    std::uint32_t code = 0;
    std::string reason = {};
    std::optional<ReportedVerdict> verdict = {};
    std::uint32_t wait_s = 0;       // of its last refusal
    bool is_asked_briefly = false;  // in `session`
  };
  struct Approval {
    record::SignedVerdict verdict;
    ReportedVerdict reported;
  };

  SignerPool(Task task, Latencies& latencies);

  std::uint16_t threshold() const { return task_.record.members.threshold; }
  Node* find(Identifier node_id);  // nullptr for whom we were not to ask, or have excluded
  bool is_blamed(Identifier node_id) const { return task_.blamed.contains(node_id); }
  std::vector<Identifier> ready() const;
  std::vector<Identifier> ranked() const;  // those who are ready, the best first
  std::uint64_t hedge_for(const std::vector<Identifier>& members) const;

  record::Asked asked_of(const Node& node) const;
  // With its receipt, and for this document.
  Result<Approval> check_approval(const Node& node, ByteView bytes) const;
  void keep_verdict(Node& node, const Refused& event) const;
  void let_rest(Node& node, const Refused& busy) const;
  void leave_out(Identifier node_id, Conduct conduct, std::string reason, std::uint32_t code = 0);

  void fail_if_hopeless();
  void finish(Action result);
  // For finish(): they take verdicts and evidence with them.
  std::vector<NodeReport> node_reports(Conduct unanswered_status);
  Report report(Outcome outcome, Conduct unanswered_status);
  Outcome outcome() const;
  // At the soonest of these times, or when a busy node has rested.
  void wake_at_soonest(std::vector<std::uint64_t> times_ms);

  Task task_;
  Latencies* latencies_;
  layout::Hash document_;
  std::map<Identifier, Node> nodes_;  // those whom we may ask
  std::map<Identifier, WrongPartial> evidence_;
  std::size_t opened_ = 0;  // sessions
  std::uint64_t now_ = 0;
  std::vector<Action> actions_;  // of the event at hand
  bool finished_ = false;

 private:
  std::uint64_t pause_ms(const Node& node, std::uint32_t wait_s) const;

  std::optional<std::uint64_t> wake_at_;
};

}  // namespace quorate::coordinator

namespace quorate::inbox {

// Spaces out what a waiting client does on one node's word, so that a node that keeps asking for it
// can't make the client flood the others.

class Pauses {
 public:
  static constexpr std::uint64_t first_ms = 2'000;

  explicit Pauses(std::uint64_t longest_ms) : longest_ms_(longest_ms) {}

  // Whether it is time to act for this node: at once, and then after pauses that double.
  bool take_turn(const std::string& node, std::uint64_t now_ms);

 private:
  struct Turn {
    std::uint64_t at_ms = 0;
    std::uint64_t pause_ms = first_ms;
  };
  std::uint64_t longest_ms_;
  std::map<std::string, Turn> turns_;
};

// The time between two looks into the inboxes: a second at first, and ten after a long wait.
std::uint64_t poll_pause_ms(std::uint64_t waited_ms);

}  // namespace quorate::inbox
