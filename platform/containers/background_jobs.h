// How a core that has no threads gets a long computation off its own. It hands the driver a
// background job in place of an answer; the driver runs it elsewhere and asks again; the core
// judges the ask anew, from the start and by the state of that moment, and finds the result
// waiting.
//
//   core     if (const T* done = background jobs.find<T>(key)) ...
//            else background job = background jobs.job_for(key, work);
//   driver   Finish finish = background job();      on any thread
//            finish();                      on the core's; then the same ask again
//
// `work` owns all that it reads and changes nothing, and `key` is a hash of all of that. So a
// result is never out of date: where the state has changed, the core looks under another key.

#pragma once

#include <any>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "crypto/base/bytes.h"

namespace quorate::containers {

using Finish = std::function<void()>;
// The driver runs and finishes each one, in the order in which it got them.
using BackgroundJob = std::function<Finish()>;

class BackgroundJobs {
 public:
  using Key = ByteArray<32>;
  static constexpr std::size_t max_in_progress = 4;
  static constexpr std::size_t max_results = 16;  // the oldest goes first

  // Null: there is none. It stays until the next call or Finish.
  template <typename T>
  const T* find(const Key& key) const {
    return std::any_cast<T>(result(key));
  }

  // For a key that is under way already, a background job that only waits for its turn. None where
  // too many are under way: the core then computes by itself, and so takes no more work than it can
  // do.
  template <typename Work>
  std::optional<BackgroundJob> job_for(const Key& key, const Work& work) {
    return begin(key, [work] { return std::any(work()); });
  }

  void forget(const Key& key);
  void forget_all() { state_->results.clear(); }

 private:
  struct State {
    std::set<Key> under_way;
    std::deque<std::pair<Key, std::any>> results;
  };
  const std::any* result(const Key& key) const;
  std::optional<BackgroundJob> begin(const Key& key, std::function<std::any()> work);

  // Shared with each Finish, so that the owner may move or die meanwhile.
  std::shared_ptr<State> state_ = std::make_shared<State>();
};

}  // namespace quorate::containers
