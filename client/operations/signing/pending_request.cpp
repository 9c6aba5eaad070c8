#include "client/operations/signing/pending_request.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "client/home/request_file.h"
#include "client/operations/base/validity.h"
#include "client/operations/signing/id_token.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/changes/governing.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/protocol.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

// Empty unless a node has too few people who could approve.
std::string advice_on_approvers(const Client& client, const CommandError& refusal) {
  constexpr std::string_view phrase = reasons::too_few_approvers;
  for (const NodeOutcome& node : refusal.nodes) {
    const std::size_t at = node.reason.find(phrase);
    if (at == std::string::npos) continue;
    std::string group = node.reason.substr(at + phrase.size());
    group = group.substr(0, group.find_first_of(", "));
    return std::string("too few people can approve it: ") +
           (client.followed_root() ? "the operators add one with `quorate admit"
                                   : "each operator adds one with `quorate-node admit DIR") +
           " NAME.card --group " + (encoding::is_name(group) ? group : "GROUP") + "`";
  }
  return {};
}

constexpr std::size_t target_file_limit = 8192;
constexpr std::uint64_t minute_ms = 60'000;

constexpr std::array approval_codes = {Code::approval_missing, Code::approval_expired,
                                       Code::approval_by_requester};
// With these a node may still sign later.
constexpr std::array passing_codes = {
    Code::busy,         Code::rate_limited,         Code::outside_hours,       Code::nonce_unknown,
    Code::clock_behind, Code::provider_unavailable, Code::custody_unavailable, Code::not_yet,
    Code::rolled_back,  Code::ledger_unavailable,   Code::handover_pending,    Code::share_missing};

bool has_code_of(const NodeOutcome& node, std::span<const Code> codes) {
  return std::ranges::any_of(codes, [&](Code code) { return node.code == code; });
}

// A revoked approver gets the same code as a revoked requester.
bool requires_approvals(const NodeOutcome& node) {
  return has_code_of(node, approval_codes) ||
         (node.code == Code::revoked && node.reason.starts_with(reasons::of_an_approval));
}

// Whether so many members refuse for good that the others are too few.
bool is_final(const CommandError& error, const ceremony::EpochRecord& root) {
  if (error.nodes.empty()) return true;  // it failed here, and not at the nodes
  const auto against = std::ranges::count_if(error.nodes, [](const NodeOutcome& node) {
    using enum signing::SignerStatus;
    const auto is = [&](auto expected_code) { return node.code == expected_code; };
    return !std::ranges::any_of(std::array{answered, silent, unreachable, unstable}, is) &&
           !requires_approvals(node) && !has_code_of(node, passing_codes);
  });
  return std::ssize(root.members.members) - against < root.members.threshold;
}

std::string until(std::uint64_t end_s) {
  return statement::utc(end_s) + " (" + relative(end_s, now_s()) + ")";
}

Path target_file(Path request_file) { return request_file.replace_extension(".target"); }

class Wait {
 public:
  Wait(Client& client, rpc::NodeConnections& quorum, Inboxes inboxes,
       const statement::Statement& statement, Path file, statement::Request request)
      : client_(client),
        quorum_(quorum),
        inboxes_(std::move(inboxes)),
        statement_(statement),
        file_(std::move(file)),
        request_(std::move(request)),
        id_(statement::request_id(request_.statement)),
        end_s_(std::min(statement.not_after, certificate_end(statement).value_or(UINT64_MAX))) {}

