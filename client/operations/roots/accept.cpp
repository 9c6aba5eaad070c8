#include "client/operations/roots/accept.h"

#include <map>

#include "client/ceremony/handover.h"
#include "client/home/proposals.h"
#include "client/operations/roots/lead_ceremony.h"
#include "crypto/base/hex.h"
#include "proto/ceremony/handover.h"
#include "proto/changes/governing.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/sshsig.h"

namespace quorate::operations {

using ceremony::WaitingFile;

namespace {

struct FoundCeremony {
  ceremony::Id id;
  Identities waits_at{};
  Identities open_at{};
};

CommandResult<FoundCeremony> find_ceremony(const Client& client, const QuorumSnapshot& snapshot,
                                           const std::string& typed) {
  std::map<ceremony::Id, FoundCeremony> all;
  std::vector<ceremony::Id> ids;
  Identities targets;
  const auto note = [&](const ceremony::Id& id, Identities FoundCeremony::* where) {
    ids.push_back(id);
    Identities& nodes = all.try_emplace(id, FoundCeremony{id}).first->second.*where;
    if (nodes.empty() || nodes.back() != targets.back()) nodes.push_back(targets.back());
  };
  for (const rpc::NodeDescription& answer : snapshot.answers) {
    targets.push_back(answer.node.identity);
    if (!answer.description) continue;
    for (const ceremony::Waiting& waiting : answer.description->waiting)
      note(waiting.id, &FoundCeremony::waits_at);
    for (const rpc::DescribedCeremony& described : answer.description->ceremonies) {
      if (described.state != wire::CeremonyState::aborted)
        note(id(described.proposal), &FoundCeremony::open_at);
    }
  }
  // The ceremony may wait at a node that was named, and is silent.
  if (!client.options().nodes.empty()) {
    QUORATE_CHECK(check_present(client.roster(), snapshot, targets,
                                "`quorate status` shows which nodes answer"));
  }
  const Result<ceremony::Id> id = ceremony::id_as_typed(typed, ids);
  if (id) return all.at(*id);
  return command_error(id.error(), "`quorate status` shows the pending ceremonies");
}

CommandResult<WaitingFile> fetch_waiting(Client& client, const FoundCeremony& found) {
  QUORATE_TRY(const auto answers,
              call_step(client, found.waits_at, ceremony::call::Fetch{found.id}));
  for (const StepAnswer& answer : answers) {
    if (!answer.known) continue;
    const auto summary = ceremony::show(answer.known->proposal, {}, {});
    if (summary && summary->id == found.id)
      return WaitingFile{answer.known->proposal, answer.known->administrators};
  }
  return command_error(
      {Code::ceremony_unknown, "no node has the proposal " + ceremony::short_id(found.id)});
}

CommandResult<OperatorResult> notify_nodes(Client& client, const ceremony::Id& id,
                                           const Identities& nodes, const ceremony::Call& call,
                                           const std::string& done) {
  QUORATE_TRY(std::vector<StepAnswer> answers, call_step(client, nodes, call));
  auto refused = refusals_of(
      answers, ceremony::short_id(id) + " is not " + done + " at every node that was asked");
  if (refused && (refused->nodes.size() == answers.size() || !client.options().nodes.empty()))
    return Unexpected(*std::move(refused));
  return OperatorResult{id, std::move(answers)};
}

// Else a leader could make a root forget its revocations by leaving the hand-over out.
CommandResult<Done> check_has_handover(const Client& client, const WaitingFile& file) {
  const auto proposal = ceremony::decode_proposal(file.body);
  if (!proposal || !ceremony::check(*proposal) || proposal->kind != ceremony::Kind::reshare ||
      ceremony::is_part_of(*proposal))
    return Done{};
  ClientOptions options = client.options();
  options.nodes.clear();
  QUORATE_TRY(Client of_all, Client::open(options, client.observer()));
  QUORATE_TRY(const QuorumSnapshot snapshot, take_snapshot(of_all));
  if (ceremony::is_ruled_out(rpc::snapshot_of({}, snapshot.answers), base_of(*proposal)))
    return Done{};
  return rejection(
      Code::handover_pending,
      "this reshare has no hand-over of revocations and release records to the new members, "
      "although the members may be able to make one: afterwards the "
      "root may sign for revoked people, and replace what it has released",
      "have it proposed again with this release; or, if that is intended, accept it with "
      "--without-handover");
}

CommandResult<Done> add_acceptance(const Client& client, const AcceptParams& params,
                                   WaitingFile& file) {
  QUORATE_TRY(const ceremony::Shown summary,
              ceremony::show(file.body, file.administrators, known_names(client)));
  if (!file.operator_confirmation.empty() && !params.key) return Done{};
  QUORATE_CHECK(client.observer().confirm(
      {summary.text, "accept", params.is_confirmed, params.is_input_read}));
  QUORATE_TRY(file.operator_confirmation, sign_id(client.home(), params.key, "--key",
                                                  ceremony::operator_namespace, summary.id));
  return Done{};
}

struct ToAccept {
  FoundCeremony found;
  WaitingFile file;
  ceremony::Proposal proposal;
};

// Equal for proposals of one kind, by the same people, that lead to the same members.
Bytes group_of(const ceremony::Proposal& proposal, const WaitingFile& file) {
  encoding::Writer out;
  out.str(name(proposal.kind)).u16(proposal.target.threshold);
  const Identities members = identities_of(proposal.target);
  for (const ed25519::Point& member : std::set(members.begin(), members.end()))
    out.raw(member.bytes());
  for (const Bytes& blob : file.administrators) {
    if (const auto signature = ssh::Sshsig::parse_blob(blob)) out.blob(signature->key.blob());
  }
  return std::move(out).bytes();
}

std::string warnings_after(const std::vector<ToAccept>& group,
                           const std::vector<EpochRecord>& pinned, const EpochRecord& followed) {
  std::map<std::string, EpochRecord> roots;
  for (const EpochRecord& root : pinned) roots.emplace(root.root, root);
  for (const ToAccept& item : group) {
    EpochRecord& root = roots.emplace(item.proposal.root, followed).first->second;
    root.root = item.proposal.root;
    root.members = item.proposal.target;
  }
  std::string text;
  for (const auto& [name, root] : roots) {
    if (const Status governs = changes::check_governs(roots.at(followed.root), root); !governs)
      text += "WARNING: afterwards " + governs.error().message + "\n";
  }
  return text;
}

CommandResult<Done> accept_group(Client& client, const AcceptParams& params,
                                 std::vector<ToAccept>& group,
                                 std::vector<OperatorResult>& results) {
  std::vector<ceremony::Id> ids;
  std::string screen;
  for (const ToAccept& item : group) {
    QUORATE_TRY(const ceremony::Shown summary,
                ceremony::show(item.file.body, item.file.administrators, known_names(client)));
    screen += summary.text + "\n";
    ids.push_back(summary.id);
  }
  QUORATE_TRY(const std::vector<EpochRecord> pinned, client.roots());
  if (params.followed_root) screen += warnings_after(group, pinned, *params.followed_root);
  QUORATE_CHECK(client.observer().confirm({screen, "accept all of", params.is_confirmed}));
  QUORATE_TRY(const std::vector<Bytes> confirmations,
              sign_ids(client.home(), params.key, "--key", ceremony::operator_namespace, ids));
  for (std::size_t i = 0; i < group.size(); ++i) {
    group[i].file.operator_confirmation = confirmations[i];
    QUORATE_TRY(OperatorResult result, notify_nodes(client, ids[i], group[i].found.waits_at,
                                                    call_of(group[i].file), "accepted"));
    results.push_back(std::move(result));
  }
  return Done{};
}

}  // namespace

CommandResult<OperatorResult> accept_ceremony(Client& client, const AcceptParams& params) {
  WaitingFile file = params.file.value_or(WaitingFile());
  std::string typed = params.ceremony;
  if (params.file) {
    QUORATE_TRY(const ceremony::Shown summary, ceremony::show(file.body, {}, {}));
    if (!typed.empty() && !ceremony::id_as_typed(typed, {summary.id}))
      return usage("the --from file is for another ceremony: " + to_hex(summary.id),
                   "leave the ceremony's id out, or name that ceremony's file");
    typed = to_hex(summary.id);
    if (params.sends_nothing) {
      QUORATE_CHECK(add_acceptance(client, params, file));
      return OperatorResult{summary.id, {}, std::move(file)};
    }
  }
  QUORATE_TRY(const QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_TRY(const FoundCeremony found, find_ceremony(client, snapshot, typed));
  if (found.waits_at.empty() && params.sends_nothing) {
    return rejection(CommandCode::not_waiting,
                     "no reachable node is waiting for its operator to accept " +
                         ceremony::short_id(found.id) + ", so nothing was saved",
                     "`quorate status` shows the pending ceremonies");
  }
  if (found.waits_at.empty()) return OperatorResult{.id = found.id, .open_at = found.open_at};
  (void)client.learn_roots(snapshot.answers);  // so that a root to be retired is shown by its name
  if (!params.file) {
    QUORATE_TRY(file, fetch_waiting(client, found));
  }
  if (!params.is_without_handover) QUORATE_CHECK(check_has_handover(client, file));
  if (!params.sends_nothing || params.key) QUORATE_CHECK(add_acceptance(client, params, file));
  if (params.sends_nothing) return OperatorResult{found.id, {}, std::move(file)};
  return notify_nodes(client, found.id, found.waits_at, call_of(file), "accepted");
}

CommandResult<std::vector<OperatorResult>> accept_all_ceremonies(Client& client,
                                                                 const AcceptParams& params) {
  // Else any node could put a proposal of its own between the others.
  if (client.options().nodes.empty())
    return usage("--all needs the nodes that you operate", "add --nodes NAME");
  QUORATE_TRY(const QuorumSnapshot snapshot, take_snapshot(client));
  std::map<ceremony::Id, FoundCeremony> found;
  for (const rpc::NodeDescription& answer : snapshot.answers) {
    QUORATE_CHECK(check_present(client.roster(), snapshot, {answer.node.identity},
                                "`quorate status` shows which nodes answer"));
    for (const ceremony::Waiting& waiting : answer.description->waiting)
      found.try_emplace(waiting.id, FoundCeremony{waiting.id})
          .first->second.waits_at.push_back(answer.node.identity);
  }
  std::map<Bytes, std::vector<ToAccept>> groups;
  std::vector<OperatorResult> results;
  const auto is_fatal = [&](const CommandError& error) {
    if (params.on_failure) params.on_failure(error);
    return !params.on_failure;
  };
  for (const auto& [id, entry] : found) {
    QUORATE_TRY(WaitingFile file, fetch_waiting(client, entry));
    Result<ceremony::Proposal> proposal = ceremony::decode_proposal(file.body);
    if (!proposal && params.followed_root) {
      AcceptParams alone = params;
      alone.ceremony = to_hex(id);
      const CommandResult<OperatorResult> done = accept_ceremony(client, alone);
      if (done) results.push_back(*done);
      if (!done && is_fatal(done.error())) return Unexpected(done.error());
    } else if (!proposal) {
      client.observer().note("left out: a retirement or drill; `quorate root accept " +
                             ceremony::short_id(id) + "` shows it");
    } else if (const auto checked =
                   params.is_without_handover ? Done{} : check_has_handover(client, file);
               checked) {
      groups[params.followed_root ? group_of(*proposal, file) : Bytes()].push_back(
          {entry, file, *proposal});
    } else if (is_fatal(checked.error())) {
      return Unexpected(checked.error());
    }
  }
  for (auto& [key, group] : groups) {
    const CommandResult<Done> done = accept_group(client, params, group, results);
    if (!done && is_fatal(done.error())) return Unexpected(done.error());
  }
  return results;
}

CommandResult<OperatorResult> reject_ceremony(Client& client, const std::string& typed_id,
                                              const std::optional<Path>& key) {
  QUORATE_TRY(const QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_TRY(const FoundCeremony found, find_ceremony(client, snapshot, typed_id));
  QUORATE_TRY(Bytes signature,
              sign_id(client.home(), key, "--key", ceremony::reject_namespace, found.id));
  std::set<ed25519::Point> nodes(found.waits_at.begin(), found.waits_at.end());
  nodes.insert(found.open_at.begin(), found.open_at.end());
  home::Proposals(client.home()).forget(found.id);
  return notify_nodes(client, found.id, {nodes.begin(), nodes.end()},
                      ceremony::call::Reject{found.id, std::move(signature)}, "rejected");
}

}  // namespace quorate::operations
