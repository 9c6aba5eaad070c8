#include "client/rpc/signing.h"

#include <algorithm>

#include "client/rpc/answer.h"
#include "client/rpc/catching_up.h"
#include "client/rpc/roster_updater.h"

namespace quorate::rpc {
namespace {

// Each attempt has the lane of its number.
constexpr std::size_t catching_up_lane = Link::lanes - 1;

}  // namespace

Signing::Signing(NodeConnections& quorum, const ceremony::EpochRecord& record,
                 std::set<ed25519::Point> only)
    : quorum_(quorum),
      user_(quorum.new_user()),
      only_(std::move(only)),
      record_(quorum.newest(record)),
      wake_(quorum.loop()),
      deadline_(quorum.loop()),
      each_second_(quorum.loop()) {
  for (const auto& link : quorum_.links()) {
    if (!may_call(*link)) continue;
    const home::RosterNode& node = link->node();
    if (const auto* member = record.members.find(node.identity)) {
      names_.emplace(member->index, node.name);
    }
    if (const auto* member = record_.members.find(node.identity)) {
      links_.emplace(member->index, link.get());
    }
    listen_to(*link);
  }
  // A member that can't be reached may have moved, and the others may know where to.
  const auto is_lost = [](const auto& entry) { return entry.second->problem().has_value(); };
  if (std::ranges::any_of(links_, is_lost)) quorum_.request_cards();
  if (lacks_members() && quorum_.roster_updater() != nullptr &&
      quorum_.roster_updater()->meets_new_members())
    quorum_.request_cards();
}

Signing::~Signing() {
  if (follower_ && !end_) quorum_.uncount_signing();
  quorum_.forget(user_);
}

void Signing::listen_to(Link& link) {
  link.listen({[this, &link](const std::string& reason) {
                 const ed25519::Point& identity = link.node().identity;
                 if (record_.members.find(identity) != nullptr) quorum_.request_cards();
                 if (!follower_) return;
                 dispatch_event(signing::EpochLost{identity, reason});
                 // Waiting helps where a node is down, but not where all of them reject this
                 // client.
                 const auto is_futile = [this](const auto& other) {
                   return !may_call(*other) || (other->rejection() && other->problem());
                 };
                 if (others_.empty() && std::ranges::all_of(quorum_.links(), is_futile))
                   dispatch_event(signing::Deadline{});
               },
               [this, &link] {
                 const ed25519::Point& identity = link.node().identity;
                 if (follower_) {
                   dispatch_event(signing::EpochReconnected{identity});
                 } else if (const auto* member = record_.members.find(identity)) {
                   send_commit_call(member->index);
                 }
               }},
              user_);
}

Link& Signing::link_to(const ed25519::Point& node) {
  Link* link = quorum_.find(node);
  if (link == nullptr) {
    const auto other = std::ranges::find(others_, node, &home::RosterNode::identity);
    link = other != others_.end() ? &quorum_.add(*other) : &quorum_.reach(node);
  }
  // Also where another signing has added it.
  if (!link->has_listener(user_)) listen_to(*link);
  return *link;
}

void Signing::introduce(const ceremony::EpochRecord& record) {
  if (!only_.empty()) return;
  for (const home::RosterNode& node : quorum_.introduced(record))
    dispatch_event(signing::Introduced{node.identity, node.name});
}

signing::Observer Signing::observer() {
  if (recorder_ == nullptr) return {};
  return {[this](std::uint64_t now_ms, const signing::Task& task) {
            recorder_->begin(now_ms, task, quorum_.latencies());
          },
          [this](std::uint64_t now_ms, const auto& event, const auto& actions) {
            recorder_->event(now_ms, event, actions);
          }};
}

// Nobody waits for the features: until they are known, answers are full.
bool Signing::wants_brief(const signing::Task& task) {
  if (task.verdicts != ledger::Use::kept || !record_.signs_in_sessions() ||
      !quorum_.may_request_brief())
    return false;
  for (const auto& [member_id, link] : links_) link->learn_features();
  return std::ranges::any_of(
      links_, [](const auto& entry) { return entry.second->offers(encoding::brief_feature); });
}

void Signing::fetch_commitments() {
  for (const auto& [member_id, link] : links_) {
    const auto& identity = link->node().identity;
    if (quorum_.commitments().count(NodeConnections::now_ms(), record_.root_id(), identity) > 0)
      continue;
    called_early_[member_id] = NodeConnections::now_ms();
    send_commit_call(member_id);
  }
}

void Signing::send_commit_call(Identifier member) {
  if (!record_.signs_in_sessions()) return;
  links_.at(member)->call(
      commit_call(record_),
      [this, member](const wire::v1::Answer& answer) { on_answer(member, answer); }, lane(0));
}

Status Signing::begin(signing::Task task, Bytes request, Milliseconds timeout,
                      std::function<void(SigningEnd)> ended) {
  request_ = std::move(request);
  first_ = task.first;
  signing::Names all;
  for (const auto& link : quorum_.links()) {
    if (may_call(*link)) all.emplace(link->node().identity, link->node().name);
  }
  for (const home::RosterNode& node : others_) all.emplace(node.identity, node.name);
  if (task.record != record_) task = signing::in_epoch(std::move(task), record_, all);
  if (recorder_ != nullptr) task.verdicts = ledger::Use::handed_on;
  task.wants_brief = wants_brief(task);
  task.spreads_load = recorder_ == nullptr && quorum_.has_many_signings();  // no recording has it
  QUORATE_TRY(follower_, signing::Follower::make(std::move(task), std::move(all),
                                                 quorum_.latencies(), observer()));
  quorum_.count_signing();
  if (lacks_members() && quorum_.roster_updater() != nullptr &&
      quorum_.roster_updater()->meets_new_members())
    follower_->expect_introductions();
  ended_ = std::move(ended);
  deadline_.after(timeout, [this] { dispatch_event(signing::Deadline{}); });

  std::map<Identifier, signing::CachedCommitment> pairs =
      quorum_.commitments().take(NodeConnections::now_ms(), record_);
  std::erase_if(pairs, [this](const auto& entry) { return !links_.contains(entry.first); });
  for (const auto& [member_id, pair] : early_) pairs.insert_or_assign(member_id, pair);
  std::vector<signing::EpochLost> lost;
  for (const auto& link : quorum_.links()) {
    if (link->problem() && may_call(*link))
      lost.push_back({link->node().identity, link->problem()->message});
  }
  dispatch_event(signing::Start{std::move(pairs)});
  for (const signing::EpochLost& event : lost) dispatch_event(event);
  return Done{};
}

Result<SigningEnd> Signing::finish(signing::Task task, Bytes request, Milliseconds timeout,
                                   const Progress& progress) {
  std::optional<SigningEnd> out;
  QUORATE_CHECK(begin(std::move(task), std::move(request), timeout,
                      [&](SigningEnd end) { out = std::move(end); }));
  report_each_second(progress);
  quorum_.run_until([&] { return out.has_value(); });
  each_second_.cancel();
  return *std::move(out);
}

// By another turn of the loop: whoever is told may end this, and its links with it.
void Signing::conclude(SigningEnd how) {
  end_ = std::move(how);
  quorum_.uncount_signing();
  wake_.cancel();
  deadline_.soon([this] {
    quorum_.commitments().give_back(follower_->task().record, follower_->leftovers());
    if (const auto* proven = follower_->proven()) quorum_.follow(proven->record);
    if (RosterUpdater* const updater = quorum_.roster_updater()) {
      updater->learn(quorum_);
      updater->warn_of_unknown_members(quorum_.newest(record_));
    }
    const auto ended = std::exchange(ended_, {});
    ended(*std::move(end_));
  });
}

void Signing::dispatch_event(const signing::EpochEvent& event) {
  if (end_) return;
  for (signing::EpochAction& action : follower_->handle(NodeConnections::now_ms(), event)) {
    std::visit([this](auto& alternative) { perform(std::move(alternative)); }, action);
  }
}

void Signing::perform(signing::EpochCall&& action) {
  Link& link = link_to(action.node);
  const auto attempt =
      static_cast<std::uint32_t>(action.attempt);  // so the callback is not allocated
  auto* const sign = std::get_if<signing::RequestPartial>(&action.what);
  if (sign != nullptr && !link.offers(encoding::brief_feature)) sign->is_brief = false;
  // Asked already, before there was a coordinator? Then that answer serves.
  if (sign == nullptr && link.is_awaited(lane(attempt))) return;
  const ceremony::EpochRecord& record = follower_->record_of(attempt);
  const Identifier member = record.members.find(action.node)->index;
  link.call(
      sign != nullptr ? signing_call(record, request_, *sign, first_) : commit_call(record),
      [this, attempt, member](const wire::v1::Answer& answer) {
        dispatch_event(signing::EpochAnswered{
            attempt, signing_event(follower_->record_of(attempt), member, answer)});
      },
      lane(attempt));
}

void Signing::perform(const signing::Question& action) {
  Link& link = link_to(action.node);
  link.call(
      epochs_call(action),
      [this, &link](const wire::v1::Answer& answer) {
        const signing::Reply reply = epochs_reply(record_, link.node(), link.protocol(), answer);
        const auto* const state = std::get_if<signing::NodeEpochState>(&reply.what);
        if (state != nullptr && state->record) introduce(*state->record);
        dispatch_event(reply);
      },
      lane(catching_up_lane));
}

void Signing::perform(const signing::WakeAt& action) {
  const std::uint64_t now = NodeConnections::now_ms();
  wake_.after(Milliseconds(action.time_ms > now ? action.time_ms - now : 0),
              [this] { dispatch_event(signing::EpochTick{}); });
}

void Signing::on_answer(Identifier member, const wire::v1::Answer& answer) {
  const signing::Event event = signing_event(record_, member, answer);
  if (follower_) {
    dispatch_event(signing::EpochAnswered{0, event});
    return;
  }
  // A refusal is not kept: the coordinator asks again, and is told then.
  const auto* arrived = std::get_if<signing::CommitmentsArrived>(&event);
  if (arrived == nullptr || arrived->fresh.pairs.empty()) return;
  if (arrived->fresh.pairs.front().signer != member) return;  // nonsense is the same as nothing
  const std::uint64_t now = NodeConnections::now_ms();
  if (const auto early_call = called_early_.find(member); early_call != called_early_.end()) {
    quorum_.latencies().record(links_.at(member)->node().identity, now - early_call->second);
  }
  early_.insert_or_assign(
      member, signing::CachedCommitment{arrived->fresh.pairs.front(), arrived->fresh.boot, now});
}

void Signing::report_each_second(const Progress& progress) {
  if (!progress) return;
  each_second_.after(std::chrono::seconds(1), [this, progress] {
    progress("waiting for " + quorum_.awaited());
    report_each_second(progress);
  });
}

}  // namespace quorate::rpc
