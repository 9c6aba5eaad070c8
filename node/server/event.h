// What the operator's program is told: docs/reference/files.md.
//
// Requesters choose some of these texts. So each is cut at `longest_text` bytes, and control
// characters, invisible ones and bytes that are not UTF-8 are written as \x1b. What is left may still
// be markup to a chat or syntax to a shell: the program must treat it as data.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::notify {

inline constexpr std::size_t longest_text = 512;
inline constexpr std::size_t most_approvers = 32;  // that are named

struct Event {
  enum class Kind {
    approval,  // a request waits for approvers
    ceremony   // a ceremony or a retirement waits for this node's operator
  };
  Kind kind = Kind::approval;
  std::string quorum{};
  std::string node{};
  std::string id{};
  std::string requester{};  // empty for a ceremony
  std::string what{};
  std::string root{};
  std::vector<std::string> may_approve{};
  std::uint64_t until_s = 0;  // unix time
  std::string command{};      // for one of `may_approve` to type
};

// One object on one line, with its line feed.
std::string json_of(const Event& event);
// The same facts as `QUORATE_WHAT=...`.
std::vector<std::string> variables_of(const Event& event);

}  // namespace quorate::notify
