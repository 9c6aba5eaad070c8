#include "client/operations/signing/inboxes.h"

#include <algorithm>
#include <map>

#include "client/rpc/node_connections.h"
#include "crypto/base/printable.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

CommandResult<Inboxes> Inboxes::open(Client& client) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  Inboxes inboxes(*quorum, client.options().timeout());
  inboxes.describe_again();
  return inboxes;
}

void Inboxes::settle(Client& client, const ceremony::EpochRecord& root,
                     const request::Request& request) {
  const CommandResult<driver::NodeConnections*> quorum = client.quorum();
  if (!quorum || letters::without_approvals(request) == request) return;
  Inboxes inboxes(**quorum, std::min(client.options().timeout(), driver::Milliseconds(2000)));
  inboxes.describe_again();
  const letters::Id id = statement::request_id(request.statement);
  for (const auto& [node, letter] :
       held_by_members(inboxes.ask_members(root, ask_about(id)), root, id)) {
    if (letter.state == inbox::State::waiting) inboxes.bring(root, request, {&node, 1});
  }
}

void Inboxes::describe_again() {
  described_ = driver::describe(*quorum_, timeout_, driver::Patience::first_failure);
}

bool Inboxes::are_too_old(const ceremony::EpochRecord& root) const {
  const auto old = std::ranges::count_if(described_, [&](const driver::NodeDescription& one) {
    return is_member(root, one.node) && one.description &&
           !one.description->features.contains(layout::inbox_feature);
  });
  return std::ssize(root.members.members) - old < root.members.threshold;
}

InboxAnswers Inboxes::ask(const driver::InboxAsk& ask) const {
  return driver::ask_inboxes(*quorum_, described_, ask, timeout_);
}

InboxAnswers Inboxes::ask_members(const ceremony::EpochRecord& root, const driver::InboxAsk& ask,
                                  std::span<const std::string> nodes) const {
  std::vector<driver::NodeDescription> asked;
  for (const driver::NodeDescription& one : described_) {
    if (is_member(root, one.node) &&
        (nodes.empty() || std::ranges::count(nodes, one.node.name) > 0))
      asked.push_back(one);
  }
  return driver::ask_inboxes(*quorum_, asked, ask, timeout_);
}

InboxAnswers Inboxes::bring(const ceremony::EpochRecord& root, const request::Request& request,
                            std::span<const std::string> nodes) const {
  driver::InboxAsk ask = ask_about(statement::request_id(request.statement));
  ask.approved = request::encode(request);
  return ask_members(root, ask, nodes);
}

void Inboxes::bring_all(const ceremony::EpochRecord& root, const request::Request& request,
                        std::span<const std::string> nodes) const {
  const request::Request bare = letters::without_approvals(request);
  bring(root, bare, nodes);
  for (const request::Evidence& evidence : request.evidence) {
    request::Request approved = bare;
    if (letters::add_approvals(approved, {&evidence, 1}, now_s())) bring(root, approved, nodes);
  }
}

bool Inboxes::collect(const ceremony::EpochRecord& root, std::span<const letters::Held> held,
                      letters::Pauses& offers, request::Request& request) const {
  const std::size_t threshold = root.members.threshold;
  const letters::Id id = statement::request_id(request.statement);
  letters::NewApprovals found = letters::new_approvals(request, held, threshold, now_s());
  std::map<std::string, bool> has_turn;
  for (const auto& [node, approval] : found.doubtful) {
    if (!has_turn.contains(node))
      has_turn[node] = offers.take_turn(node, driver::NodeConnections::now_ms());
    if (!has_turn[node]) continue;
    // Each goes alone, because a node refuses all evidence for one piece that is wrong.
    request::Request trial = letters::without_approvals(request);
    if (!request::add(trial, approval)) continue;
    const auto taken = held_by_members(bring(root, trial), root, id);
    const auto agreed = letters::new_approvals(request, taken, threshold, now_s()).agreed;
    found.agreed.insert(found.agreed.end(), agreed.begin(), agreed.end());
  }
  return letters::add_approvals(request, found.agreed, now_s());
}

driver::InboxAsk ask_about(const letters::Id& id) { return {.id = Bytes(id.begin(), id.end())}; }

bool is_member(const ceremony::EpochRecord& root, const home::RosterNode& node) {
  return std::ranges::any_of(root.members.members, [&](const ceremony::Member& member) {
    return member.identity == node.identity;
  });
}

std::vector<letters::Held> held_by_members(const InboxAnswers& answers,
                                           const ceremony::EpochRecord& root,
                                           const letters::Id& id) {
  std::vector<letters::Held> held;
  for (const driver::NodeLetters& answer : answers) {
    if (!answer.letters || !is_member(root, answer.node)) continue;
    const auto letter = std::ranges::find(*answer.letters, id, &inbox::Letter::id);
    if (letter != answer.letters->end()) held.push_back({answer.node.name, *letter});
  }
  return held;
}

bool is_unanswered(const Error& error) {
  return error.code == Code::unreachable || error.code == Code::timed_out ||
         error.code == Code::not_pinned || error.code == Code::io;
}

std::vector<NodeOutcome> failures_in(const InboxAnswers& answers) {
  std::vector<NodeOutcome> failures;
  for (const driver::NodeLetters& answer : answers) {
    if (answer.letters) continue;
    const Error& error = answer.letters.error();
    failures.push_back({answer.node.name, std::string(name(error.code)), printable(error.message)});
  }
  return failures;
}

bool fetch_approvals(Client& client, const ceremony::EpochRecord& root, request::Request& request) {
  const CommandResult<Inboxes> inboxes = Inboxes::open(client);
  if (!inboxes) return false;
  const letters::Id id = statement::request_id(request.statement);
  letters::Pauses offers(letters::Pauses::first_ms);
  return inboxes->collect(
      root, held_by_members(inboxes->ask_members(root, ask_about(id)), root, id), offers, request);
}

}  // namespace quorate::operations
