#include "client/operations/requests/approve.h"

#include <algorithm>
#include <array>

#include "client/home/files.h"
#include "client/operations/base/validity.h"
#include "client/operations/releases/sign_files.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/io/ssh_keygen.h"
#include "proto/statement/statement.h"

namespace quorate::operations {
namespace {

CommandResult<Done> refuse_own(const statement::Request& request, const ssh::PublicKey& key) {
  if (!is_requester(request, key)) return Done{};
  return command_error(Error{Code::approval_by_requester,
                             "the key " + key.fingerprint() +
                                 " asked for this: nobody can approve their own request"},
                       "have somebody else approve it; --key names another person's key");
}

CommandResult<statement::Approval> draft(const LoadedRequest& loaded, const std::string& expires,
                                         std::uint64_t now) {
  QUORATE_TRY(const std::uint64_t period, parse_period(expires));
  if (period == 0 || period > statement::longest_approval_s) {
    return usage("--expires is " + expires +
                 ", but an approval is valid for at most 7d, and for more than 0s");
  }
  // An approval is of no use after the request has expired.
  const std::uint64_t end = std::min(now + period, loaded.statement.not_after);
  return statement::Approval{
      statement::request_id(loaded.request.statement), loaded.statement.root_id, now, end, {}};
}

std::string screen_of(const LoadedRequest& loaded, const Fields& names,
                      const statement::Approval& approval, const std::string& approver) {
  Fields fields = fields_of(loaded, approval.time);
  fields.emplace_back("you approve with", approver);
  fields.emplace_back("and that counts until", statement::utc(approval.expires) + " (" +
                                                   relative(approval.expires, approval.time) + ")");
  return (names.empty()
              ? ""
              : "What the nodes report about this request:\n\n" + formatted(names) + "\n") +
         "This request waits for your approval. Names and labels in it are its requester's "
         "claims.\n\n" +
         formatted(fields) + "\n";
}

struct SignedApproval {
  statement::Approval approval;
  statement::Evidence evidence;
  std::string fingerprint;
};

CommandResult<SignedApproval> read_and_approve(const home::Home& home, const Observer& observer,
                                               const LoadedRequest& loaded, const Fields& names,
                                               const ApprovalParams& params) {
  const std::uint64_t now = now_s();
  if (const Status status = statement::check_time(loaded.statement, now); !status) {
    return command_error(status.error(), "have its requester make the request again");
  }
  if (params.own) QUORATE_CHECK(check_same_content(loaded.statement, *params.own));
  QUORATE_TRY(const Path key, home.approver_key(params.key));
  // Checked here too, so that nobody touches a key or types a passphrase for nothing.
  const std::optional<ssh::PublicKey> known = public_half(key);
  if (known) QUORATE_CHECK(refuse_own(loaded.request, *known));
  QUORATE_TRY(statement::Approval approval, draft(loaded, params.expires, now));
  const std::string screen =
      !params.screen.empty() ? params.screen
                             : screen_of(loaded, names, approval,
                                         known ? "the key " + known->fingerprint() : key.string());
  // The approval includes the hash of this screen: the approver signs what they saw.
  QUORATE_CHECK(observer.confirm({screen, "approve", params.is_confirmed, params.file == "-"}));

  approval.shown = statement::shown_hash(screen);
  const auto encoded = statement::encode(approval);
  Bytes data(encoded.begin(), encoded.end());
  QUORATE_TRY(const ssh::Sshsig sshsig,
              io::sign_with_ssh_keygen({std::string(statement::approval_namespace), key, data}));
  QUORATE_CHECK(refuse_own(loaded.request, sshsig.key));
  append(data, sshsig.blob());
  return SignedApproval{
      approval, {statement::approval_evidence, std::move(data)}, sshsig.key.fingerprint()};
}

CommandResult<Done> check_unsigned(const WaitingRequest& waiting) {
  if (waiting.summary.state != wire::PendingState::signed_) return Done{};
  const std::string digits = signing::short_id(waiting.summary.id);
  return rejection(CommandCode::already_signed, "the request " + digits + " is signed already",
                   "`quorate request show " + digits + "` says who approved it");
}

// A node can invent any number of pending requests, and each costs questions to all.
constexpr std::size_t max_doubtful_requests = 4;
constexpr rpc::Milliseconds reconnection_wait(2'000);

struct Listing {
  Inboxes inboxes;
  std::vector<NodeOutcome> failures;
  std::vector<std::pair<ceremony::EpochRecord, signing::PendingSummary>>
      requests;              // the oldest first
  std::size_t doubtful = 0;  // of those that were wanted
};

Unexpected<CommandError> no_listing(const InboxAnswers& answers) {
  const auto has_code = [&](Code code) {
    return std::ranges::any_of(answers, [&](const rpc::NodeInbox& response) {
      return !response.pending_requests && response.pending_requests.error().code == code;
    });
  };
  CommandError error{Exit::too_few, Code::too_few_nodes,
                     "too few nodes listed their pending requests", "`quorate doctor` says why"};
  if (has_code(Code::unknown_kind) && !has_code(Code::unreachable) && !has_code(Code::timed_out)) {
    error = {Exit::refused, CommandCode::no_inbox,
             "the nodes run an older release and do not relay requests",
             "have the requester send the request's file, and give that instead of an ID"};
  }
  error.nodes = failures_in(answers);
  return Unexpected(std::move(error));
}

CommandResult<Listing> take_listing(Client& client) {
  QUORATE_TRY(const Inboxes inboxes, Inboxes::open(client));
  QUORATE_CHECK(client.learn_roots(inboxes.described()));
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  const InboxAnswers answers = inboxes.call({});
  Listing out{inboxes, failures_in(answers), {}};
  bool has_enough = out.failures.empty();
  for (const ceremony::EpochRecord& root : roots) {
    std::vector<signing::PendingEntry> copies;
    std::size_t answered = 0;
    for (const rpc::NodeInbox& answer : answers) {
      if (!answer.pending_requests || !is_member(root, answer.node)) continue;
      ++answered;
      for (const wire::PendingRequest& pending : *answer.pending_requests) {
        if (pending.root == root.root) copies.push_back({answer.node.name, pending});
      }
    }
    has_enough = has_enough || answered >= root.members.threshold;
    for (signing::PendingSummary& summary : signing::summarize_each(copies, root.members.threshold))
      out.requests.emplace_back(root, std::move(summary));
  }
  if (!has_enough) return no_listing(answers);
  std::ranges::stable_sort(out.requests, {}, [](const auto& entry) { return entry.second.since; });
  return out;
}

// None unless a threshold of members hold it. Else `failures` gets their reasons.
std::optional<WaitingRequest> fetch_waiting(const Inboxes& inboxes,
                                            const ceremony::EpochRecord& root,
                                            const signing::PendingId& id,
                                            std::vector<NodeOutcome>& failures) {
  const std::size_t threshold = root.members.threshold;
  auto copies = stored_by_members(inboxes.call_members(root, inbox_call_for(id)), root, id);
  std::optional<statement::Request> request = signing::request_of(copies);
  if (!request) return std::nullopt;
  Result<statement::Statement> statement = statement::decode(request->statement);
  if (!statement || statement->root_id != root.root_id()) return std::nullopt;
  if (copies.size() < threshold) {
    const InboxAnswers answers = inboxes.bring(root, *request);
    copies = stored_by_members(answers, root, id);
    request = signing::request_of(copies);
    if (!request || copies.size() < threshold) {
      failures = failures_in(answers);
      return std::nullopt;
    }
  }
  return WaitingRequest{inboxes,
                        root,
                        {*std::move(request), *std::move(statement)},
                        signing::summarize(copies, threshold)};
}

std::vector<WaitingRequest> fetch_listed(Listing& listing, const IsWanted& is_wanted) {
  std::vector<WaitingRequest> found;
  for (const auto& [root, summary] : listing.requests) {
    if (!is_wanted(root, summary)) continue;
    if (summary.nodes.size() < root.members.threshold && ++listing.doubtful > max_doubtful_requests)
      continue;
    if (auto waiting = fetch_waiting(listing.inboxes, root, summary.id, listing.failures))
      found.push_back(*std::move(waiting));
  }
  return found;
}

CommandResult<Delivered> check_delivered(
    const WaitingRequest& waiting, const InboxAnswers& answers, const std::string& description,
    const std::function<bool(const wire::PendingRequest&)>& shows_it) {
  const ceremony::EpochRecord& root = waiting.root;
  std::vector<signing::PendingEntry> copies = stored_by_members(answers, root, waiting.summary.id);
  std::erase_if(copies, [&](const signing::PendingEntry& copy) { return !shows_it(copy.pending); });
  std::vector<NodeOutcome> others = failures_in(answers);
  std::size_t against = 0;
  for (const rpc::NodeInbox& answer : answers) {
    if (std::ranges::count(copies, answer.node.name, &signing::PendingEntry::node) > 0) continue;
    if (answer.pending_requests)
      others.push_back(
          {answer.node.name, CommandCode::not_kept, "it did not store " + description});
    if (answer.pending_requests || !is_unanswered(answer.pending_requests.error())) ++against;
  }
  if (copies.size() >= root.members.threshold)
    return Delivered{signing::summarize(copies, root.members.threshold), std::move(others)};
  if (against + root.members.threshold > root.members.members.size())
    return Unexpected(
        CommandError{Exit::refused, CommandCode::refused, "the nodes did not accept " + description,
                     "`quorate request show " + signing::short_id(waiting.summary.id) +
                         "` says who may approve; --key names another key of yours",
                     std::move(others)});
  return Unexpected(CommandError{
      Exit::too_few, Code::too_few_nodes, "too few nodes have accepted " + description,
      "run the same command again when `quorate status` shows them", std::move(others)});
}

// Puts `call` to the root's members. Fails unless the pending requests of a threshold then show the
// answer, which messages call `description`.
CommandResult<Delivered> deliver(Client& client, const WaitingRequest& waiting,
                                 const rpc::InboxCall& call, const std::string& description,
                                 const std::function<bool(const wire::PendingRequest&)>& shows_it) {
  const auto attempt = [&] {
    return check_delivered(waiting, waiting.inboxes.call_members(waiting.root, call), description,
                           shows_it);
  };
  CommandResult<Delivered> first = attempt();
  if (first || first.error().exit != Exit::too_few) return first;
  // Nodes close connections that were idle while the approver read; they open again by themselves.
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  quorum->run_for(reconnection_wait);
  return attempt();
}

}  // namespace

CommandResult<Approved> approve_request(const ClientOptions& options, const Observer& observer,
                                        const ApprovalParams& params) {
  QUORATE_TRY(LoadedRequest loaded, load_request(params.file));
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  QUORATE_TRY(const SignedApproval approval, read_and_approve(home, observer, loaded, {}, params));
  QUORATE_CHECK(statement::add_evidence(loaded.request, approval.evidence));
  QUORATE_TRY(SavedRequest saved,
              save_request({loaded.request, params.output.value_or(params.file)}, Overwrite::yes));
  return Approved{std::move(saved), approval.approval, approval.fingerprint};
}

CommandResult<ApprovedAtNodes> approve_waiting(Client& client, const WaitingRequest& waiting,
                                               const ApprovalParams& params) {
  QUORATE_CHECK(check_unsigned(waiting));
  QUORATE_TRY(const SignedApproval approval,
              read_and_approve(client.home(), client.observer(), waiting.loaded,
                               names_of(waiting.summary), params));
  statement::Request approved = waiting.loaded.request;
  QUORATE_CHECK(statement::add_evidence(approved, approval.evidence));
  const auto has_it = [&](const wire::PendingRequest& pending) {
    if (pending.state != wire::PendingState::waiting)
      return true;  // nodes need not keep a surplus one
    const std::optional<statement::Request> stored = signing::request_in(pending);
    return stored && std::ranges::count(stored->evidence, approval.evidence) > 0;
  };
  rpc::InboxCall call = inbox_call_for(waiting.summary.id);
  call.approved = statement::encode(approved);
  QUORATE_TRY(Delivered delivered, deliver(client, waiting, call, "your approval", has_it));
  return ApprovedAtNodes{std::move(delivered), approval.approval, approval.fingerprint};
}

CommandResult<DeclinedAtNodes> decline_waiting(Client& client, const DeclineParams& params) {
  const std::optional<std::string> digits = signing::parse_pending_id(params.id);
  if (!digits)
    return usage("`" + printable(params.id) + "` is not a request ID: expected 4 to 64 hex digits",
                 "`quorate request list` shows them");
  if (params.reason.size() > wire::max_reason_length)
    return usage("--reason has more than " + std::to_string(wire::max_reason_length) + " bytes");
  QUORATE_TRY(const Path key, client.home().approver_key(params.key));
  QUORATE_TRY(const WaitingRequest waiting, find_waiting(client, *digits));
  QUORATE_CHECK(check_unsigned(waiting));
  QUORATE_TRY(const ssh::Sshsig sshsig,
              io::sign_with_ssh_keygen({std::string(wire::decline_namespace), key,
                                        wire::decline_message(waiting.summary.id, params.reason)}));
  rpc::InboxCall call = inbox_call_for(waiting.summary.id);
  call.decline = wire::Decline{params.reason, sshsig.blob()};
  QUORATE_TRY(Delivered delivered, deliver(client, waiting, call, "your decline",
                                           [](const wire::PendingRequest& pending) {
                                             return !pending.declined.empty();
                                           }));
  return DeclinedAtNodes{std::move(delivered), sshsig.key.fingerprint()};
}

std::optional<std::string> typed_request_id(const Path& argument) {
  return home::is_there(argument) ? std::nullopt : signing::parse_pending_id(argument.string());
}

CommandResult<std::vector<signing::PendingSummary>> list_waiting(Client& client) {
  QUORATE_TRY(const Listing listing, take_listing(client));
  for (const NodeOutcome& node : listing.failures)
    client.observer().warn(
        "warning: requests may be missing from this list, because a node did not list its own: " +
        node.node + " " + formatted(node));
  std::vector<signing::PendingSummary> all;
  all.reserve(listing.requests.size());
  for (const auto& entry : listing.requests) all.push_back(entry.second);
  return all;
}

CommandResult<WaitingRequest> find_waiting(Client& client, const std::string& digits) {
  QUORATE_TRY(Listing listing, take_listing(client));
  std::vector<WaitingRequest> found =
      fetch_listed(listing, [&](const auto& /*root*/, const signing::PendingSummary& summary) {
        return to_hex(summary.id).starts_with(digits);
      });
  if (found.size() == 1) return std::move(found.front());
  if (!found.empty()) {
    std::vector<std::string> ids;
    ids.reserve(found.size());
    for (const WaitingRequest& candidate : found) ids.push_back(to_hex(candidate.summary.id));
    return usage("the ids of several requests begin with " + digits,
                 "give more digits of " + enumerated(ids, " or "));
  }
  return Unexpected(
      CommandError{Exit::refused, CommandCode::unknown_request,
                   (listing.doubtful == 0 ? "the nodes show you no request "
                                          : "too few nodes hold the request ") +
                       digits,
                   "`quorate request list` shows what waits for you; if the nodes have dropped it, "
                   "its requester can resend it with `quorate request sign " +
                       digits + "`",
                   std::move(listing.failures)});
}

Fields names_of(const signing::PendingSummary& summary) {
  Fields fields{{"requester", summary.requester.value_or("NOT KNOWN: the nodes do not agree")},
                {"state", std::string(wire::name(summary.state))}};
  if (!summary.approved_by.empty())
    fields.emplace_back("has approved", joined(summary.approved_by));
  for (const auto& [person, reason] : summary.declined)
    fields.emplace_back("has declined",
                        reason.empty() ? person : joined(std::array{person, reason}, ": "));
  if (!summary.may_approve.empty()) fields.emplace_back("may approve", joined(summary.may_approve));
  return fields;
}

bool is_requester(const statement::Request& request, const ssh::PublicKey& key) {
  return std::ranges::any_of(request.evidence, [&](const statement::Evidence& evidence) {
    if (evidence.type != statement::requester_evidence) return false;
    const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(evidence.data);
    return sshsig && sshsig->key == key;
  });
}

CommandResult<Done> add_approval(const Client& client, const ApprovalParams& params,
                                 LoadedRequest& loaded) {
  QUORATE_TRY(const SignedApproval approval,
              read_and_approve(client.home(), client.observer(), loaded, {}, params));
  QUORATE_CHECK(statement::add_evidence(loaded.request, approval.evidence));
  return Done{};
}

CommandResult<std::vector<WaitingRequest>> fetch_all_waiting(Client& client,
                                                             const IsWanted& is_wanted) {
  QUORATE_TRY(Listing listing, take_listing(client));
  return fetch_listed(listing, is_wanted);
}

}  // namespace quorate::operations
