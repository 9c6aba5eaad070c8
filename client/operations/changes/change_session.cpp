#include "client/operations/changes/change_session.h"

#include <algorithm>

#include "client/changes/change_screen.h"
#include "client/changes/drafts.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/policy/sections.h"
#include "proto/ssh/sshsig.h"

namespace quorate::operations {
namespace {

const statement::Change& change_in(const LoadedRequest& loaded) {
  return std::get<statement::Change>(loaded.statement.body);
}

std::vector<std::string> names_in(const changes::Entries& entries) {
  std::vector<std::string> names;
  for (const changes::Entry& entry : entries) names.push_back(entry.name);
  return names;
}

CommandError too_few_apply(const std::string& title, const std::string& retry,
                           const std::vector<revocation::Holders>& all) {
  CommandError out{Exit::too_few, CommandCode::too_few_holders, "",
                   "when those nodes answer, run " + retry};
  std::vector<std::string> roots;
  for (const revocation::Holders& holders : all) {
    if (holders.are_enough()) continue;
    roots.push_back(holders.root.root);
    for (const auto& [member, reason] : holders.absent) {
      if (std::ranges::count(out.nodes, member, &NodeOutcome::node) == 0)
        out.nodes.push_back({member, reason.code, printable(reason.message)});
      if (reason.code == Code::field_not_allowed)
        out.next =
            "if local files override it, have their operators run `quorate-node follow DIR "
            "--tidy`; then run " +
            retry;
    }
  }
  out.what =
      title +
      " is signed, but too few nodes apply all of it, so these roots may STILL SIGN as before: " +
      joined(roots);
  return out;
}

}  // namespace

ChangeSession::ChangeSession(Client& client, rpc::NodeConnections& quorum,
                             ceremony::EpochRecord root)
    : client_(client),
      quorum_(quorum),
      root_(std::move(root)),
      nodes_(quorum, client.options().timeout()),
      exchange_(nodes_, root_.root_id()) {}

CommandResult<std::unique_ptr<ChangeSession>> ChangeSession::open(Client& client) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  rpc::ConnectedNodes connected(*quorum, client.options().timeout());
  std::vector<rpc::NodeDescription> answers;
  if (!client.followed_root()) QUORATE_CHECK(client.fetch_snapshot(connected, &answers));
  const std::optional<ceremony::EpochRecord> root = client.followed_root();
  if (!root) {
    CommandError silent =
        command_error({Code::too_few_nodes, "too few nodes with shared people and policy answered"})
            .value();
    for (const rpc::NodeDescription& answer : answers) {
      if (const auto reason = hidden_roots_reason(answer)) silent.nodes.push_back(*reason);
    }
    if (!silent.nodes.empty()) return Unexpected(std::move(silent));
    return usage("these nodes keep people and policy in their own files",
                 "use `quorate-node admit` at each, or have them follow: " +
                     manual_page("docs/run/local-files.md"));
  }
  std::unique_ptr<ChangeSession> session(new ChangeSession(client, *quorum, *root));
  session->nodes_.pass_over_silent(connected);
  session->exchange_.carry();
  QUORATE_CHECK(session->check_enough_follow());
  return session;
}

CommandResult<Done> ChangeSession::check_enough_follow() const {
  const auto is_member = [&](const home::Node& node) {
    return root_.members.find(node.identity) != nullptr;
  };
  if (std::ranges::count_if(exchange_.followers(), is_member) >= root_.members.threshold)
    return Done{};
  CommandError out =
      command_error({Code::too_few_nodes, "too few nodes returned the shared people and policy"})
          .value();
  for (const auto& [node, reason] : exchange_.problems()) {
    out.nodes.push_back(
        {node_name(client_.roster(), node), reason.code, printable(reason.message)});
    if (reason.code == Code::requester_not_allowed)
      out = {Exit::refused, CommandCode::refused, out.what, "ask an operator", out.nodes};
  }
  return Unexpected(std::move(out));
}

// Nodes close connections that were idle while somebody read or edited; they open again by
// themselves.
void ChangeSession::reconnect_after_pause() {
  if (now_s() > std::exchange(connected_s_, now_s()) + 60) quorum_.run_for(rpc::Milliseconds(2000));
}

