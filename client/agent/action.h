// The actions that the agent's core asks for, and their results.
//
// A signature takes two jobs, each with its own time limit. The first makes the request, for which a
// person may have to touch a key. The second sends it to the quorum, and can be repeated unattended.

#pragma once

#include <string>
#include <variant>
#include <vector>

#include "client/agent/params.h"

namespace quorate::agent {

using ConnectionId = std::uint64_t;  // from 1, never used again
// A connection has one job at most, under its own id. The certificate for logins is everybody's.
using JobId = ConnectionId;
inline constexpr JobId login_job = 0;

inline constexpr std::uint64_t touch_wait_ms = 60'000;

struct Time {
  std::uint64_t monotonic_ms;
  std::uint64_t wall_s;
};

struct MakeRequest {
  std::string root;
  Params params;
};
struct SendRequest {
  Bytes request;
};
using Job = std::variant<MakeRequest, SendRequest>;

enum class Ending : std::uint8_t { done, refused, unreachable, pending };
struct JobEnd {
  Ending ending;
  std::string words = {};  // for a person
  Bytes bytes = {};        // the request; or what the root signed
  Bytes signature = {};    // a blob
};

struct Reply {
  ConnectionId connection;
  Bytes message;
};
// To the agent behind, on a connection that is this client's alone: bindings hold for one.
struct PassOn {
  ConnectionId connection;
  Bytes message;
};
struct Start {
  JobId id;
  Job job;
};
struct Cancel {  // its end is not reported then
  JobId id;
};
struct Log {
  std::string words;
};
// The protocol's refusal has no reason: that goes to the client's terminal.
struct Tell {
  ConnectionId connection;
  std::string words;
};
using Action = std::variant<Reply, PassOn, Start, Cancel, Log, Tell>;
using Actions = std::vector<Action>;

}  // namespace quorate::agent
