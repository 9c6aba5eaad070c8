// Collects one signature even if the client or some nodes have missed a change of the root's epoch.
//
// A coordinator works with a single epoch record, but a refresh or reshare replaces the shares and
// possibly the members. `Follower` wraps the coordinator for the task's record, and makes no extra
// calls until something suggests that the epoch has changed.
//
//   QUORATE_TRY(Follower follower, Follower::make(std::move(task), roster, latencies));
//   for (const Action& action : follower.handle(now_ms, signing::Start{}))
//     driver.perform(action);
//   ...  // until an action is `Finished` or `Failed`
//
// The hints are the refusals `epoch_ahead`, `epoch_behind` and `unknown_root`, and members that do
// not respond while the roster has other nodes. The follower then runs a `CatchUp` alongside the
// coordinator. A member that was behind is called again once it has received the epoch's signed
// transcript.
//
// Each newer record that is proven or a candidate (see catch_up.h) gets an attempt: its own
// coordinator for the same request. Attempts run in parallel, and only a proven record cancels
// those for older records, so a forged epoch cannot delay the real one. The first valid signature
// wins. A member that is missing from the roster takes part once the driver has reported it as
// `Introduced` and it appears in `CatchUp::met()`.

#pragma once

#include <functional>
#include <variant>
#include <vector>

#include "client/signing/catch_up.h"
#include "client/signing/coordinator.h"
#include "client/signing/rsa_coordinator.h"

namespace quorate::signing {

// Holds a `Coordinator` or an `RsaCoordinator`, depending on the algorithm of the task's root. The
// methods have the same contracts as those of `Coordinator`.
class AnyCoordinator {
 public:
  static Result<AnyCoordinator> make(Task task, Latencies& latencies) {
    switch (task.record.algorithm()) {
      case ceremony::Algorithm::ed25519: {
        QUORATE_TRY(Coordinator created, Coordinator::make(std::move(task), latencies));
        return AnyCoordinator(std::move(created));
      }
      case ceremony::Algorithm::rsa:
        return AnyCoordinator(RsaCoordinator(std::move(task), latencies));
    }
    QUORATE_INVARIANT(false);
  }

  [[nodiscard]] std::vector<Action> handle(std::uint64_t now_ms, const Event& event) {
    return std::visit([&](auto& inner) { return inner.handle(now_ms, event); }, either_);
  }

  const Task& task() const {
    return std::visit([](const SignerPool& pool) -> const Task& { return pool.task(); }, either_);
  }

  std::vector<UnusedCommitment> leftovers() const {
    const auto* frost = std::get_if<Coordinator>(&either_);
    return frost != nullptr ? frost->leftovers() : std::vector<UnusedCommitment>{};
  }

 private:
  using EitherCoordinator = std::variant<Coordinator, RsaCoordinator>;
  explicit AnyCoordinator(EitherCoordinator either) : either_(std::move(either)) {}

  EitherCoordinator either_;
};

// If a request takes this long, the rest of the roster is asked whether the root has a newer epoch.
inline constexpr std::uint64_t poll_others_ms = 1000;
// A finished signature is held back at most this long while a lagging member is sent a transcript.
inline constexpr std::uint64_t linger_ms = 200;

using Names = std::map<Point, std::string>;  // the nodes that may be called, by identity key

// Returns whether the refusal suggests that the client and the node are in different epochs.
[[nodiscard]] bool hints_at_another_epoch(std::uint32_t refusal_code);

// Returns the same task for the members of another record. Names and blame are mapped by identity
// key, because a node's identifier can differ between epochs.
signing::Task in_epoch(signing::Task task, const EpochRecord& record, const Names& names);

// A call to a node on behalf of one attempt. A node can have one outstanding call per attempt, plus
// one `Question` from `CatchUp`.
struct EpochCall {
  std::size_t attempt;  // an index for `Follower::record_of()`
  Point node;
  std::variant<RequestCommitments, RequestPartial> what;
};
// The response to an `EpochCall`.
struct EpochAnswered {
  std::size_t attempt;
  signing::Event event;  // `CommitmentsArrived`, `PartialArrived`, `Refused`, `MalformedAnswer`
};

using EpochEvent = std::variant<Start, EpochAnswered, Reply, EpochLost, EpochReconnected,
                                Introduced, EpochTick, signing::Deadline>;
using EpochAction = std::variant<EpochCall, Question, WakeAt, Finished, signing::Failed>;

// Optional callbacks for recordings. They see the events and actions of only the most recently
// started attempt.
struct Observer {
  std::function<void(std::uint64_t now_ms, const signing::Task&)> began{};
  std::function<void(std::uint64_t now_ms, const signing::Event&,
                     const std::vector<signing::Action>&)>
      handled{};
};

class Follower {
 public:
  // Creates a follower. `names` must include every node of the task. Fails as
  // `AnyCoordinator::make()` does.
  static Result<Follower> make(signing::Task task, Names names, signing::Latencies& latencies,
                               Observer observer = {});

