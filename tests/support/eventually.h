#pragma once

#include <chrono>
#include <thread>

namespace quorate::test {

// Asks until the condition holds, for what another process does and can't report. False after two
// minutes, which only something that hangs takes.
template <typename Condition>
bool eventually(const Condition& condition) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(2);
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return true;
}

}  // namespace quorate::test
