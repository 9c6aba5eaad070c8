// Judges facts.h: what is in order, what is wrong, and who should type what next.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "client/status/facts.h"

namespace quorate::doctor {

// A note is worth knowing, and is no fault: a login that has ended, a root that has no spare node by design.
enum class Level { problem, note, ok };
std::string_view name(Level level);

struct Check {
  Level level;
  std::string code;  // stable: checks.toml
  std::string what;
  std::string next = {};  // a command; every problem has one
  std::string who = {};   // who types it: `you`, `the operator of bravo`, `an administrator`
};

// Problems first, then notes, then what is in order. Among problems a cause stands before what follows
// from it: the home, clocks, nodes, this client's rights, policies, roots, dates. What can't be judged
// because of an earlier problem is left out.
std::vector<Check> diagnose(const Facts& facts);

bool has_problem(const std::vector<Check>& checks);

}  // namespace quorate::doctor