const changes::Heads& ChangeSession::fetch_heads(const std::vector<std::string>& names) {
  reconnect_after_pause();
  changes::Entries entries;
  for (const std::string& name : names) entries.push_back({changes::EntryType::person, name});
  for (const changes::Entries& part : changes::split_into_changes(std::move(entries)))
    exchange_.fetch_heads(part);
  const changes::Heads& heads = exchange_.known().heads();
  for (const std::string& name : names) seen_heads_.emplace(name, heads.of(name).hash());
  return heads;
}

CommandResult<const changes::Heads*> ChangeSession::fetch_all() {
  exchange_.fetch_all();
  QUORATE_CHECK(check_enough_follow());
  return &exchange_.known().heads();
}

std::string ChangeSession::fetch_policy() {
  return policy::policy_of(fetch_heads({changes::policy_name}).of(changes::policy_name));
}

home::TakeSnapshot ChangeSession::snapshot_callback() {
  return [this]() -> Result<home::QuorumSnapshot> {
    CommandResult<home::QuorumSnapshot> snapshot = client_.fetch_snapshot(nodes_);
    if (!snapshot) return fail(Code::io, snapshot.error().what);
    return *std::move(snapshot);
  };
}

ChangeResult ChangeSession::with_outcome_error(ChangeResult result) const {
  const std::string id = result.request ? signing::short_id(*result.request) : "";
  const std::string title = result.request ? "change " + id : "nothing changes: what you ask for";
  const changes::ApprovalOutcome& outcome = result.outcome;
  if (!outcome.waiting.empty()) {
    std::vector<std::string> operators;
    for (const std::string& node : outcome.waiting) {
      const home::RosterNode* const known = client_.roster().find(node);
      operators.push_back((known == nullptr ? "the operator" : known->operator_name) + " (" + node +
                          ")");
    }
    const std::string count =
        outcome.lacking == operators.size() ? "" : std::to_string(outcome.lacking) + " of ";
    result.failure =
        rejection(CommandCode::pending, title + " waits for " + count + joined(operators),
                  "have them run `quorate approve " + id + "`")
            .value();
  } else if (!outcome.is_in_force()) {
    // `approve --all` offers no change that is signed.
    result.failure = too_few_apply(
        title, result.request ? "`quorate approve " + id + "`" : "the same command again",
        outcome.holders);
  } else {
    std::set<ed25519::Point> counted;
    std::map<std::string, std::string> absent;
    for (const revocation::Holders& holders : outcome.holders) {
      counted.insert(holders.counted.begin(), holders.counted.end());
      for (const auto& [member, reason] : holders.absent) absent.emplace(member, reason.message);
    }
    result.in_force = title + " is in force at " + std::to_string(counted.size()) + " nodes";
    for (const auto& [member, reason] : absent)
      result.in_force += "\n  not at " + member + ": " + printable(reason);
  }
  return result;
}

CommandResult<ChangeResult> ChangeSession::complete(const LoadedRequest& loaded) {
  reconnect_after_pause();
  std::optional<CommandError> unsigned_because;
  const auto sign_change = [&](const statement::Request& approved) -> Result<Bytes> {
    CommandResult<Signature> signature =
        sign_as_it_is(client_, root_, loaded.statement, approved, std::nullopt);
    if (signature) return std::move(signature->bytes);
    unsigned_because = std::move(signature).error();
    return fail(Code::too_few_nodes, unsigned_because->what);
  };
  auto outcome = changes::approve(
      nodes_, exchange_, {root_, now_s(), snapshot_callback(), sign_change}, loaded.request);
  if (!outcome)
    return unsigned_because ? Unexpected(*unsigned_because) : command_error(outcome.error());
  QUORATE_TRY(const changes::Entries entries, changes::decode(change_in(loaded).payload));
  return with_outcome_error(
      {statement::request_id(loaded.request.statement), names_in(entries), *std::move(outcome)});
}