  CommandResult<Signature> run(const ceremony::EpochRecord& record, const CommandError& refusal) {
    const std::uint64_t begin_ms = rpc::NodeConnections::now_ms();
    for (bool is_first = true; now_s() < end_s_; is_first = false) {
      const ceremony::EpochRecord root = quorum_.newest(record);
      const InboxAnswers answers = poll_inboxes(root);
      const std::vector<signing::PendingEntry> copies = stored_by_members(answers, root, id_);
      const signing::PendingSummary summary = signing::summarize(copies, root.members.threshold);
      if (is_first) announce(root, summary, refusal);
      report_updates(summary);
      const bool has_more_in_file = read_file_again();
      const bool has_more = inboxes_.collect(root, copies, offers_, request_) || has_more_in_file;
      if (has_more || (is_worth_sending(root, answers, summary) && claim_attempt(sendings_, ""))) {
        CommandResult<Signature> signature = send(root);
        if (signature || is_final(signature.error(), root)) return signature;
      }
      if (summary.is_hopeless) return declined(summary);
      remind(root, answers);
      const std::uint64_t pause_ms =
          signing::poll_pause_ms(rpc::NodeConnections::now_ms() - begin_ms);
      const std::uint64_t left_ms = (end_s_ - std::min(end_s_, now_s())) * 1000;
      quorum_.run_for(rpc::Milliseconds(std::min(pause_ms, left_ms)));
    }
    return command_error(
        {Code::expired,
         std::string(end_s_ < statement_.not_after ? "the certificate" : "the request") +
             " expired at " + statement::utc(end_s_) + ", before it was approved"},
        "try again when an approver is available");
  }

 private:
  static bool claim_attempt(signing::Pauses& pauses, const std::string& node) {
    return pauses.claim_attempt(node, rpc::NodeConnections::now_ms());
  }

  // A node that was away has not said yet whether it has an inbox.
  InboxAnswers poll_inboxes(const ceremony::EpochRecord& root) {
    const auto is_back = [&](const rpc::NodeDescription& response) {
      const rpc::Link* const link = quorum_.find(response.node.identity);
      return !response.description && link != nullptr && !link->problem();
    };
    if (std::ranges::any_of(inboxes_.described(), is_back) && claim_attempt(descriptions_, ""))
      inboxes_.describe_again();
    return inboxes_.call_members(root, inbox_call_for(id_));
  }

  void announce(const ceremony::EpochRecord& root, const signing::PendingSummary& summary,
                const CommandError& refusal) const {
    const Observer& observer = client_.observer();
    const std::string id = signing::short_id(id_);
    observer.note("request " + id + " waits for approvals until " + until(end_s_));
    if (summary.may_approve.empty()) {
      for (const NodeOutcome& node : refusal.nodes)
        observer.note("  " + node.node + "  " + formatted(node));
    }
    if (const std::string advice = advice_on_approvers(client_, refusal); !advice.empty())
      observer.note("  " + advice);
    const std::string approvers =
        summary.may_approve.empty() ? "the approvers" : enumerated(summary.may_approve, " or ");
    const bool is_by_file = inboxes_.are_too_old(root);
    const std::string file = shell_argument(file_.string());
    observer.note("  " + approvers + " can approve it with: quorate approve " +
                  (is_by_file ? file : id));
    if (is_by_file)
      observer.note(
          "  the nodes run an older release and do not relay approvals: send that file to the "
          "approvers, and replace it with the approved one");
    if (certificate_end(statement_))
      observer.note(
          "  the certificate's expiry is already fixed, so waiting leaves less time to use it");
    if (statement_.kind == statement::Kind::cosign) return;  // only cosign can finish it
    observer.note("  Ctrl-C ends the wait; `quorate request sign " +
                  (file_ == pending_file(client_, request_) ? id : file) + "` finishes it later");
  }

  void report_once(const std::string& line) {
    if (reported_lines_.insert(line).second) client_.observer().note(line);
  }

  void report_updates(const signing::PendingSummary& summary) {
    for (const std::string& person : summary.approved_by) report_once(person + " approved");
    for (const auto& [person, reason] : summary.declined)
      report_once(person + " declined" + (reason.empty() ? "" : ": " + reason));
  }

  bool read_file_again() {
    const Result<statement::Request> saved = home::read_request(file_);
    return saved && signing::add_approvals(request_, saved->evidence, now_s());
  }

  // Only an attempt to sign tells whether the nodes' refusals are final.
  bool is_worth_sending(const ceremony::EpochRecord& root, const InboxAnswers& answers,
                        const signing::PendingSummary& summary) const {
    const auto refusing = std::ranges::count_if(answers, [](const rpc::NodeInbox& answer) {
      return !answer.pending_requests && !is_unanswered(answer.pending_requests.error()) &&
             answer.pending_requests.error().code != Code::unknown_kind;
    });
    return is_unsent_ || summary.state != wire::PendingState::waiting ||
           std::ssize(root.members.members) - refusing < root.members.threshold;
  }

