#include "client/changes/approval.h"

#include <algorithm>

#include "client/ceremony/handover.h"
#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "proto/ssh/sshsig.h"

namespace quorate::changes {
namespace {

struct InboxResponses {
  std::vector<signing::PendingEntry> pending_entries;
  std::optional<Error> refusal;  // the first
};

// `payload` may be empty.
InboxResponses inbox_call_for(home::Nodes& nodes, const std::vector<home::Node>& targets,
                              const signing::PendingId& id, Bytes payload) {
  auto responses = nodes.query_inboxes(targets, {{id.begin(), id.end()}, std::move(payload)});
  InboxResponses out;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    if (responses[i]) {
      const auto found = std::ranges::find(*responses[i], id, &wire::PendingRequest::id);
      if (found != responses[i]->end())
        out.pending_entries.push_back({targets[i].name, std::move(*found)});
    } else if (!out.refusal) {
      out.refusal = {responses[i].error().code,
                     targets[i].name + ": " + responses[i].error().message};
    }
  }
  return out;
}

bool is_signed_by_proposer(const statement::Request& bare) {
  const Result<statement::Statement> statement = statement::parse(bare.statement);
  const auto* const change = statement ? std::get_if<statement::Change>(&statement->body) : nullptr;
  if (change == nullptr || bare.evidence.size() != 1 ||
      bare.evidence.front().type != statement::requester_evidence)
    return false;
  const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_blob(bare.evidence.front().data);
  return signature && signature->key.blob() == change->proposer &&
         signing::has_sound_requester(bare);
}

// A request has room for 15 approvals, and a corrupt node can show as many by keys of its own. So
// those that t inboxes have come first, and then the inboxes take turns.
std::vector<statement::Evidence> approvals_by_priority(
    const statement::Request& request, std::span<const signing::PendingEntry> copies,
    const ApprovalContext& context) {
  const std::size_t threshold = context.root.members.threshold;
  std::vector<statement::Evidence> ordered =
      signing::new_approvals(request, copies, threshold, context.now_s).agreed;
  std::multimap<std::size_t, statement::Evidence> by_rank;
  for (const signing::PendingEntry& copy : copies) {
    std::size_t approval_rank = 0;
    for (statement::Evidence& approval :
         signing::new_approvals(request, {&copy, 1}, 1, context.now_s).agreed) {
      if (std::ranges::count(ordered, approval) == 0)
        by_rank.emplace(approval_rank++, std::move(approval));
    }
  }
  for (auto& [approval_rank, approval] : by_rank) ordered.push_back(std::move(approval));
  return ordered;
}

std::vector<home::Node> following_members(const ChangeExchange& exchange,
                                          const ceremony::EpochRecord& root) {
  std::vector<home::Node> members = exchange.followers();
  std::erase_if(
      members, [&](const home::Node& node) { return root.members.find(node.identity) == nullptr; });
  return members;
}

// Step 2. Adds the approvals to `request`, and returns the members that wait if too few are ready.
Result<ApprovalOutcome> exchange_approvals(home::Nodes& nodes, const ChangeExchange& exchange,
                                           const ApprovalContext& context,
                                           statement::Request& request) {
  const std::vector<home::Node> members = following_members(exchange, context.root);
  const signing::PendingId id = statement::request_id(request.statement);
  const statement::Request own = request;
  InboxResponses responses = inbox_call_for(nodes, members, id, statement::encode(own));
  if (signing::add_approvals(
          request, approvals_by_priority(own, responses.pending_entries, context), context.now_s)) {
    // A member may have been down when its operator approved. Each approval goes alone, so that a
    // wrong one costs no other.
    for (const statement::Evidence& evidence : request.evidence) {
      statement::Request single = signing::without_approvals(own);
      if (signing::add_approvals(single, {&evidence, 1}, context.now_s))
        (void)inbox_call_for(nodes, members, id, statement::encode(single));
    }
    responses.pending_entries = inbox_call_for(nodes, members, id, {}).pending_entries;
  }
  const std::size_t threshold = context.root.members.threshold;
  if (responses.pending_entries.size() < threshold) {
    return Unexpected(responses.refusal.value_or(
        Error{Code::too_few_nodes, "too few members of the root " + context.root.root +
                                       " answer and hold the change for approval; " +
                                       std::to_string(threshold) + " are needed"}));
  }
  std::vector<std::string> waiting;
  for (const auto& [node, pending] : responses.pending_entries) {
    if (pending.state == wire::PendingState::waiting) waiting.push_back(node);
  }
  const std::size_t ready = responses.pending_entries.size() - waiting.size();
  if (ready >= threshold) return ApprovalOutcome{};
  return ApprovalOutcome{std::move(waiting), threshold - ready};
}

// Step 4.
Result<std::vector<revocation::Holders>> count_change_holders(
    home::Nodes& nodes, ChangeExchange& exchange, const home::TakeSnapshot& take_snapshot,
    const ChangeExchange::NamesByChange& changes) {
  for (bool is_first = true;; is_first = false) {
    const std::map<ed25519::Point, Status> in_force = exchange.query_in_force(changes);
    QUORATE_TRY(const home::QuorumSnapshot snapshot, take_snapshot());
    // A member that waits does not count, and its hand-over may bring it a rival.
    bool has_handed_over = false;
    for (const ceremony::EpochRecord& root : snapshot.roots)
      has_handed_over |=
          is_first && !ceremony::carry_handover(nodes, snapshot, root).finished.empty();
    if (has_handed_over) continue;
    return revocation::count_holders(snapshot, [&](const home::Node& node) -> Status {
      const auto found = in_force.find(node.identity);
      if (found != in_force.end()) return found->second;
      return fail(Code::unreachable,
                  "it was not asked, because it joined the roster while this command ran");
    });
  }
}

}  // namespace

