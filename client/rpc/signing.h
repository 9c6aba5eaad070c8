// Performs the actions of signing::Follower on connections and timers. Decides nothing. Commitments
// that a request did not need serve the next one on the same NodeConnections, which is then one
// round trip; a quorum that signs for the first time asks all nodes, and goes on with the first
// that answer.
// An epoch that one request has followed is where the next on these connections begins. Many may be
// under way on them at once.
//
//   Signing signing(*quorum, record);
//   signing.fetch_commitments();                   while the evidence is still being made
//   quorum->run_until_readable(evidence.output());
//   signing.finish(task, request, timeout)

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <variant>

#include "client/rpc/node_connections.h"
#include "client/rpc/timer.h"
#include "client/signing/follower.h"
#include "client/signing/recording.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::rpc {

using SigningEnd = std::variant<signing::Finished, signing::Failed>;

class Signing {
 public:
  // Of the record's members, those that the quorum has links to are asked. Unless `only` is empty,
  // nobody else is asked anything, in whatever epoch.
  Signing(NodeConnections& quorum, const ceremony::EpochRecord& record,
          std::set<ed25519::Point> only = {});
  ~Signing();
  Signing(const Signing&) = delete;
  Signing& operator=(const Signing&) = delete;

  // What goes into the coordinator is told to it from finish() on. It outlives that call. Verdicts
  // are then handed on, whatever the task says.
  void record_to(recording::ClientRecorder& recorder) { recorder_ = &recorder; }

  // Nodes that are connected to only if the root turns out to have moved. Before begin().
  void set_extra_nodes(std::vector<home::RosterNode> nodes) { others_ = std::move(nodes); }

  // Asks every member for a commitment. What has come when finish() is called is used there.
  void fetch_commitments();

  // For signing::Task: the members that can be asked, of the record that was given.
  std::map<frost::Identifier, std::string> names() const { return names_; }

  // `request` is what every `sign` carries. `ended` is called once, by the loop, with the signature
  // or a reason why not, unless the Signing goes before that; it may destroy the Signing. Once.
  // Fails as Coordinator::make() does.
  Status begin(signing::Task task, Bytes request, Milliseconds timeout,
               std::function<void(SigningEnd)> ended);
  // begin(), on a quorum's own loop, which it runs until the end.
  Result<SigningEnd> finish(signing::Task task, Bytes request, Milliseconds timeout,
                            const Progress& progress);

  // After the end: of which epoch that speaks, and what there is to pin.
  const signing::Follower& followed() const { return *follower_; }

 private:
  using Identifier = frost::Identifier;

  std::size_t lane(std::size_t number) const { return user_ * Link::lanes + number; }
  bool may_call(const Link& link) const {
    return only_.empty() || only_.contains(link.node().identity);
  }
  void listen_to(Link& link);
  Link& link_to(const ed25519::Point& node);
  void introduce(const ceremony::EpochRecord& record);
  bool lacks_members() const {
    return only_.empty() && links_.size() < record_.members.members.size();
  }
  signing::Observer observer();
  bool wants_brief(const signing::Task& task);
  void dispatch_event(const signing::EpochEvent& event);
  void perform(signing::EpochCall&& action);
  void perform(const signing::Question& action);
  void perform(const signing::WakeAt& action);
  void perform(signing::Finished&& action) { conclude(std::move(action)); }
  void perform(signing::Failed&& action) { conclude(std::move(action)); }
  void conclude(SigningEnd how);
  void send_commit_call(Identifier member);
  void on_answer(Identifier member, const wire::v1::Answer& answer);
  void report_each_second(const Progress& progress);

  NodeConnections& quorum_;
  std::size_t user_;  // of its links
  std::set<ed25519::Point> only_;
  std::map<Identifier, std::string> names_;
  ceremony::EpochRecord record_;  // to begin with
  std::vector<home::RosterNode> others_;
  Bytes request_;
  Bytes first_;                                            // of the task
  std::map<Identifier, Link*> links_;                      // of its members
  std::map<Identifier, std::uint64_t> called_early_;       // when
  std::map<Identifier, signing::CachedCommitment> early_;  // before there was a coordinator
  std::optional<signing::Follower> follower_;
  recording::ClientRecorder* recorder_ = nullptr;  // off, unless somebody asks
  std::function<void(SigningEnd)> ended_;          // until it was called
  std::optional<SigningEnd> end_;
  Timer wake_;
  Timer deadline_;
  Timer each_second_;
};

}  // namespace quorate::rpc
