// What a node reports of its own health on `quorate/3`: `Health` of proto/wire/quorate.proto, as
// nodes write it and clients read it. Times are unix seconds.
//
// What is wrong with one share stands in that root's state, and what is wrong with the HSM in the
// custody's state. Every other lasting reason to refuse is a Fault.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::health {

struct Fault {
  std::string code;   // stable: docs/how-to/operations.md
  std::string root;   // empty: it concerns all roots
  std::string words;  // the cause, then what to do. Whoever shows them puts the node's name first
  bool refuses = false;  // every request for that root; else it is a warning
};

inline constexpr std::string_view disk_unwritable = "disk_unwritable";
// Nodes and clients both report it: a node can't tell whether its own clock is the wrong one.
inline constexpr std::string_view clock_off = "clock_off";
// Warnings of the process around a node's core.
inline constexpr std::string_view restart_needed = "restart_needed";
inline constexpr std::string_view on_waiting_failed = "on_waiting_failed";

// The newest revocation list that the node holds of a root.
struct List {
  std::string root;
  std::uint64_t number = 0;
  std::uint64_t issued = 0;
  std::uint64_t next_update = 0;
  std::uint64_t bytes = 0;
};

struct Health {
  std::uint64_t time_s = 0;  // the node's clock; 0: it does not say
  std::vector<Fault> faults{};
  std::vector<List> lists{};
  std::uint64_t bundle_version = 0;  // 0: it holds none
  std::uint64_t bundle_expires = 0;
};

// The first fault for which the node refuses every request for this root, or null. With an empty
// `root`: for all roots.
const Fault* refusing(const std::vector<Fault>& faults, std::string_view root);

}  // namespace quorate::health
