// Performs the questions of signing::CatchUp: a root's newest epoch is found, and nodes that are
// behind are brought its certificates.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/home/known_roots.h"
#include "client/rpc/description.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/timer.h"
#include "client/signing/catch_up.h"

namespace quorate::rpc {

// Between the core and the wire, for every driver of it.
signing::NodeEpochState epoch_state_of(const Description& description,
                                       const ceremony::EpochRecord& root);
wire::v1::Ask epochs_call(const signing::Question& question);
signing::Reply epochs_reply(const ceremony::EpochRecord& root, const home::RosterNode& node,
                            encoding::Protocol protocol, const wire::v1::Answer& answer);

// Asks when it is made. `settled` is called once, by the loop, unless this goes before that.
class CatchingUp {
 public:
  struct Options {
    Milliseconds timeout;
    std::size_t roster_size = 0;  // both as in signing::Search
    std::uint64_t history_from = signing::no_epoch;
  };
  // Nodes that failed in `answers` are not waited for again; those that it lacks are asked.
  CatchingUp(NodeConnections& quorum, const ceremony::EpochRecord& known,
             std::vector<NodeDescription> answers, Options options,
             std::function<void()> settled = {});
  CatchingUp(const CatchingUp&) = delete;
  CatchingUp& operator=(const CatchingUp&) = delete;
  ~CatchingUp();

  // On a quorum's own loop, which it runs until it is settled.
  void run();

  const signing::CatchUp& found() const { return core_; }
  const std::vector<NodeDescription>& answers() const { return answers_; }  // as they are by now

 private:
  void listen_to(Link& link);
  void introduce(const ceremony::EpochRecord& record);
  void perform(const std::vector<signing::Question>& questions);
  void dispatch_event(const signing::CatchUpEvent& event);
  void on_answer(const Link& link, const wire::v1::Answer& answer);
  void settle();

  NodeConnections& quorum_;
  std::vector<NodeDescription> answers_;
  signing::CatchUp core_;
  std::function<void()> settled_;
  bool is_settled_ = false;
  Timer wake_;
  Timer deadline_;
};

// The descriptions as they are afterwards. Asks nothing where nobody is ahead of `known` or behind.
std::vector<NodeDescription> catch_up(NodeConnections& quorum, const ceremony::EpochRecord& known,
                                      std::vector<NodeDescription> answers, Milliseconds timeout);

// Brings the roots of a home up to date with what the nodes have described: one after the other is
// learned if it is new, caught up with, and pinned in its newest proven epoch.

struct UpdatedRoot {
  ceremony::EpochRecord record;  // also where the home is read-only, and keeps an older one
  bool is_imported = false;
  bool is_pinned = false;
  // `not_pinned` where the nodes agree on another root of this name; or why a new one was not
  // pinned.
  std::optional<Error> problem{};
  std::vector<ceremony::EpochRecord> candidates{};  // signing::CatchUp::candidates()
};

struct UpdatedRoots {
  std::map<std::string, UpdatedRoot> roots;  // without new ones that the nodes don't agree on
  std::vector<NodeDescription> answers;      // as they are afterwards
};

enum class NewRoots { pin, leave_unpinned };

class UpdatingRoots {
 public:
  struct Options {
    home::KnownRoots known;
    home::Roster roster;
    Milliseconds timeout;  // for all roots together
    NewRoots new_roots;
    std::function<bool(const ceremony::EpochRecord&)> is_wanted{};  // empty: all are
  };
  // `done` is called once, by the loop, unless this goes before that. A pin that can't be read is
  // passed over, and not replaced.
  UpdatingRoots(NodeConnections& quorum, Options options, std::vector<NodeDescription> answers,
                std::function<void(UpdatedRoots)> done);

 private:
  void next();
  bool begin(const std::string& name);
  void keep(const std::string& name);

  NodeConnections& quorum_;
  Options options_;
  std::function<void(UpdatedRoots)> done_;
  std::uint64_t began_at_ = NodeConnections::now_ms();
  std::set<std::string> names_;  // that are still to do
  std::set<std::string> split_;  // new ones, whose nodes were found in different epochs
  UpdatedRoots updated_;
  std::optional<CatchingUp> catching_up_;
  Timer step_timer_;
};

// On a quorum's own loop. Where the quorum has a keeper, the roster learns from the nodes' cards,
// new members are asked too, and each node is brought the cards that it lacks.
UpdatedRoots update_roots(NodeConnections& quorum, UpdatingRoots::Options options,
                          std::vector<NodeDescription> answers);

}  // namespace quorate::rpc
