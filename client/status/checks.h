// The parts of diagnose(), and the words that they share.

#pragma once

#include "client/status/diagnosis.h"

namespace quorate::doctor {

using Checks = std::vector<Check>;

void check_home(const Facts& facts, Checks& out);
void check_units(const Facts& facts, Checks& out);
void check_own_certificate(const Facts& facts, Checks& out);
// These need `facts.quorum`.
void check_clocks(const Facts& facts, Checks& out);
void check_nodes(const Facts& facts, Checks& out);
void check_rights(const Facts& facts, Checks& out);
void check_policies(const Facts& facts, Checks& out);
void check_roots(const Facts& facts, Checks& out);
void check_lists(const Facts& facts, Checks& out);

// About the end or the size of a revocation list or trust bundle: check_lists() has these.
bool is_of_dates(const health::Fault& fault);

inline constexpr const char* you = "you";
inline constexpr const char* administrator = "an administrator";
// `the operator of bravo`, `the operators of alpha and bravo`
std::string operators_of(const std::vector<std::string>& nodes);
// Where packages keep a node's files. `DIR` for several nodes.
std::string folder_of(const std::vector<std::string>& nodes);
// As one word for a shell.
std::string shell_word(std::string_view text);
// The home's name, or NAME.
std::string own_name(const Facts& facts);

}  // namespace quorate::doctor
