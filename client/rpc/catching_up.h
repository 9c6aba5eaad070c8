// Performs the questions of epochs::CatchUp: a root's newest epoch is found, and nodes that are
// behind are brought its certificates.

#pragma once

#include <functional>
#include <vector>

#include "client/rpc/description.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/timer.h"
#include "client/signing/catch_up.h"

namespace quorate::driver {

// Between the core and the wire, for every driver of it.
epochs::Standing standing_of(const Description& description, const ceremony::EpochRecord& root);
wire::v1::Ask epochs_ask(const epochs::Question& question);
epochs::Reply epochs_reply(const ceremony::EpochRecord& root, const home::RosterNode& node,
                           layout::Protocol protocol, const wire::v1::Answer& answer);

// Asks when it is made. `settled` is called once, by the loop, unless this goes before that.
class CatchingUp {
 public:
  struct Terms {
    Milliseconds timeout;
    std::size_t roster_size = 0;  // both as in epochs::Search
    std::uint64_t history_from = epochs::no_epoch;
  };
  // Nodes that failed in `answers` are not waited for again; those that it lacks are asked.
  CatchingUp(NodeConnections& quorum, const ceremony::EpochRecord& known,
             std::vector<NodeDescription> answers, Terms terms, std::function<void()> settled = {});
  CatchingUp(const CatchingUp&) = delete;
  CatchingUp& operator=(const CatchingUp&) = delete;
  ~CatchingUp();

  // On a quorum's own loop, which it runs until it is settled.
  void run();

  const epochs::CatchUp& found() const { return core_; }
  const std::vector<NodeDescription>& answers() const { return answers_; }  // as they are by now

 private:
  void listen_to(Link& link);
  void introduce(const ceremony::EpochRecord& record);
  void perform(const std::vector<epochs::Question>& questions);
  void tell(const epochs::News& news);
  void on_answer(const Link& link, const wire::v1::Answer& answer);
  void settle();

  NodeConnections& quorum_;
  std::vector<NodeDescription> answers_;
  epochs::CatchUp core_;
  std::function<void()> settled_;
  bool is_settled_ = false;
  Timer wake_;
  Timer deadline_;
};

// The descriptions as they are afterwards. Asks nothing where nobody is ahead of `known` or behind.
std::vector<NodeDescription> catch_up(NodeConnections& quorum, const ceremony::EpochRecord& known,
                                      std::vector<NodeDescription> answers, Milliseconds timeout);

}  // namespace quorate::driver
