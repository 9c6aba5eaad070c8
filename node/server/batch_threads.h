// Threads that compute slices of a batch beside the worker's own.

#pragma once

#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <optional>

namespace quorate::server {

class BatchThreads {
 public:
  // With the caller's. 0: one for each processor that this process may use but the sockets' one, and at most 8.
  explicit BatchThreads(std::size_t threads);

  // Calls work(begin, end) for slices that make up [0, count), and returns when all have.
  void spread(std::size_t count, const std::function<void(std::size_t, std::size_t)>& work);

  std::size_t count() const { return threads_; }

 private:
  std::size_t threads_;
  std::optional<boost::asio::thread_pool> pool_;
};

}  // namespace quorate::server
