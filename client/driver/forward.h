// The driver's vocabulary without Asio and protobuf. Headers that only pass connections on include this one:
// those two libraries cost every file that sees them seconds of compile time.

#pragma once

#include <chrono>
#include <functional>
#include <string>

namespace quorate::wire::v1 {
class AccessTerms;
class Answer;
class Description;
}  // namespace quorate::wire::v1

namespace quorate::driver {

class Link;             // link.h
class NodeConnections;  // node_connections.h
struct Question;        // round.h
struct UpdatedRoots;    // updating_roots.h

using Milliseconds = std::chrono::milliseconds;
// What is going on, for a person: called about once a second while something is waited for.
using Progress = std::function<void(const std::string&)>;

enum class Patience {
  first_failure,  // a node that can't be reached is given up at once
  until_timeout,  // a node may still be starting
};

}  // namespace quorate::driver
