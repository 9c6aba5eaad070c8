// Cuts the people of a policy into parts, so that a change is recorded as the parts that it
// touches, and every text fits into a response. docs/protocol/ledger.md has the format.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace quorate::requester {

// In bytes. People that are no larger stay one text. A part that has grown to twice this is cut
// anew.
inline constexpr std::size_t part_size = 8192;

struct PeopleChange {
  std::vector<std::string> parts;      // all that are in force afterwards
  std::vector<std::size_t> to_record;  // indexes into `parts`, one for each record; never empty
};

// `whole` is the canonical JSON of all people. `in_force` are the stored texts, and `replaced` are
// some that they have replaced. If `in_force` is incomplete or damaged, all parts are written anew.
PeopleChange plan_change(const std::string& whole, std::span<const std::string> in_force,
                         std::span<const std::string> replaced, std::size_t size = part_size);

// The parts to record when persons are added and nothing else changes. It reads no other part in
// force than the `newest`, of which there are `count`. `added` has the form of `whole`, with only
// those persons. None: plan_change() is needed, because the people are one text or a credential has
// moved.
std::optional<std::vector<std::string>> plan_addition(const std::string& added,
                                                      const std::string& newest, std::size_t count,
                                                      std::span<const std::string> replaced,
                                                      std::size_t size = part_size);

}  // namespace quorate::requester
