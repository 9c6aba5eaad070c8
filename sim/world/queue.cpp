#include "sim/world/queue.h"

#include <ucontext.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "crypto/base/invariant.h"

namespace quorate::sim {
namespace {

constexpr auto is_later = [](const auto& a, const auto& b) {
  return a.time != b.time ? a.time > b.time : a.sequence > b.sequence;
};

}  // namespace

void Queue::at(Time time, Action action) {
  QUORATE_INVARIANT(time >= now_);
  heap_.push_back({time, sequence_++, std::move(action)});
  std::push_heap(heap_.begin(), heap_.end(), is_later);
}

bool Queue::run_next(Time until) {
  if (heap_.empty() || heap_.front().time > until) {
    now_ = std::max(now_, until);
    return false;
  }
  std::pop_heap(heap_.begin(), heap_.end(), is_later);
  const Event event = std::move(heap_.back());
  heap_.pop_back();
  now_ = event.time;
  ++events_;
  event.action();
  return true;
}

}  // namespace quorate::sim

// ASan must be told of each change of stacks. Without it these are null.
// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming): they are ASan's names
extern "C" [[gnu::weak]] void __sanitizer_start_switch_fiber(void**, const void*, std::size_t);
extern "C" [[gnu::weak]] void __sanitizer_finish_switch_fiber(void*, const void**, std::size_t*);
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

namespace quorate::sim {

struct Fibers::Fiber {
  static constexpr std::size_t stack_bytes = std::size_t{1} << 20;
  // makecontext() passes no pointer.
  static inline Fiber* beginning = nullptr;  // NOLINT(*-avoid-non-const-global-variables)

  static void run() {
    Fiber& self = *beginning;
    self.arrive(nullptr);
    self.script();
    self.has_ended = true;
    self.yield();
  }
  void enter() {
    void* saved = nullptr;
    if (&__sanitizer_start_switch_fiber != nullptr)
      __sanitizer_start_switch_fiber(&saved, stack.get(), stack_bytes);
    beginning = this;
    QUORATE_INVARIANT(::swapcontext(&caller, &own) == 0);
    if (&__sanitizer_finish_switch_fiber != nullptr)
      __sanitizer_finish_switch_fiber(saved, nullptr, nullptr);
  }
  void yield() {
    void* saved = nullptr;
    if (&__sanitizer_start_switch_fiber != nullptr)
      __sanitizer_start_switch_fiber(has_ended ? nullptr : &saved, callers_stack, callers_bytes);
    QUORATE_INVARIANT(::swapcontext(&own, &caller) == 0);
    arrive(saved);
  }
  void arrive(void* saved) {
    if (&__sanitizer_finish_switch_fiber != nullptr)
      __sanitizer_finish_switch_fiber(saved, &callers_stack, &callers_bytes);
  }

  std::function<void()> script;
  std::unique_ptr<char[]> stack = std::make_unique_for_overwrite<char[]>(stack_bytes);
  ucontext_t own{};
  ucontext_t caller{};
  const void* callers_stack = nullptr;
  std::size_t callers_bytes = 0;
  bool has_ended = false;
};

Fibers::Fibers(Queue& queue) : queue_(queue) {}

Fibers::~Fibers() { QUORATE_INVARIANT(all_.empty()); }

std::size_t Fibers::running() const { return all_.size(); }

void Fibers::start(std::function<void()> script) {
  Fiber& fiber = *all_.emplace_back(std::make_shared<Fiber>());
  fiber.script = std::move(script);
  QUORATE_INVARIANT(::getcontext(&fiber.own) == 0);
  fiber.own.uc_stack.ss_sp = fiber.stack.get();
  fiber.own.uc_stack.ss_size = Fiber::stack_bytes;
  ::makecontext(&fiber.own, &Fiber::run, 0);
  queue_.in(0, [this, &fiber] { resume(fiber); });
}

void Fibers::resume(Fiber& fiber) {
  QUORATE_INVARIANT(current_ == nullptr);
  current_ = &fiber;
  fiber.enter();
  current_ = nullptr;
  if (fiber.has_ended) all_.remove_if([&](const auto& one) { return one.get() == &fiber; });
}

void Fibers::wait(Time longest, const std::function<void(const Wake&)>& begin) {
  if (is_ending_) return;
  const auto is_over = std::make_shared<bool>(false);
  const Wake wake = [this, is_over, fiber = current_] {
    if (std::exchange(*is_over, true) || fiber == nullptr) return;
    queue_.in(0, [this, fiber] { resume(*fiber); });
  };
  queue_.in(longest, wake);
  if (begin) begin(wake);
  if (current_ != nullptr) return current_->yield();
  while (!*is_over) (void)queue_.run_next(std::numeric_limits<Time>::max());
}

// The queue does not run afterwards, so what it still holds of these fibers does no harm.
void Fibers::end_all() {
  is_ending_ = true;
  while (!all_.empty()) resume(*all_.front());
}

Activity activity_of(const ceremony::Proposal& proposal) {
  if (proposal.kind == ceremony::Kind::refresh) return Activity::refresh;
  if (proposal.kind == ceremony::Kind::import) return Activity::import;
  if (proposal.kind != ceremony::Kind::reshare) return Activity::creation;
  const bool has_same_members =
      std::ranges::equal(proposal.base.members, proposal.target.members, {},
                         &ceremony::Member::identity, &ceremony::Member::identity);
  return has_same_members ? Activity::repair : Activity::reshare;
}

void Activities::note(Activity activity, Time lasts) {
  const auto own = static_cast<std::size_t>(activity);
  until_.at(own) = std::max(until_.at(own), queue_.now() + lasts);
  for (std::size_t other = 0; other < activity_count; ++other) {
    if (other == own || !spans_.at(other).expired() || until_.at(other) > queue_.now())
      overlaps_.set(std::min(own, other) * activity_count + std::max(own, other));
  }
}

Activities::Span Activities::begin(Activity activity) {
  note(activity, 0);
  std::weak_ptr<void>& shared = spans_.at(static_cast<std::size_t>(activity));
  Span span = shared.expired() ? std::make_shared<char>() : shared.lock();
  shared = span;
  return span;
}

Trace::Trace(Reader reader, Watcher watcher)
    : reader_(std::move(reader)), watcher_(std::move(watcher)), state_{} {
  crypto_generichash_init(&state_, nullptr, 0, 32);
}

void Trace::event(Time time, std::string_view host, std::string_view event_name, ByteView data) {
  if (watcher_) watcher_(time, host, event_name, data);
  std::array<std::uint8_t, 8> when{};
  for (std::size_t i = 0; i < 8; ++i) when[i] = static_cast<std::uint8_t>(time >> (8 * i));
  const auto update = [this](ByteView bytes) {
    const auto size = static_cast<std::uint8_t>(bytes.size());  // keeps fields apart
    crypto_generichash_update(&state_, &size, 1);
    crypto_generichash_update(&state_, bytes.data(), bytes.size());
  };
  update(when);
  update(bytes_of(host));
  update(bytes_of(event_name));
  update(data);
}

ByteArray<32> Trace::hash() const {
  crypto_generichash_state copy = state_;
  ByteArray<32> out{};
  crypto_generichash_final(&copy, out.data(), out.size());
  return out;
}

}  // namespace quorate::sim
