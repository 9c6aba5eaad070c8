// Runs one program of the operator's and waits for it. No shell reads its arguments. It has a session
// of its own, the usual signals, and nothing of the node's environment or descriptors.

#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

namespace quorate::notify {

struct Program {
  std::vector<std::string> words;  // a first word without a slash is looked for in the node's PATH
  std::filesystem::path directory;
  std::vector<std::string> variables;  // beside PATH and LANG
  std::string input;
  std::chrono::milliseconds time_limit;
};

struct Outcome {
  std::string failure;   // "ended with status 1"; empty: it ended with 0
  std::string output{};  // the beginning of what it printed, as one printable line
};

// When the time is over, or `is_stopping` becomes true, it is killed with all that it started.
Outcome run_program(Program program, const std::atomic<bool>& is_stopping);

}  // namespace quorate::notify
