// Work that waits for a few threads, and is cheaper in company. A thread takes the oldest piece and others
// that go with it, but leaves their share to threads that are idle. Nothing waits for company to come.
//
//   backlog.add(pieces);                    from any thread
//   backlog.work_off(do_together);          on one of the threads, once for each piece added

#pragma once

#include <algorithm>
#include <deque>
#include <mutex>
#include <vector>

namespace quorate::server {

// `Piece` has `bool goes_with(const Piece&) const`.
template <typename Piece>
class Backlog {
 public:
  struct Limits {
    std::size_t threads;
    std::size_t together;
  };
  explicit Backlog(Limits limits) : limits_(limits) {}

  void add(std::vector<Piece> pieces) {
    const std::lock_guard lock(mutex_);
    for (Piece& piece : pieces) waiting_.push_back(std::move(piece));
  }

  // Does nothing where earlier calls have taken all.
  template <typename Do>
  void work_off(const Do& do_together) {
    std::unique_lock lock(mutex_);
    if (waiting_.empty()) return;
    const std::vector<Piece> taken = take();
    ++busy_;
    lock.unlock();
    do_together(taken);
    lock.lock();
    --busy_;
  }

 private:
  std::vector<Piece> take() {
    const std::size_t idle = limits_.threads > busy_ ? limits_.threads - busy_ : 1;
    const std::size_t most = std::min((waiting_.size() + idle - 1) / idle, limits_.together);
    std::vector<Piece> taken;
    std::deque<Piece> left;
    for (Piece& piece : waiting_) {
      if (taken.empty() || (taken.size() < most && taken.front().goes_with(piece))) {
        taken.push_back(std::move(piece));
      } else {
        left.push_back(std::move(piece));
      }
    }
    waiting_ = std::move(left);
    return taken;
  }

  const Limits limits_;
  std::mutex mutex_;  // guards what follows
  std::deque<Piece> waiting_;
  std::size_t busy_ = 0;
};

}  // namespace quorate::server