  CommandResult<Signature> send(const ceremony::EpochRecord& root) {
    CommandResult<Signature> signature = sign_as_it_is(client_, root, statement_, request_, file_);
    if (signature || is_final(signature.error(), root)) return signature;
    keep_approvals(client_, file_, request_);
    is_unsent_ = signature.error().code != CommandCode::pending;
    if (is_unsent_)
      report_once("not signed yet, and it will be sent again: " + signature.error().what);
    return signature;
  }

  // A node that was away, or has dropped the request, does not list it.
  void remind(const ceremony::EpochRecord& root, const InboxAnswers& answers) {
    std::vector<std::string> nodes;
    for (const rpc::NodeInbox& answer : answers) {
      if (answer.pending_requests && answer.pending_requests->empty() &&
          claim_attempt(reminders_, answer.node.name))
        nodes.push_back(answer.node.name);
    }
    if (!nodes.empty()) inboxes_.bring_all(root, request_, nodes);
  }

  static Unexpected<CommandError> declined(const signing::PendingSummary& summary) {
    std::vector<std::string> people;
    for (const wire::Declined& refusal : summary.declined) people.push_back(refusal.person);
    if (people.empty())
      return rejection(CommandCode::declined,
                       "the nodes know nobody who could approve this request",
                       "ask their operators to admit an approver");
    return rejection(CommandCode::declined,
                     enumerated(people, " and ") +
                         " declined the request, and nobody is left who could approve it",
                     "talk to them, and make the request again");
  }

  Client& client_;
  rpc::NodeConnections& quorum_;
  Inboxes inboxes_;
  const statement::Statement& statement_;
  Path file_;
  statement::Request request_;
  signing::PendingId id_;
  std::uint64_t end_s_;
  bool is_unsent_ = false;  // too few nodes have judged the request as it is now
  std::set<std::string> reported_lines_;
  signing::Pauses sendings_{minute_ms};
  signing::Pauses descriptions_{minute_ms};
  signing::Pauses reminders_{5 * minute_ms};
  signing::Pauses offers_{10 * minute_ms};
};

using Field = std::pair<std::string, std::string>;

// Anybody can write a file with somebody's key in it.
std::string signer(const ssh::Sshsig& sshsig, std::string_view name_space, ByteView message) {
  const bool holds = ssh::verify(sshsig, name_space, message).has_value();
  return sshsig.key.fingerprint() + (holds ? "" : " as it claims, but the signature is NOT valid");
}

Field format_requester(const statement::Evidence& evidence, ByteView statement) {
  const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(evidence.data);
  if (!sshsig) return {"asked by", "nobody: a broken signature"};
  return {"asked by", "the key " + signer(*sshsig, statement::requester_namespace, statement)};
}

Field format_token(const statement::Evidence& evidence, const statement::Statement& statement,
                   std::uint64_t now_s) {
  const std::optional<TokenClaims> claims = claims_of(text_of(evidence.data));
  if (!claims) return {"asked by", "nobody: a broken token"};
  std::string text = "the token of \"" + claims->subject + "\" by " + claims->issuer +
                     " (its own claim; nodes verify it)";
  if (claims->expires) {
    text += ", " + std::string(*claims->expires > now_s ? "expires " : "EXPIRED ") +
            relative(*claims->expires, now_s);
  }
  if (!claims->is_bound_to(statement::token_nonce(statement))) text += ", for ANOTHER request";
  return {"asked by", text};
}

Field format_approval(const statement::Evidence& evidence, const LoadedRequest& loaded,
                      std::uint64_t now_s) {
  const ByteView data = evidence.data;
  const std::size_t size = std::min(data.size(), statement::approval_size);
  const Result<statement::Approval> approval = statement::decode_approval(data.first(size));
  const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(data.subspan(size));
  if (!approval || !sshsig) return {"approved by", "nobody: a broken approval"};
  std::string text = "the key " + signer(*sshsig, statement::approval_namespace, data.first(size)) +
                     ", " + statement::utc(approval->time);
  const bool is_expired = now_s >= approval->expires;
  text += std::string(is_expired ? ", EXPIRED " : ", counts until ") +
          statement::utc(approval->expires) + " (" + relative(approval->expires, now_s) + ")";
  if (approval->request_id != statement::request_id(loaded.request.statement) ||
      approval->root_id != loaded.statement.root_id) {
    text += ", for ANOTHER request";
  }
  return {"approved by", text};
}

