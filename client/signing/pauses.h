// Spaces out what a waiting client does on one node's word, so that a node that keeps asking for it
// can't make the client flood the others.

#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace quorate::letters {

class Pauses {
 public:
  static constexpr std::uint64_t first_ms = 2'000;

  explicit Pauses(std::uint64_t longest_ms) : longest_ms_(longest_ms) {}

  // Whether it is time to act for this node: at once, and then after pauses that double.
  bool take_turn(const std::string& node, std::uint64_t now_ms);

 private:
  struct Turn {
    std::uint64_t at_ms = 0;
    std::uint64_t pause_ms = first_ms;
  };
  std::uint64_t longest_ms_;
  std::map<std::string, Turn> turns_;
};

// The time between two looks into the inboxes: a second at first, and ten after a long wait.
std::uint64_t poll_pause_ms(std::uint64_t waited_ms);

}  // namespace quorate::letters
