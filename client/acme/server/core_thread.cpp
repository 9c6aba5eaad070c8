#include "client/acme/server/core_thread.h"

#include <chrono>
#include <utility>

#include "client/operations/base/client.h"
#include "client/rpc/node_connections.h"

namespace quorate::front_end {

CoreThread::CoreThread(Config config, std::unique_ptr<Store> store, Perform perform)
    : store_(std::move(store)),
      core_(std::move(config), *store_, entropy_),
      perform_(std::move(perform)) {}

CoreThread::~CoreThread() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void CoreThread::start() {
  thread_ = std::thread([this] { run(); });
}

void CoreThread::tell(Event event) {
  {
    const std::lock_guard lock(mutex_);
    events_.push_back(std::move(event));
  }
  changed_.notify_one();
}

void CoreThread::look(Look look) {
  {
    const std::lock_guard lock(mutex_);
    looks_.push_back(std::move(look));
  }
  changed_.notify_one();
}

void CoreThread::run() {
  constexpr std::uint64_t never = UINT64_MAX;
  constexpr std::uint64_t longest_sleep_ms = 60'000;
  std::uint64_t wake_ms = 0;
  for (;;) {
    std::unique_lock lock(mutex_);
    const std::uint64_t before_ms = driver::NodeConnections::now_ms();
    const std::uint64_t sleep_ms =
        std::min(wake_ms - std::min(wake_ms, before_ms), longest_sleep_ms);
    changed_.wait_for(lock, std::chrono::milliseconds(sleep_ms),
                      [this] { return is_stopping_ || !events_.empty() || !looks_.empty(); });
    if (is_stopping_) return;
    std::vector<Event> events = std::exchange(events_, {});
    const std::vector<Look> looks = std::exchange(looks_, {});
    lock.unlock();

    const Time now{operations::now_s(), driver::NodeConnections::now_ms()};
    if (now.steady_ms >= wake_ms) {
      wake_ms = never;
      events.emplace_back(Tick{});
    }
    if (!events.empty()) {
      std::vector<Action> actions = core_.handle(now, std::move(events));
      for (const Action& action : actions) {
        if (const auto* wake = std::get_if<WakeAt>(&action)) wake_ms = wake->steady_ms;
      }
      std::erase_if(actions, [](const Action& one) { return std::holds_alternative<WakeAt>(one); });
      if (!actions.empty()) perform_(std::move(actions));
    }
    for (const Look& one : looks) one(core_.snapshot());
  }
}

}  // namespace quorate::front_end
