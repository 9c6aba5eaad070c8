// One question to each of some nodes, all at once, and what they answered.

#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "client/rpc/node_connections.h"
#include "client/rpc/timer.h"
#include "crypto/base/result.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::rpc {

// For one node of the quorum; no two are for the same. Asked again when the connection breaks and
// comes back, so it must be one that may be asked twice.
struct Question {
  Link* link;
  wire::v1::Ask call;
};

// In the order of the questions. A refusal is an answer; a node that fails has an error that says
// why: `unreachable`, `not_pinned`, `timed_out`, ...
using Answers = std::vector<Result<wire::v1::Answer>>;

// Asks when it is made. `settled` is called once, by the loop, unless the round goes before that.
class Round {
 public:
  struct Options {
    Milliseconds timeout;
    WaitPolicy wait_policy;
    std::size_t enough = SIZE_MAX;  // with so many answers, the other nodes are not waited for
    std::size_t user = 0;           // NodeConnections::new_user(), for a round beside another
  };
  Round(NodeConnections& quorum, std::vector<Question> questions, Options options,
        std::function<void(Answers)> settled);
  Round(const Round&) = delete;
  Round& operator=(const Round&) = delete;
  ~Round();

  // Until the node of that question answered or failed; until now if it has done neither.
  std::uint64_t waited_ms(std::size_t i) const;

 private:
  void call(std::size_t i);
  void put_question(std::size_t i);
  void check_completion();  // after whatever happened: is anybody still awaited?
  bool is_settled() const;
  Result<wire::v1::Answer> result(std::size_t i) const;
  void settle();

  std::vector<Question> questions_;
  WaitPolicy wait_policy_;
  std::size_t enough_;
  std::size_t user_;
  std::function<void(Answers)> settled_;
  Timer deadline_;
  std::vector<std::optional<wire::v1::Answer>> answers_;
  std::vector<std::optional<Error>> failures_;  // as long as the node is out of reach
  std::uint64_t began_ms_ = NodeConnections::now_ms();
  std::vector<std::uint64_t> ended_ms_;  // when the answer came, or the failure began
};

// A round on a quorum's own loop, which it runs until everybody answered.
Answers call_all(NodeConnections& quorum, std::vector<Question> questions, Milliseconds timeout,
                 WaitPolicy wait_policy, std::size_t enough = SIZE_MAX);

}  // namespace quorate::rpc
