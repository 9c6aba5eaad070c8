#include "sim/world/fibers.h"

#include <limits>
#include <utility>

#include <ucontext.h>

#include "crypto/base/invariant.h"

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

}  // namespace quorate::sim