std::optional<statement::Request> find_proposal(home::Nodes& nodes, const ChangeExchange& exchange,
                                                const signing::PendingId& id) {
  for (const signing::PendingEntry& copy :
       inbox_call_for(nodes, exchange.followers(), id, {}).pending_entries) {
    statement::Request bare = signing::without_approvals(
        signing::request_in(copy.pending).value_or(statement::Request()));
    if (is_signed_by_proposer(bare)) return bare;
  }
  return std::nullopt;
}

bool is_safe_to_join(const signing::PendingSummary& proposal, const ChangeExchange& exchange,
                     const ceremony::EpochRecord& root, std::uint64_t needed_until_s) {
  const auto holds_it = [&](const home::Node& node) {
    return std::ranges::count(proposal.nodes, node.name) > 0;
  };
  return proposal.is_confirmed && proposal.not_after > needed_until_s &&
         std::ranges::all_of(following_members(exchange, root), holds_it);
}

bool ApprovalOutcome::is_in_force() const {
  return !holders.empty() && std::ranges::all_of(holders, &revocation::Holders::are_enough);
}

Result<ApprovalOutcome> approve(home::Nodes& nodes, ChangeExchange& exchange,
                                const ApprovalContext& context, const statement::Request& request) {
  QUORATE_TRY(const statement::Statement statement, statement::parse(request.statement));
  const Bytes& payload = std::get<statement::Change>(statement.body).payload;
  QUORATE_TRY(const Entries entries, decode(payload));
  const Hash id = change_id(payload);
  const auto is_published = [&] {
    exchange.carry();
    exchange.fetch_heads(entries);
    return exchange.known().find(id) != nullptr;
  };
  ApprovalOutcome outcome;
  const auto sign_and_publish = [&]() -> Status {
    statement::Request approved = request;
    QUORATE_TRY(outcome, exchange_approvals(nodes, exchange, context, approved));
    if (!outcome.waiting.empty()) return Done{};
    QUORATE_TRY(const Bytes signature, context.sign(approved));
    SignedChange change{payload, {}};
    QUORATE_INVARIANT(signature.size() == change.signature.size());
    std::ranges::copy(signature, change.signature.begin());
    return exchange.publish(change);
  };
  if (!is_published()) {
    // Nodes refuse a change that they hold, so another operator may just have been faster.
    if (const Status done = sign_and_publish(); !done && !is_published())
      return Unexpected(done.error());
    if (!outcome.waiting.empty()) return outcome;
  }
  QUORATE_TRY(outcome.holders,
              count_change_holders(nodes, exchange, context.take_snapshot, {{id, {}}}));
  return outcome;
}

std::vector<signing::PendingSummary> list_proposals(home::Nodes& nodes,
                                                    const ChangeExchange& exchange,
                                                    const ceremony::EpochRecord& root,
                                                    const std::string& digits) {
  // A node can invent any number of them, and each costs a question to all.
  constexpr std::size_t max_doubtful_of_a_node = 4;
  const std::vector<home::Node> targets = following_members(exchange, root);
  const auto responses = nodes.query_inboxes(targets, {});
  std::vector<signing::PendingEntry> copies;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    for (wire::PendingRequest& pending :
         responses[i].value_or(std::vector<wire::PendingRequest>())) {
      const bool is_match = digits.empty() ? pending.state != wire::PendingState::signed_
                                           : to_hex(pending.id).starts_with(digits);
      if (is_match && pending.root == root.root && pending.profile.empty())
        copies.push_back({targets[i].name, std::move(pending)});
    }
  }
  std::vector<signing::PendingSummary> all =
      signing::summarize_each(copies, root.members.threshold);
  std::map<std::string, std::size_t> doubtful;
  std::erase_if(all, [&](const signing::PendingSummary& summary) {
    return summary.nodes.size() < root.members.threshold &&
           ++doubtful[summary.nodes.front()] > max_doubtful_of_a_node;
  });
  std::ranges::stable_sort(all, {}, &signing::PendingSummary::since);
  return all;
}

Result<std::vector<revocation::Holders>> count_holders_of_heads(
    home::Nodes& nodes, ChangeExchange& exchange, const home::TakeSnapshot& take_snapshot,
    const std::vector<std::string>& names) {
  ChangeExchange::NamesByChange changes;
  for (const std::string& name : names)
    changes[*exchange.known().heads().of(name).change_ids.begin()].push_back(name);
  return count_change_holders(nodes, exchange, take_snapshot, changes);
}

}  // namespace quorate::changes
