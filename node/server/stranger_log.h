// Which lines about strangers go into the log. Anybody who reaches the node can cause one, so each
// key gets one in ten minutes, and all keys together ten a minute.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "crypto/ed25519/point.h"

namespace quorate::node {

class StrangerLog {
 public:
  static constexpr std::uint64_t key_pause_ms = std::uint64_t{10} * 60'000;
  static constexpr std::size_t lines_per_minute = 10;

  // `line`, with how many were left out before it; or nothing. `now_ms` never goes back.
  std::optional<std::string> filter(const ed25519::Point& key, std::string line,
                                    std::uint64_t now_ms);

 private:
  std::map<ed25519::Point, std::uint64_t> logged_ms_;
  std::uint64_t left_out_ = 0;
};

}  // namespace quorate::node
