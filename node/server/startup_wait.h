// One wait of a starting node, for something that a machine may lack just after it has booted.

#pragma once

#include <chrono>
#include <optional>

#include "crypto/base/result.h"
#include "node/server/log.h"

namespace quorate::node {

inline constexpr auto retry_pause = std::chrono::seconds(1);

class StartupWait {
 public:
  // From now on. Without a limit it never ends.
  explicit StartupWait(std::optional<std::chrono::seconds> limit) : limit_(limit) {}

  // Whether to try again after this failure. If so, the log says what the node waits for.
  bool bears(const Error& error) {
    if (limit_ && std::chrono::steady_clock::now() - began_ >= *limit_) return false;
    // The clock's message has other seconds each time.
    if (error.code != Code::clock_behind || !has_waited_) complaint_.warn_if_changed(error.message);
    has_waited_ = true;
    return true;
  }

 private:
  std::optional<std::chrono::seconds> limit_;
  // Not the wall clock, which may be set meanwhile.
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  Complaint complaint_;
  bool has_waited_ = false;
};

}  // namespace quorate::node