  // Call this before `Start` if the task lacks members that other nodes' descriptions may
  // introduce.
  void expect_introductions() { expects_introductions_ = true; }

  // Processes one event and returns the actions to perform. The first event must be `Start`. After
  // `Finished` or `Failed`, no more actions are returned.
  [[nodiscard]] std::vector<EpochAction> handle(std::uint64_t now_ms, const EpochEvent& event);

  // Returns an attempt's epoch record. The reference is valid until the next `handle()`.
  const EpochRecord& record_of(std::size_t attempt) const {
    return attempts_[attempt].task().record;
  }

  // The next four methods may be called only after `Finished` or `Failed`.
  //
  // Returns the task of the attempt that produced the result.
  const signing::Task& task() const { return attempts_[*deciding_attempt_].task(); }
  // Returns the signed transcript for `task()`, or nullptr if that is the first attempt. After a
  // failure its record may be unproven.
  const Certified* certified() const;
  // Returns the record that the client should pin, proven either by `CatchUp` or by the signature
  // that its members made. Returns nullptr if that is still the record of the first attempt.
  const Certified* proven() const;
  // Returns the unused commitments for `task().record`, or none if that record is unproven. A
  // `CommitmentCache` keeps only the highest epoch that it has seen, so a forged epoch would
  // displace the real one.
  std::vector<signing::UnusedCommitment> leftovers() const;

 private:
  struct Attempt {
    signing::AnyCoordinator coordinator;
    std::optional<std::uint64_t> wake_at{};
    // The deferred refusals of members that are behind. While these members catch up, the
    // coordinator is told that they are disconnected, so that it does not exclude them.
    std::map<Point, signing::Refused> deferred_refusals{};
    // Members that have had a refusal deferred. Their next refusal is delivered at once.
    std::set<Point> were_behind{};
    std::optional<Finished> finished{};
    std::optional<signing::Failed> failed{};
    bool is_replaced = false;  // superseded by an attempt for the same record with more members

    const signing::Task& task() const { return coordinator.task(); }
  };

  Follower(Names names, signing::Latencies& latencies, Observer observer);

  void on(const Start& start);
  void on(const EpochAnswered& answered);
  void on(const Reply& reply) { pass_on(reply); }
  void on(const EpochLost& lost);
  void on(const EpochReconnected& reconnected);
  void on(const Introduced& introduced);
  void on(const EpochTick& tick);
  void on(const signing::Deadline& deadline);

  void dispatch_event(std::size_t index, const signing::Event& event);
  void pass_on(const CatchUpEvent& event);
  void begin_catching_up();
  bool has_others() const;
  bool has_lost_its_quorum() const;
  bool needs_more_members(const Attempt& attempt) const;
  void dispatch_connection_event(std::size_t index, const Point& identity,
                                 const signing::Event& event);
  void attempt(const EpochRecord& record);
  void release_deferred_refusals(std::size_t index);
  bool is_running(const Attempt& attempt) const;
  std::optional<std::size_t> failure() const;
  void end_if_over();
  void plan_wake();

  Names names_;
  signing::Latencies* latencies_;
  Observer observer_;
  std::vector<Attempt> attempts_;
  std::size_t current_ = 0;  // the attempt for the newest proven record
  std::optional<CatchUp> catch_up_;
  std::map<Point, std::string> lost_;
  Names introduced_;  // introductions that arrived before `catch_up_` existed
  bool expects_introductions_ = false;
  // The attempt whose result is returned, once that is decided.
  std::optional<std::size_t> deciding_attempt_;
  std::uint64_t now_ = 0;
  std::uint64_t started_at_ = 0;
  std::uint64_t signed_at_ = 0;
  std::optional<std::uint64_t> wake_at_;
  // Whether the deadline has passed.
  bool is_late_ = false;
  bool is_over_ = false;
  std::vector<EpochAction> actions_;  // the output for the current event
};

}  // namespace quorate::signing