// Only its own operator can make a node read a policy, so the others would keep a broken one
// waiting.
CommandResult<Done> ChangeSession::check_own_node_takes(const statement::Request& request) {
  reconnect_after_pause();
  QUORATE_TRY(const ssh::Sshsig signature, ssh::Sshsig::parse_blob(request.evidence.front().data));
  rpc::InboxCall call = inbox_call_for(statement::request_id(request.statement));
  call.approved = statement::encode(request);
  const auto responses = nodes_.query_inboxes(own_nodes(client_, signature.key), call);
  const auto refuses = [](const auto& result) {
    return !result && result.error().code == Code::field_not_allowed;
  };
  if (responses.empty() || !std::ranges::all_of(responses, refuses)) return Done{};
  return usage("your node refuses " + printable(responses.front().error().message),
               "nothing was proposed; correct the policy, and run the command again");
}

CommandResult<ChangeResult> ChangeSession::propose_one(const changes::Entries& entries,
                                                       const std::vector<Proposal>& waiting,
                                                       const ProposalParams& params) {
  const Bytes payload = changes::encode(entries);
  QUORATE_TRY(const ssh::PublicKey own, operator_key(client_, params.key));
  const std::uint64_t needed_until_s = now_s() + params.ttl_s / 3;
  for (const Proposal& same : waiting) {
    const statement::Change& change = change_in(same.loaded);
    if (change.payload != payload) continue;
    if (change.proposer == own.blob()
            ? same.loaded.statement.not_after > needed_until_s
            : is_safe_to_join(same.summary, exchange_, root_, needed_until_s))
      return approve(same, {.file = params.is_input_read ? "-" : "",
                            .key = params.key,
                            .is_confirmed = params.is_confirmed});
  }
  QUORATE_CHECK(client_.observer().confirm(
      {format_change(entries, exchange_.known().heads(), root_.members.threshold), "propose",
       params.is_confirmed, params.is_input_read}));
  QUORATE_TRY(statement::Statement statement,
              new_statement(root_, {statement::Kind::change, "", params.ttl_s,
                                    statement::Change{own.blob(), payload}}));
  QUORATE_TRY(const Path key, client_.home().approver_key(params.key));
  QUORATE_TRY(statement::Request request, make_request(client_, statement, {key}));
  if (entries.front().type == changes::EntryType::policy)
    QUORATE_CHECK(check_own_node_takes(request));
  return complete({std::move(request), std::move(statement)});
}

CommandResult<ChangeResults> ChangeSession::propose(changes::Entries drafts,
                                                    const ProposalParams& params) {
  const changes::Heads& heads = fetch_heads(names_in(drafts));
  QUORATE_CHECK(check_enough_follow());
  QUORATE_TRY(const std::vector<Proposal> waiting, proposals(""));
  std::map<std::string, std::string>
      awaited;  // by name: a change that could still replace its head
  for (const Proposal& proposal : waiting) {
    for (const changes::Entry& entry :
         changes::decode(change_in(proposal.loaded).payload).value_or(changes::Entries())) {
      if (entry.number == heads.of(entry.name).number + 1)
        awaited[entry.name] = signing::short_id(proposal.summary.id);
    }
  }
  std::vector<std::string> unchanged;
  changes::Entries changed;
  for (changes::Entry& draft : drafts) {
    if (seen_heads_.at(draft.name) != heads.of(draft.name).hash())
      return command_error(
          {Code::busy, changes::display_name(draft.name) + " has changed meanwhile"},
          "run the command again");
    if (awaited.contains(draft.name) && drafts.size() == 1)
      client_.observer().note("The change " + awaited.at(draft.name) + " of " +
                              changes::display_name(draft.name) +
                              " is still pending. Whichever is approved first cancels the other.");
    if (is_unchanged(draft, heads.of(draft.name)) && !awaited.contains(draft.name)) {
      unchanged.push_back(draft.name);
    } else {
      changed.push_back(std::move(draft));
    }
  }
  const std::vector<changes::Entries> parts =
      changes::split_into_changes(heads.next(std::move(changed)));
  for (const changes::Entries& part : parts) {
    Status checked = changes::check(part);
    if (checked) checked = heads.check_next(part, now_s());
    if (!checked) return usage(checked.error().message);
  }
  ChangeResults results;
  if (!unchanged.empty()) {
    QUORATE_TRY(auto holders,
                changes::count_holders_of_heads(nodes_, exchange_, snapshot_callback(), unchanged));
    results.push_back(
        with_outcome_error({std::nullopt, std::move(unchanged), {.holders = std::move(holders)}}));
  }
  for (const changes::Entries& part : parts) {
    QUORATE_TRY(ChangeResult result, propose_one(part, waiting, params));
    results.push_back(std::move(result));
  }
  return results;
}