Field format_evidence(const statement::Evidence& evidence, const LoadedRequest& loaded,
                      std::uint64_t now_s) {
  switch (evidence.type) {
    case statement::requester_evidence: return format_requester(evidence, loaded.request.statement);
    case statement::approval_evidence: return format_approval(evidence, loaded, now_s);
    case statement::oidc_evidence: return format_token(evidence, loaded.statement, now_s);
    default: return {"evidence", "of type " + std::to_string(evidence.type) + ", unknown here"};
  }
}

}  // namespace

CommandError keep_pending(Client& client, const ceremony::EpochRecord& record,
                          const statement::Statement& statement, const statement::Request& request,
                          const std::optional<Path>& file, CommandError refusal) {
  const Path saved_path = file.value_or(pending_file(client, request));
  if (!file) {
    const Status written = home::write_request(saved_path, request, home::Existing::replace);
    if (!written) return command_error(written.error()).value();
  }
  const CommandResult<Inboxes> inboxes = Inboxes::open(client);
  const bool is_by_file = !inboxes || inboxes->are_too_old(record);
  // Also to those that were busy or slow when they were asked to sign.
  if (inboxes) inboxes->bring_all(record, request);
  const std::string path = shell_argument(saved_path.string());
  const std::string id =
      is_by_file ? path : signing::short_id(statement::request_id(request.statement));
  refusal.exit = Exit::refused;
  refusal.code = CommandCode::pending;
  refusal.what = "the request waits for approvals, and can be completed until " +
                 until(statement.not_after) + "; it is kept in " + display(saved_path);
  const std::string advice = advice_on_approvers(client, refusal);
  refusal.next = std::string(is_by_file ? "the nodes run an older release and do not relay "
                                          "approvals, so exchange the file by hand: "
                                        : "") +
                 (advice.empty() ? "the approvers named above" : advice + ". The approvers") +
                 " run `quorate approve " + id + "`, then `quorate request sign " +
                 (saved_path == pending_file(client, request) ? id : path) + "`";

  if (changes::is_joint(statement.kind) && client.is_operator()) {
    refusal.what = "the request " + id + " (" + std::string(statement::title(statement.kind)) +
                   ") waits for other operators until " + until(statement.not_after);
    refusal.next = "have them run `quorate approve --all`, which also finishes it";
    std::erase_if(refusal.nodes, [](const NodeOutcome& node) {
      return node.code == Code::approval_missing || node.code == signing::SignerStatus::answered;
    });
  }
  refusal.file = saved_path;
  return refusal;
}

bool lacks_approvals(const CommandError& error) {
  return error.code == CommandCode::pending || std::ranges::any_of(error.nodes, requires_approvals);
}

void remember_target(const Client& client, const Path& request_file, const PendingTarget& target) {
  std::error_code failed;
  const Path whole = std::filesystem::absolute(target.file, failed);
  if (failed || target.file == "-") return;
  const Status written =
      home::write_file(target_file(request_file),
                       (target.overwrite == Overwrite::yes ? "replace " : "new ") + whole.string(),
                       0600, home::Existing::replace);
  if (!written) client.observer().warn(written.error().message);
}

std::optional<PendingTarget> remembered_target(const Path& request_file) {
  const std::string text =
      home::read_file(target_file(request_file), target_file_limit).value_or("");
  const bool replaces = text.starts_with("replace /");
  if (!replaces && !text.starts_with("new /")) return std::nullopt;
  return PendingTarget{text.substr(text.find('/')), replaces ? Overwrite::yes : Overwrite::no};
}

