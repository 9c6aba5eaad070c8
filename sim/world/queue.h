// Virtual time, and what happens next. One thread: an event is taken, its action runs to its end,
// and whatever follows from it is put into the queue. Ordered by time, then by when it was put in.

#pragma once

#include <sodium.h>

#include <array>
#include <bitset>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "proto/ceremony/proposal.h"

namespace quorate::sim {

// Nanoseconds of true time since the simulation began.
using Time = std::uint64_t;
constexpr Time microsecond = 1'000;
constexpr Time millisecond = 1'000'000;
constexpr Time second = 1'000'000'000;
constexpr Time minute = 60 * second;
constexpr Time hour = 60 * minute;
constexpr Time day = 24 * hour;

class Queue {
 public:
  using Action = std::function<void()>;

  Time now() const { return now_; }
  void at(Time time, Action action);  // not before now()
  void in(Time delay, Action action) { at(now_ + delay, std::move(action)); }

  // Runs the next event that is due by `until`. False: there is none, and now() is `until`.
  bool run_next(Time until);
  std::uint64_t events() const { return events_; }
  bool is_empty() const { return heap_.empty(); }

 private:
  struct Event {
    Time time;
    std::uint64_t sequence;
    Action action;
  };
  std::vector<Event> heap_;
  Time now_ = 0;
  std::uint64_t sequence_ = 0;
  std::uint64_t events_ = 0;
};

// Lets a workload be written as a plain sequence of steps. Each script has a stack of its own, and
// the queue goes on while it waits. There is still one thread, and only the queue resumes a script,
// so a seed still decides everything.
//
//   fibers.start([&] { step_one(); fibers.sleep(minute); step_two(); });
//   while (fibers.running() > 0) queue.run_next(...);
//   fibers.end_all();      before anything that a script uses is destroyed
//
// Outside of a script, a wait runs the queue itself. An event of the queue must not wait.

class Fibers {
 public:
  explicit Fibers(Queue& queue);
  Fibers(const Fibers&) = delete;
  Fibers& operator=(const Fibers&) = delete;
  ~Fibers();

  void start(std::function<void()> script);
  std::size_t running() const;

  // `begin` is given a function that ends the wait early. Anybody may call that, at any time.
  using Wake = std::function<void()>;
  void wait(Time longest, const std::function<void(const Wake&)>& begin);
  void sleep(Time time) { wait(time, {}); }

  // From now on nothing waits, and time stands still. Each script runs to its end before this
  // returns.
  void end_all();
  bool is_ending() const { return is_ending_; }

 private:
  struct Fiber;
  void resume(Fiber& fiber);

  Queue& queue_;
  std::list<std::shared_ptr<Fiber>> all_;
  Fiber* current_ = nullptr;
  bool is_ending_ = false;
};

// Which activities of a run were under way at the same moment of its virtual time.

enum class Activity {
  signing,
  creation,
  refresh,
  reshare,
  repair,
  import,
  retirement,
  hand_over,
  revoking,
  acme_order,
  login,
  approval,
  change,
  failover,
  pruning,  // these two are seen only in builds that have the cores' probes
  archiving,
};
inline constexpr auto activity_names = std::to_array<std::string_view>(
    {"signing", "creation", "refresh", "reshare", "repair", "import", "retirement", "hand-over",
     "revoking", "ACME order", "login", "approval", "change", "failover", "pruning", "archiving"});
inline constexpr std::size_t activity_count = activity_names.size();

// A reshare to the same members is a repair.
Activity activity_of(const ceremony::Proposal& proposal);

// Bit `a * activity_count + b`, for a <= b. With a == b it says that the activity took place.
using Overlaps = std::bitset<activity_count * activity_count>;

class Activities {
 public:
  explicit Activities(const Queue& queue) : queue_(queue) {}

  // The activity lasts as long as a copy of this does.
  using Span = std::shared_ptr<void>;
  [[nodiscard]] Span begin(Activity activity);
  void note(Activity activity, Time lasts);

  const Overlaps& overlaps() const { return overlaps_; }

 private:
  const Queue& queue_;
  std::array<std::weak_ptr<void>, activity_count> spans_{};
  std::array<Time, activity_count> until_{};
  Overlaps overlaps_;
};

// What happened, as a hash and as text. Each event goes into one running BLAKE2b hash: two runs of
// one seed that differ anywhere differ here. Lines are kept only where somebody wants to read.

class Trace {
 public:
  // Called for each line, where there is one.
  using Reader = std::function<void(Time time, std::string_view host, std::string_view text)>;

  // Called for each event, where anybody wants to compare runs event by event.
  using Watcher = std::function<void(Time time, std::string_view host, std::string_view event_name,
                                     ByteView data)>;

  explicit Trace(Reader reader = {}, Watcher watcher = {});

  // An event and what it hung on. `data` is hashed, and never shown.
  void event(Time time, std::string_view host, std::string_view event_name, ByteView data = {});
  // A remark for people, which is not hashed. Costs nothing where nobody reads: pass a lambda.
  template <typename Words>
  void say(Time time, std::string_view host, Words&& make_text) {
    if (reader_) reader_(time, host, make_text());
  }
  bool is_read() const { return static_cast<bool>(reader_); }

  // Of all events so far.
  ByteArray<32> hash() const;

 private:
  Reader reader_;
  Watcher watcher_;
  crypto_generichash_state state_;
};

}  // namespace quorate::sim