CommandResult<std::vector<ChangeSession::Proposal>> ChangeSession::proposals(
    const std::string& digits) {
  std::vector<Proposal> found;
  for (signing::PendingSummary& summary :
       changes::list_proposals(nodes_, exchange_, root_, digits)) {
    std::optional<statement::Request> request =
        changes::find_proposal(nodes_, exchange_, summary.id);
    Result<statement::Statement> statement =
        statement::decode(request.value_or(statement::Request()).statement);
    if (statement && statement->root_id == root_.root_id())
      found.push_back({std::move(summary), {*std::move(request), *std::move(statement)}});
  }
  return found;
}

CommandResult<ChangeResult> ChangeSession::approve(const Proposal& proposal,
                                                   const ApprovalParams& params) {
  LoadedRequest loaded = proposal.loaded;
  const statement::Change& change = change_in(loaded);
  QUORATE_TRY(const changes::Entries entries, changes::decode(change.payload));
  QUORATE_CHECK(changes::check(entries));
  const changes::Heads& heads = fetch_heads(names_in(entries));
  QUORATE_TRY(const ssh::PublicKey own, operator_key(client_, params.key));
  for (const wire::Declined& refusal : proposal.summary.declined)
    client_.observer().warn(printable(refusal.person) + " has declined the change " +
                            signing::short_id(proposal.summary.id) + ": " +
                            utf8::printable(refusal.reason));
  if (own_nodes(client_, own).empty())
    client_.observer().warn(
        "your own node does not answer, or does not have this key as its operator's; your approval "
        "counts only there");
  if (own.blob() == change.proposer ||
      exchange_.known().find(changes::change_id(change.payload)) != nullptr)
    return complete(loaded);
  QUORATE_CHECK(heads.check_next(entries, now_s()));
  const std::string proposer = proposal.summary.requester.value_or(
      "The key " + ssh::PublicKey::fingerprint_of_blob(change.proposer) +
      ", which too few nodes know,");
  ApprovalParams approval_params = params;
  approval_params.screen = proposer + " proposes the change " +
                           signing::short_id(proposal.summary.id) + ":\n" +
                           format_change(entries, heads, root_.members.threshold);
  QUORATE_CHECK(add_approval(client_, approval_params, loaded));
  return complete(loaded);
}

std::vector<home::Node> own_nodes(const Client& client, const ssh::PublicKey& key) {
  std::vector<home::Node> own;
  for (const auto& [identity, details] : client.node_details()) {
    if (std::ranges::count(details.operator_keys, key.fingerprint()) > 0)
      own.push_back({node_name(client.roster(), identity), identity});
  }
  const auto is_of_another = [&](const home::Node& node) {
    const home::RosterNode* const known = client.roster().find(node.identity);
    return known == nullptr || known->operator_name != client.defaults().name;
  };
  // Nodes that kept local files before may have any name for their operator.
  if (std::ranges::count(client.roster().nodes, client.defaults().name,
                         &home::RosterNode::operator_name) > 0)
    std::erase_if(own, is_of_another);
  return own;
}

CommandResult<ssh::PublicKey> operator_key(const Client& client, const std::optional<Path>& key) {
  QUORATE_TRY(const Path file, client.home().approver_key(key));
  if (std::optional<ssh::PublicKey> found = public_half(file)) return *std::move(found);
  return usage(utf8::printable(file.string()) + " has no public key beside it",
               "`ssh-keygen -y -f KEY >KEY.pub` writes that file");
}

}  // namespace quorate::operations