CommandResult<Signature> wait_for_approvals(Client& client, const ceremony::EpochRecord& record,
                                            const statement::Statement& statement, const Path& file,
                                            const CommandError& refusal) {
  if (refusal.code != CommandCode::pending && is_final(refusal, record)) return Unexpected(refusal);
  QUORATE_TRY(statement::Request request, home::read_request(file));
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  QUORATE_TRY(Inboxes inboxes, Inboxes::open(client));
  return Wait(client, *quorum, std::move(inboxes), statement, file, std::move(request))
      .run(record, refusal);
}

std::optional<std::uint64_t> certificate_end(const statement::Statement& statement) {
  if (const auto* fields = std::get_if<statement::SshCertificate>(&statement.body))
    return fields->valid_before;
  if (holder_of(statement) == nullptr) return std::nullopt;
  return validity_of(statement).value_or(x509::Validity()).valid_before;
}

CommandResult<Inboxes> Inboxes::open(Client& client) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  Inboxes inboxes(*quorum, client.options().timeout());
  inboxes.describe_again();
  client.note_details(inboxes.described());
  return inboxes;
}

void Inboxes::settle(Client& client, const ceremony::EpochRecord& root,
                     const statement::Request& request) {
  const CommandResult<rpc::NodeConnections*> quorum = client.quorum();
  if (!quorum || signing::without_approvals(request) == request) return;
  Inboxes inboxes(**quorum, std::min(client.options().timeout(), rpc::Milliseconds(2000)));
  inboxes.describe_again();
  const signing::PendingId id = statement::request_id(request.statement);
  for (const auto& [node, pending] :
       stored_by_members(inboxes.call_members(root, inbox_call_for(id)), root, id)) {
    if (pending.state == wire::PendingState::waiting) inboxes.bring(root, request, {&node, 1});
  }
}

void Inboxes::describe_again() {
  described_ = rpc::describe(*quorum_, timeout_, rpc::WaitPolicy::first_failure);
}

bool Inboxes::are_too_old(const ceremony::EpochRecord& root) const {
  const auto old = std::ranges::count_if(described_, [&](const rpc::NodeDescription& response) {
    return is_member(root, response.node) && response.description &&
           !response.description->features.contains(encoding::inbox_feature);
  });
  return std::ssize(root.members.members) - old < root.members.threshold;
}

InboxAnswers Inboxes::call(const rpc::InboxCall& call) const {
  return rpc::query_inboxes(*quorum_, described_, call, timeout_);
}

InboxAnswers Inboxes::call_members(const ceremony::EpochRecord& root, const rpc::InboxCall& call,
                                   std::span<const std::string> nodes) const {
  std::vector<rpc::NodeDescription> targets;
  for (const rpc::NodeDescription& response : described_) {
    if (is_member(root, response.node) &&
        (nodes.empty() || std::ranges::count(nodes, response.node.name) > 0))
      targets.push_back(response);
  }
  return rpc::query_inboxes(*quorum_, targets, call, timeout_);
}

InboxAnswers Inboxes::bring(const ceremony::EpochRecord& root, const statement::Request& request,
                            std::span<const std::string> nodes) const {
  rpc::InboxCall call = inbox_call_for(statement::request_id(request.statement));
  call.approved = statement::encode(request);
  return call_members(root, call, nodes);
}

void Inboxes::bring_all(const ceremony::EpochRecord& root, const statement::Request& request,
                        std::span<const std::string> nodes) const {
  const statement::Request bare = signing::without_approvals(request);
  bring(root, bare, nodes);
  for (const statement::Evidence& evidence : request.evidence) {
    statement::Request approved = bare;
    if (signing::add_approvals(approved, {&evidence, 1}, now_s())) bring(root, approved, nodes);
  }
}

bool Inboxes::collect(const ceremony::EpochRecord& root,
                      std::span<const signing::PendingEntry> copies, signing::Pauses& offers,
                      statement::Request& request) const {
  const std::size_t threshold = root.members.threshold;
  const signing::PendingId id = statement::request_id(request.statement);
  signing::NewApprovals found = signing::new_approvals(request, copies, threshold, now_s());
  std::map<std::string, bool> may_attempt;
  for (const auto& [node, approval] : found.doubtful) {
    if (!may_attempt.contains(node))
      may_attempt[node] = offers.claim_attempt(node, rpc::NodeConnections::now_ms());
    if (!may_attempt[node]) continue;
    // Each goes alone, because a node refuses all evidence for one piece that is wrong.
    statement::Request trial = signing::without_approvals(request);
    if (!statement::add_evidence(trial, approval)) continue;
    const auto updated_copies = stored_by_members(bring(root, trial), root, id);
    const auto agreed = signing::new_approvals(request, updated_copies, threshold, now_s()).agreed;
    found.agreed.insert(found.agreed.end(), agreed.begin(), agreed.end());
  }
  return signing::add_approvals(request, found.agreed, now_s());
}

