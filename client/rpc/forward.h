// The driver's vocabulary without Asio and protobuf. Headers that only pass connections on include
// this one:
// those two libraries cost every file that sees them seconds of compile time.

#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "proto/wire/forward.h"

namespace boost::asio {
class io_context;
}  // namespace boost::asio

namespace quorate::io {
class TlsContext;
}  // namespace quorate::io

namespace quorate::rpc {

class Connection;       // connection.h
class Link;             // node_connections.h
class NodeConnections;  // node_connections.h
class RosterUpdater;    // roster_updater.h
struct Question;        // round.h
struct UpdatedRoots;    // catching_up.h

using Milliseconds = std::chrono::milliseconds;
// What is going on, for a person: called about once a second while something is waited for.
using Progress = std::function<void(const std::string&)>;

// Which nodes don't know this client: they close its connection, or treat it as a guest.
struct Unknown {
  enum class Login { not_offered, perhaps, offered };
  std::vector<std::string> at{};
  bool is_known_elsewhere = false;  // another node has answered it as one of its clients
  Login login = Login::not_offered;

  friend bool operator==(const Unknown&, const Unknown&) = default;
};

enum class WaitPolicy {
  first_failure,  // a node that can't be reached is given up at once
  until_timeout,  // a node may still be starting
};

}  // namespace quorate::rpc
