// Refusals that share a code, and that a client must tell apart. Released nodes say no more than the
// code and the reason, and a new code would change what ledgers and scripts see. So these phrases are
// part of the protocol: a node builds the reason from one, a client looks for the same, and none may
// ever change (docs/protocol/wire.md). No other words of a reason may decide what a client does.

#pragma once

#include <string_view>

namespace quorate::reasons {

inline constexpr const char* unknown_client = "this node does not know this client";  // 23, 300
inline constexpr const char* statement_too_large = "a statement of this kind has at most ";  // 101
inline constexpr const char* request_too_large = "this request has at most ";                // 101
inline constexpr const char* unknown_kind = "there is no kind ";                             // 102
inline constexpr const char* longest_life = " live at most ";           // 106, before a period
inline constexpr const char* of_an_approval = "the approval by ";       // 231
inline constexpr const char* in_no_group = " is in no group of ";       // 300
inline constexpr const char* no_common_name = " has no `common_name`";  // 3xx
inline constexpr const char* not_in_setting = " is not in `";    // 3xx, before the profile's key
inline constexpr const char* no_operator = "names no operator";  // 501

constexpr bool has(std::string_view reason, std::string_view phrase) {
  return reason.find(phrase) != std::string_view::npos;
}

}  // namespace quorate::reasons