rpc::InboxCall inbox_call_for(const signing::PendingId& id) {
  return {.id = Bytes(id.begin(), id.end())};
}

bool is_member(const ceremony::EpochRecord& root, const home::RosterNode& node) {
  return std::ranges::any_of(root.members.members, [&](const ceremony::Member& member) {
    return member.identity == node.identity;
  });
}

std::vector<signing::PendingEntry> stored_by_members(const InboxAnswers& answers,
                                                     const ceremony::EpochRecord& root,
                                                     const signing::PendingId& id) {
  std::vector<signing::PendingEntry> copies;
  for (const rpc::NodeInbox& answer : answers) {
    if (!answer.pending_requests || !is_member(root, answer.node)) continue;
    const auto pending = std::ranges::find(*answer.pending_requests, id, &wire::PendingRequest::id);
    if (pending != answer.pending_requests->end()) copies.push_back({answer.node.name, *pending});
  }
  return copies;
}

bool is_unanswered(const Error& error) {
  return error.code == Code::unreachable || error.code == Code::timed_out ||
         error.code == Code::not_pinned || error.code == Code::io;
}

std::vector<NodeOutcome> failures_in(const InboxAnswers& answers) {
  std::vector<NodeOutcome> failures;
  for (const rpc::NodeInbox& answer : answers) {
    if (answer.pending_requests) continue;
    const Error& error = answer.pending_requests.error();
    failures.push_back({answer.node.name, error.code, printable(error.message)});
  }
  return failures;
}

bool fetch_approvals(Client& client, const ceremony::EpochRecord& root,
                     statement::Request& request) {
  const CommandResult<Inboxes> inboxes = Inboxes::open(client);
  if (!inboxes) return false;
  const signing::PendingId id = statement::request_id(request.statement);
  signing::Pauses offers(signing::Pauses::first_ms);
  return inboxes->collect(
      root, stored_by_members(inboxes->call_members(root, inbox_call_for(id)), root, id), offers,
      request);
}

CommandResult<LoadedRequest> load_request(const Path& file) {
  Result<statement::Request> request = home::read_request(file);
  Result<statement::Statement> statement =
      request ? statement::decode(request->statement)
              : Result<statement::Statement>(Unexpected<Error>(request.error()));
  if (statement) return LoadedRequest{*std::move(request), *std::move(statement)};
  CommandError error =
      command_error(
          statement.error(),
          "`quorate sign --save FILE` and `quorate ssh-cert --save FILE` write request files")
          .value();
  error.exit = Exit::usage;
  return Unexpected<CommandError>(std::move(error));
}

Fields fields_of(const LoadedRequest& loaded, std::uint64_t now_s) {
  Fields fields = statement::describe(loaded.statement);
  const std::uint64_t end = loaded.statement.not_after;
  for (auto& [name, value] : fields) {
    if (name != "not after") continue;
    value += now_s >= end ? " (EXPIRED " + relative(end, now_s) + ")"
                          : " (" + relative(end, now_s) + ")";
  }
  for (const statement::Evidence& evidence : loaded.request.evidence) {
    fields.push_back(format_evidence(evidence, loaded, now_s));
  }
  if (loaded.request.evidence.empty()) fields.emplace_back("asked by", "nobody yet");
  return fields;
}

std::string formatted(const Fields& fields) {
  std::size_t width = 0;
  for (const auto& [name, value] : fields) width = std::max(width, name.size());
  std::string text;
  for (const auto& [name, value] : fields)
    text += name + std::string(width - name.size() + 2, ' ') + value + "\n";
  return text;
}

}  // namespace quorate::operations
