#include "node/server/batch_threads.h"

#include <sched.h>
#include <algorithm>
#include <boost/asio/post.hpp>
#include <future>
#include <vector>

namespace quorate::server {

namespace {

// Waking a thread costs as much as one or two of them.
constexpr std::size_t smallest_slice = 4;

std::size_t usual_threads() {
  cpu_set_t usable;
  if (::sched_getaffinity(0, sizeof usable, &usable) != 0) return 1;
  return static_cast<std::size_t>(std::clamp(CPU_COUNT(&usable) - 1, 1, 8));
}

}  // namespace

BatchThreads::BatchThreads(std::size_t threads)
    : threads_(threads == 0 ? usual_threads() : threads) {}

void BatchThreads::spread(std::size_t count,
                          const std::function<void(std::size_t, std::size_t)>& work) {
  const std::size_t slices = std::clamp<std::size_t>(count / smallest_slice, 1, threads_);
  if (slices > 1 && !pool_) pool_.emplace(threads_ - 1);
  std::vector<std::future<void>> others;
  for (std::size_t i = 1; i < slices; ++i) {
    std::packaged_task<void()> task([&, i] { work(count * i / slices, count * (i + 1) / slices); });
    others.push_back(task.get_future());
    boost::asio::post(*pool_, [task = std::move(task)]() mutable { task(); });
  }
  work(0, count / slices);
  for (std::future<void>& other : others) other.get();
}

}  // namespace quorate::server
