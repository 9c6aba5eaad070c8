// A request that waits at a node for approvals, as the node shows it to approvers and to its
// requester.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/wire/forward.h"

namespace quorate::wire {

inline constexpr std::size_t max_pending = 256;
inline constexpr std::size_t max_names = 256;  // in each list of a pending request
inline constexpr std::size_t max_reason_length =
    256;  // as typed; escapes may make it four times as long

enum class PendingState { waiting, ready, signed_ };  // ready: enough people have approved
// `waiting`, `ready`, `signed`
std::string_view name(PendingState state);

struct Declined {
  std::string person;
  std::string reason;

  friend bool operator==(const Declined&, const Declined&) = default;
};

// A client checks that `request` has this `id`. The rest is one node's word.
struct PendingRequest {
  ByteArray<32> id;
  Bytes request;  // with all approvals that the node has; empty in a list
  PendingState state;
  std::string requester;  // as the node's policy calls them
  std::string profile;
  std::string root;
  std::string what;  // the statement in one line
  std::uint64_t since;
  std::uint64_t not_after;
  std::vector<std::string> approved_by{};
  std::vector<std::string> may_approve{};
  std::vector<Declined> declined{};

  friend bool operator==(const PendingRequest&, const PendingRequest&) = default;
};

// An approver declines with an SSHSIG in this namespace, over decline_message():
//   raw32 request id ‖ blob reason
inline constexpr std::string_view decline_namespace = "quorate-decline";
Bytes decline_message(const ByteArray<32>& id, std::string_view reason);

// The pending requests of a node's inbox on the wire: what one side writes and the other reads.

// Refuses with `too_large` beyond the limits above, and with `malformed` for an id of another
// size or one that stands twice, an unknown state, a root or profile that is no name (the profile
// may be empty), a time after the year 9999, and a text that is not printable ASCII. So all texts
// that it returns may be printed. The caller checks that `request` decodes and has the pending
// request's id.
Result<std::vector<wire::PendingRequest>> decode(const v1::Letters& message);

// Makes texts printable, and shortens the lists of names, each pending request's alike, until the
// answer fits a frame. Takes at most wire::max_pending.
v1::Letters message_of(const std::vector<wire::PendingRequest>& pending_requests);

}  // namespace quorate::wire
