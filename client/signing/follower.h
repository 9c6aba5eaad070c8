// Gathers one signature in whichever epoch the root is by now. As long as nothing hints at another
// epoch it is the coordinator of the task's record, and asks nothing else.
//
//   QUORATE_TRY(Follower follower, Follower::make(std::move(task), roster, latencies));
//   for (const Action& action : follower.handle(now_ms, coordinator::Start{})) driver.perform(action);
//   ...                                                     until an action is Finished or Failed
//
// Hints are the refusals `epoch_ahead`, `epoch_behind` and `unknown_root`, and members that stay away
// while the roster has other nodes. Then a CatchUp runs beside the coordinator. A member that was
// behind is asked again once it has the certificate. Each newer record that is proven or a candidate
// gets an **attempt**, a coordinator of its own with the same request. RateLimiter run side by side
// and only a proven record ends those before it, so a forged epoch takes no time from the true one.
// A member that the roster lacks takes part once it is Introduced, and CatchUp has met it.

#pragma once

#include <functional>
#include <variant>
#include <vector>

#include "client/signing/catch_up.h"
#include "client/signing/coordinator.h"
#include "client/signing/rsa_coordinator.h"

namespace quorate::coordinator {

// A Coordinator or an RsaCoordinator, by the algorithm of the task's root. Its calls are Coordinator's.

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

  std::vector<Leftover> leftovers() const {
    const auto* frost = std::get_if<Coordinator>(&either_);
    return frost != nullptr ? frost->leftovers() : std::vector<Leftover>{};
  }

 private:
  using Either = std::variant<Coordinator, RsaCoordinator>;
  explicit AnyCoordinator(Either either) : either_(std::move(either)) {}

  Either either_;
};

}  // namespace quorate::coordinator

namespace quorate::epochs {

// Without an end for that long, the rest of the roster is asked whether the root has moved.
inline constexpr std::uint64_t look_around_ms = 1000;
// How long a finished signature waits for a member that is being brought its certificate.
inline constexpr std::uint64_t linger_ms = 200;

using Names = std::map<Point, std::string>;  // of the nodes that may be asked, by identity key

[[nodiscard]] bool hints_at_another_epoch(std::uint32_t refusal_code);

// The same request to the members of another record.
coordinator::Task in_epoch(coordinator::Task task, const EpochRecord& record, const Names& names);

// A node has one open question for each attempt, and one Question beside them.
struct Ask {
  std::size_t attempt;  // Follower::record_of() has its record
  Point node;
  std::variant<coordinator::AskCommitments, coordinator::AskToSign> what;
};
struct Answered {
  std::size_t attempt;
  coordinator::Event event;  // CommitmentsArrived, PartialArrived, Refused, MalformedAnswer
};

using Event = std::variant<coordinator::Start, Answered, Reply, Lost, Reconnected, Introduced, Tick,
                           coordinator::Deadline>;
using Action =
    std::variant<Ask, Question, coordinator::WakeAt, coordinator::Finished, coordinator::Failed>;

// For recordings: what goes into the coordinator that began last, and what comes out.
struct Observer {
  std::function<void(std::uint64_t now_ms, const coordinator::Task&)> began{};
  std::function<void(std::uint64_t now_ms, const coordinator::Event&,
                     const std::vector<coordinator::Action>&)>
      handled{};
};

class Follower {
 public:
  // `names` has every node of the task. Fails as AnyCoordinator::make() does.
  static Result<Follower> make(coordinator::Task task, Names names,
                               coordinator::Latencies& latencies, Observer observer = {});

  // Before Start: the task lacks members that the other nodes' descriptions may introduce.
  void expect_introductions() { expects_introductions_ = true; }

  // The first event is Start. After Finished or Failed there are no more actions.
  [[nodiscard]] std::vector<Action> handle(std::uint64_t now_ms, const Event& event);

  // Until the next handle().
  const EpochRecord& record_of(std::size_t attempt) const {
    return attempts_[attempt].task().record;
  }

  // After the end. The task whose members Finished or Failed speaks of, and its certificate: nullptr
  // where it is the first.
  const coordinator::Task& task() const { return attempts_[*last_word_].task(); }
  const Certified* certified() const;
  // The record to pin, proven by catching up or by the signature; nullptr where it is the first.
  const Certified* proven() const;
  // Of task().record. None where that is not proven: a cache keeps the greatest epoch it has seen.
  std::vector<coordinator::Leftover> leftovers() const;

 private:
  struct Attempt {
    coordinator::AnyCoordinator coordinator;
    std::optional<std::uint64_t> wake_at{};
    // Refusals of members that are behind. To the coordinator these are out of reach meanwhile.
    std::map<Point, coordinator::Refused> held{};
    std::set<Point> were_behind{};
    std::optional<coordinator::Finished> finished{};
    std::optional<coordinator::Failed> failed{};
    bool is_replaced = false;  // by one for the same record that knows more of its members

    const coordinator::Task& task() const { return coordinator.task(); }
  };

  Follower(Names names, coordinator::Latencies& latencies, Observer observer);

  void on(const coordinator::Start& start);
  void on(const Answered& answered);
  void on(const Reply& reply) { pass_on(reply); }
  void on(const Lost& lost);
  void on(const Reconnected& reconnected);
  void on(const Introduced& introduced);
  void on(const Tick& tick);
  void on(const coordinator::Deadline& deadline);

  void tell(std::size_t index, const coordinator::Event& event);
  void pass_on(const News& event);
  void begin_catching_up();
  bool has_others() const;
  bool has_lost_its_quorum() const;
  bool needs_more_members(const Attempt& attempt) const;
  void tell_of(std::size_t index, const Point& identity, const coordinator::Event& event);
  void attempt(const EpochRecord& record);
  void release_held(std::size_t index);
  bool is_running(const Attempt& attempt) const;
  std::optional<std::size_t> failure() const;
  void end_if_over();
  void plan_wake();

  Names names_;
  coordinator::Latencies* latencies_;
  Observer observer_;
  std::vector<Attempt> attempts_;
  std::size_t current_ = 0;  // the attempt of the newest proven record
  std::optional<CatchUp> catch_up_;
  std::map<Point, std::string> lost_;
  Names introduced_;  // before there was a CatchUp
  bool expects_introductions_ = false;
  std::optional<std::size_t> last_word_;
  std::uint64_t now_ = 0;
  std::uint64_t started_at_ = 0;
  std::uint64_t signed_at_ = 0;
  std::optional<std::uint64_t> wake_at_;
  bool is_late_ = false;
  bool is_over_ = false;
  std::vector<Action> actions_;  // of the event at hand
};

}  // namespace quorate::epochs
