#include "client/signing/pauses.h"

#include <algorithm>

namespace quorate::letters {

bool Pauses::take_turn(const std::string& node, std::uint64_t now_ms) {
  Turn& turn = turns_[node];
  if (now_ms < turn.at_ms) return false;
  turn = {now_ms + turn.pause_ms, std::min(2 * turn.pause_ms, longest_ms_)};
  return true;
}

std::uint64_t poll_pause_ms(std::uint64_t waited_ms) {
  return std::clamp<std::uint64_t>(waited_ms / 60, 1'000, 10'000);
}

}  // namespace quorate::letters
