#include "client/operations/signing/request_signature.h"

#include <algorithm>
#include <sstream>

#include "client/ceremony/handover.h"
#include "client/home/files.h"
#include "client/home/home.h"
#include "client/home/request_file.h"
#include "client/operations/base/validity.h"
#include "client/operations/signing/crl_and_krl_files.h"
#include "client/operations/signing/failure.h"
#include "client/operations/signing/pending_request.h"
#include "client/operations/signing/preflight.h"
#include "client/rpc/show_request.h"
#include "client/rpc/signing.h"
#include "client/rpc/single_calls.h"
#include "client/signing/recording.h"
#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "proto/encoding/protocol.h"
#include "proto/io/ssh_keygen.h"
#include "proto/ssh/key_text.h"
#include "proto/statement/build_krl.h"
#include "proto/statement/release.h"

namespace quorate::operations {
namespace {

Result<Bytes> bytes_to_sign(const Client& client, const ceremony::EpochRecord& record,
                            const statement::Statement& statement) {
  if (is_crl(statement.kind)) return build_crl(client.home(), record, statement);
  if (statement.kind == statement::Kind::krl) {
    QUORATE_TRY(const Bytes krl, build_krl(client.home(), statement));
    return statement::krl_to_be_signed(krl);
  }
  return statement::to_be_signed(statement, record.public_key(), record.terms);
}

// If the statement breaks the protocol's rules, the caller's parameters were wrong.
template <typename T>
CommandResult<T> ours(Result<T> result) {
  if (result) return *std::move(result);
  CommandError error = command_error(std::move(result).error()).value();
  error.exit = Exit::usage;
  return Unexpected<CommandError>(std::move(error));
}

Result<io::SshKeygen> start_evidence(const Client& client, const Bytes& statement,
                                     const std::optional<Path>& key) {
  QUORATE_TRY(Path requester, client.home().requester_key(key));
  return io::SshKeygen::start(
      {std::string(statement::requester_namespace), std::move(requester), statement});
}

Status finish_evidence(io::SshKeygen& signing, statement::Request& request) {
  QUORATE_TRY(const ssh::Sshsig sshsig, signing.wait());
  return statement::add_evidence(request, {statement::requester_evidence, sshsig.blob()});
}

std::string issuer_of(const statement::Evidence& token) {
  const auto claims = claims_of(text_of(token.data));
  return claims ? claims->issuer : "";
}

// A new ID token replaces earlier ones of the same provider: nodes check every ID token in a
// request, and refuse the whole request for one that has expired.
CommandResult<Done> add_token(const Client& client, const statement::Statement& statement,
                              const TokenSource& source, statement::Request& request) {
  if (source.file) {  // the person who fetches it needs the nonce
    client.observer().note("the token's nonce must be " + statement::token_nonce(statement));
  } else if (!source.fetch) {
    client.observer().progress("waiting for --token-command");
  }
  QUORATE_TRY(statement::Evidence token, read_token(source, statement));
  const std::string issuer = issuer_of(token);
  std::erase_if(request.evidence, [&](const statement::Evidence& before) {
    return before.type == statement::oidc_evidence && issuer_of(before) == issuer;
  });
  QUORATE_CHECK(statement::add_evidence(request, std::move(token)));
  return Done{};
}

// A request that is being sent.
struct Underway {
  const ceremony::EpochRecord& record;
  const statement::Statement& statement;
  const statement::Request& request;
  std::optional<Path> file;  // that holds the request, if any
  ByteView first = {};       // minisign's first signature, while the second is asked for
};

// How the nodes answered.
struct Answers {
  signing::Task task;  // in the epoch that the nodes turned out to be in
  rpc::SigningEnd end;
  std::optional<ceremony::SignedTranscript>
      certificate;  // of that epoch, if it was fetched on the way
};

signing::Task task_of(const Client& client, const rpc::Signing& signing, const Underway& underway,
                      Bytes to_be_signed) {
  statement::RequestId id = statement::request_id(underway.request.statement);
  if (!underway.first.empty()) id = statement::comment_request_id(id, underway.first);
  signing::Task task{underway.record, client.roster().quorum, signing.names(), id,
                     std::move(to_be_signed)};
  append(task.first, underway.first);
  task.blamed = blamed_members(client, task.record);
  task.calls_all_signers = underway.statement.kind == statement::Kind::x509_root;
  if (!client.options().hands_verdicts_on) task.verdicts = ledger::Use::kept;
  return task;
}

// Ends `signing`, so that the connections are free for other questions.
CommandResult<Answers> send_request(const Client& client, std::optional<rpc::Signing>& signing,
                                    const Underway& underway, const signing::Task& task) {
  std::optional<recording::ClientRecorder> recorder;
  if (const std::optional<Path>& file = client.options().record; file && underway.first.empty()) {
    QUORATE_TRY(recorder, recording::ClientRecorder::create(*file, recording::Writer::usual_limit));
    signing->record_to(*recorder);
  }
  QUORATE_TRY(rpc::SigningEnd end, signing->finish(task, statement::encode(underway.request),
                                                   client.options().timeout(), client.progress()));
  const signing::Follower& followed = signing->followed();
  Answers answers{followed.task(), std::move(end), std::nullopt};
  if (const auto* certified = followed.certified()) answers.certificate = certified->certificate;
  if (const auto* proven = followed.proven()) {
    // A read-only home follows the root to its new epoch again next time.
    const auto pinned = client.known_roots().pin(proven->certificate);
    if (!pinned && pinned.error().code != Code::io) client.observer().warn(pinned.error().message);
  }
  signing.reset();
  if (recorder && !recorder->complaint().empty()) client.observer().warn(recorder->complaint());
  return answers;
}

std::set<frost::Identifier> nodes_with(const signing::Report& report,
                                       signing::SignerStatus signer_status) {
  std::set<frost::Identifier> members;
  for (const signing::NodeReport& node : report.nodes) {
    if (node.status == signer_status) members.insert(node.node);
  }
  return members;
}

// A node counts an ID token from when it first sees the request, so all see it before it waits.
void show_to_the_rest(const Client& client, rpc::NodeConnections& quorum, const signing::Task& task,
                      const statement::Request& request, signing::Report& report) {
  const auto rest = nodes_with(report, signing::SignerStatus::answered);
  if (rest.empty()) return;
  const auto reports =
      rpc::show(quorum, task, statement::encode(request), rest, client.options().timeout());
  for (const signing::NodeReport& node : reports) {
    const auto existing = std::ranges::find(report.nodes, node.node, &signing::NodeReport::node);
    if (existing != report.nodes.end()) *existing = node;
  }
}

void add_evidence_files(const std::map<std::string, Path>& files, std::vector<NodeOutcome>& nodes) {
  for (NodeOutcome& node : nodes) {
    const auto file = files.find(node.node);
    if (file != files.end()) node.evidence = file->second.string();
  }
}

Unexpected<CommandError> signing_failure(Client& client, rpc::NodeConnections& quorum,
                                         const Underway& underway, Answers answers) {
  signing::Report& report = std::get<signing::Failed>(answers.end).report;
  const ceremony::EpochRecord& record = answers.task.record;
  const bool is_pending = is_short_of_approvals(report);
  auto honest = nodes_with(report, signing::SignerStatus::answered);
  honest.merge(nodes_with(report, signing::SignerStatus::refused));
  const auto files = keep_evidence(client, record, report.nodes, honest, answers.certificate);
  if (is_pending) show_to_the_rest(client, quorum, answers.task, underway.request, report);
  CommandError out = explain_failure(client, record, quorum, report);
  add_evidence_files(files, out.nodes);
  if (is_pending)
    out = keep_pending(client, record, underway.statement, underway.request, underway.file, out);
  return Unexpected(std::move(out));
}

Signature signature_of(Client& client, const signing::Task& task, const Answers& answers) {
  const auto& finished = std::get<signing::Finished>(answers.end);
  const ceremony::EpochRecord& record = answers.task.record;
  Signature signature{finished.signature,           task.to_be_signed, task.request_id, {}, {},
                      record.members.members.size()};
  std::set<frost::Identifier> signers;
  for (const signing::NodeReport& node : finished.nodes) {
    const bool is_notable =
        node.status != signing::SignerStatus::answered &&
        node.status != signing::SignerStatus::not_asked &&
        (node.status != signing::SignerStatus::silent || task.calls_all_signers);
    const bool has_signed = finished.verdicts.contains(node.node);
    if (has_signed) {
      signers.insert(node.node);
      signature.signers.push_back(node_outcome(node));
    }
    if (node.evidence || (is_notable && !has_signed))
      signature.other_nodes.push_back(node_outcome(node));
  }
  add_evidence_files(keep_evidence(client, record, finished.nodes, signers, answers.certificate),
                     signature.other_nodes);
  return signature;
}

// Whether members waited for a hand-over until the time was up, and one of them has it now.
bool carry_handover(Client& client, rpc::NodeConnections& quorum, const Answers& answers) {
  const auto& nodes = std::get<signing::Failed>(answers.end).report.nodes;
  if (std::ranges::count(nodes, number(Code::handover_pending), &signing::NodeReport::code) == 0)
    return false;
  rpc::ConnectedNodes connected(quorum, client.options().timeout());
  const CommandResult<home::QuorumSnapshot> snapshot = client.fetch_snapshot(connected);
  return snapshot &&
         !ceremony::carry_handover(connected, *snapshot, answers.task.record).finished.empty();
}

// `signing` is there already if it fetched commitments while the evidence was made.
CommandResult<Signature> gather_one(Client& client, std::optional<rpc::Signing>& signing,
                                    const Underway& underway, Bytes to_be_signed) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  if (!signing) signing.emplace(*quorum, underway.record);
  const signing::Task task = task_of(client, *signing, underway, std::move(to_be_signed));
  QUORATE_TRY(Answers answers, send_request(client, signing, underway, task));
  // A recording is of one attempt.
  if (std::holds_alternative<signing::Failed>(answers.end) && !client.options().record &&
      carry_handover(client, *quorum, answers)) {
    signing.emplace(*quorum, underway.record);
    QUORATE_TRY(answers, send_request(client, signing, underway,
                                      task_of(client, *signing, underway, task.to_be_signed)));
  }
  if (std::holds_alternative<signing::Finished>(answers.end))
    return signature_of(client, task, answers);
  return signing_failure(client, *quorum, underway, std::move(answers));
}

// minisign needs a second signature, over the first one and the comment.
CommandResult<Signature> gather_all(Client& client, std::optional<rpc::Signing>& signing,
                                    Underway underway, Bytes to_be_signed) {
  QUORATE_TRY(Signature signature, gather_one(client, signing, underway, std::move(to_be_signed)));
  const auto* file = std::get_if<minisign::File>(&underway.statement.body);
  if (file == nullptr) return signature;
  underway.first = signature.bytes;
  QUORATE_TRY(
      const Signature second,
      gather_one(client, signing, underway, minisign::commented(underway.first, file->comment)));
  append(signature.bytes, second.bytes);
  for (const NodeOutcome& node : second.other_nodes) {
    if (std::ranges::count(signature.other_nodes, node.node, &NodeOutcome::node) == 0)
      signature.other_nodes.push_back(node);
  }
  return signature;
}

std::string advice_for_guest(const std::vector<NodeOutcome>& nodes) {
  const auto has_code = [&](auto... codes) {
    return ((std::ranges::count(nodes, codes, &NodeOutcome::code) > 0) || ...);
  };
  if (has_code(Code::revoked)) return "you or your key are revoked: ask an administrator";
  if (has_code(Code::requester_not_allowed))
    return "if you lack a group, ask whoever runs the identity provider to add you, and log in "
           "again";
  if (has_code(Code::key_not_allowed))
    return "name a key of another type with --key; it is created if it does not exist";
  if (has_code(Code::validity_not_allowed)) return "ask for less time with -V";
  if (has_code(Code::rate_limited, Code::busy, Code::outside_hours)) return "try again later";
  if (has_code(Code::not_yet, Code::expired, Code::token_expired))
    return "log in again; `quorate doctor` compares the clocks";
  return "show them to the nodes' operators";
}

// Fails as a signature does if fewer than a threshold of the root's members give a pass.
CommandResult<Passes> visit_members(Client& client, const ceremony::EpochRecord& root,
                                    const statement::Request& request) {
  using signing::SignerStatus;
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  const rpc::Milliseconds timeout = client.options().timeout();
  std::vector<rpc::NodeDescription> described =
      rpc::describe(*quorum, timeout, rpc::WaitPolicy::first_failure);
  const auto answers = rpc::visit(*quorum, described, statement::encode(request), timeout);
  Passes passes;
  signing::Report report{signing::Outcome::too_few_nodes, root.members.threshold, {}, 0};
  std::size_t refusals = 0;
  for (const ceremony::Member& member : root.members.members) {
    signing::NodeReport node{member.index,
                             node_name(client.roster(), member.identity),
                             SignerStatus::not_asked,
                             0,
                             "",
                             {}};
    for (std::size_t i = 0; i < answers.size(); ++i) {
      if (answers[i].node.identity != member.identity) continue;
      const Result<rpc::Description>& description = described[i].description;
      // A release without guests describes itself only to clients that it knows.
      if (answers[i].lasts_s ||
          (description && !description->features.contains(encoding::guests_feature))) {
        node.status = SignerStatus::answered;
        passes.members.insert(member.identity);
        continue;
      }
      const Error& error = answers[i].lasts_s.error();
      const bool has_refused = description && !is_unanswered(error);
      node.status = has_refused ? SignerStatus::refused : SignerStatus::unreachable;
      node.code = has_refused ? number(error.code) : 0;
      node.reason = printable(error.message);
      refusals += has_refused ? 1 : 0;
      passes.others.push_back(node_outcome(node));
    }
    report.nodes.push_back(std::move(node));
  }
  if (passes.members.size() >= report.threshold) return passes;
  if (refusals + report.threshold > report.nodes.size()) report.outcome = signing::Outcome::refused;
  CommandError error = explain_failure(client, root, *quorum, report);
  // The usual advice is about keys and options, which a guest does not choose.
  if (report.outcome == signing::Outcome::refused) {
    error.what = "the nodes do not let you in with this login";
    error.next = "their reasons are shown above; " + advice_for_guest(error.nodes);
  }
  return Unexpected(std::move(error));
}

// Members that gave no pass are asked nothing more, and keep the reason that they gave.
CommandResult<Signature> gather_as_guest(Client& client, const Underway& underway,
                                         Bytes to_be_signed) {
  QUORATE_TRY(const Passes passes, visit_members(client, underway.record, underway.request));
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  std::optional<rpc::Signing> signing;
  signing.emplace(*quorum, underway.record, passes.members);
  CommandResult<Signature> result = gather_all(client, signing, underway, std::move(to_be_signed));
  std::vector<NodeOutcome>& nodes = result ? result->other_nodes : result.error().nodes;
  for (const NodeOutcome& other : passes.others) {
    std::erase_if(nodes, [&](const NodeOutcome& outcome) { return outcome.node == other.node; });
    nodes.push_back(other);
  }
  return result;
}

constexpr std::uint64_t lifetime_remembered_s = 7 * saved_lifetime_s;

Path lifetime_file(const home::Home& home, const statement::Statement& statement) {
  return home.requests() / (statement.root + "." + statement.profile + ".life");
}

}  // namespace

ed25519::Signature Signature::ed25519(std::size_t index) const {
  ed25519::Signature signature;
  QUORATE_INVARIANT(bytes.size() >= (index + 1) * signature.size());
  std::ranges::copy(ByteView(bytes).subspan(index * signature.size(), signature.size()),
                    signature.begin());
  return signature;
}

std::optional<ssh::PublicKey> public_half(const Path& key) {
  const Path file = key.extension() == ".pub" ? key : Path(key.string() + ".pub");
  const Result<std::string> line = home::read_file(file, ssh::key_text_limit);
  if (!line) return std::nullopt;
  Result<ssh::PublicKey> parsed = ssh::read_signing_key(*line);
  if (!parsed) return std::nullopt;
  return *std::move(parsed);
}

Path pending_file(const Client& client, const statement::Request& request) {
  return client.home().requests() /
         (signing::short_id(statement::request_id(request.statement)) + ".request");
}

CommandResult<std::uint64_t> parse_request_lifetime(const std::string& option, Sent sent) {
  if (option.empty()) return sent == Sent::now ? default_lifetime_s : saved_lifetime_s;
  QUORATE_TRY(const std::uint64_t lifetime_s, parse_period(option));
  if (lifetime_s == 0 || lifetime_s > statement::max_request_lifetime_s) {
    return usage("--life is " + option + ", but a request is valid for at most 7d");
  }
  return lifetime_s;
}

CommandResult<statement::Statement> new_statement(const ceremony::EpochRecord& record,
                                                  StatementParams params) {
  if (!fits_purpose(params.kind, record.purpose)) {
    return usage("the root " + record.root + " has the purpose " + record.purpose + ", and " +
                     std::string(statement::title(params.kind)) + " needs the purpose " +
                     std::string(statement::purpose(params.kind)),
                 "`quorate root list` shows the roots and their purposes");
  }
  statement::Statement statement{params.kind,
                                 record.root_id(),
                                 record.root,
                                 std::move(params.profile),
                                 {},
                                 params.begin_s,
                                 params.begin_s + params.ttl_s,
                                 std::move(params.body)};
  SystemEntropy().fill(statement.nonce);
  return statement;
}

CommandResult<Done> add_evidence(const Client& client, const statement::Statement& statement,
                                 const Credentials& credentials, statement::Request& request) {
  if (credentials.token) {
    QUORATE_CHECK(add_token(client, statement, credentials.token, request));
  }
  if (!credentials.wants_key()) return Done{};
  QUORATE_TRY(io::SshKeygen signing, start_evidence(client, request.statement, credentials.key));
  QUORATE_CHECK(finish_evidence(signing, request));
  return Done{};
}

CommandResult<Done> add_key_evidence(const Client& client, const Credentials& credentials,
                                     std::vector<statement::Request>& requests) {
  if (!credentials.wants_key() || requests.empty()) return Done{};
  QUORATE_TRY(const Path key, client.home().requester_key(credentials.key));
  std::vector<Bytes> statements;
  statements.reserve(requests.size());
  for (const statement::Request& request : requests) statements.push_back(request.statement);
  QUORATE_TRY(
      const std::vector<ssh::Sshsig> signatures,
      io::sign_each_with_ssh_keygen(std::string(statement::requester_namespace), key, statements));
  for (std::size_t i = 0; i < requests.size(); ++i) {
    QUORATE_CHECK(statement::add_evidence(requests[i],
                                          {statement::requester_evidence, signatures[i].blob()}));
  }
  return Done{};
}

CommandResult<statement::Request> make_request(const Client& client,
                                               const statement::Statement& statement,
                                               const Credentials& credentials) {
  QUORATE_TRY(Bytes bytes, ours(statement::compose(statement)));
  statement::Request request{std::move(bytes), {}};
  QUORATE_CHECK(add_evidence(client, statement, credentials, request));
  return request;
}

CommandResult<Signature> sign(Client& client, const ceremony::EpochRecord& record,
                              const statement::Statement& statement, const Credentials& credentials,
                              const std::function<CommandResult<Done>()>& before_sending) {
  if (credentials.is_left_out) return usage("--unsigned works only with --save");
  QUORATE_TRY(Bytes bytes, ours(statement::compose(statement)));
  QUORATE_TRY(Bytes to_be_signed, ours(bytes_to_sign(client, record, statement)));
  statement::Request request{std::move(bytes), {}};
  if (credentials.token) {
    QUORATE_CHECK(add_token(client, statement, credentials.token, request));
  }
  // ssh-keygen starts first: it takes longest, and works while the connections open.
  std::optional<io::SshKeygen> evidence;
  if (credentials.wants_key()) {
    QUORATE_TRY(io::SshKeygen started, start_evidence(client, request.statement, credentials.key));
    evidence.emplace(std::move(started));
  }
  const Underway underway{record, statement, request, std::nullopt};
  if (credentials.visits) {
    if (evidence) QUORATE_CHECK(finish_evidence(*evidence, request));
    return gather_as_guest(client, underway, std::move(to_be_signed));
  }
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  std::optional<rpc::Signing> signing;
  signing.emplace(*quorum, record);
  std::optional<Preflight> preflight;
  if (evidence) preflight.emplace(client, *quorum, record, statement.kind, credentials.key);
  if (evidence || before_sending) signing->fetch_commitments();
  if (evidence) {
    quorum->run_until_readable(evidence->output());
    QUORATE_CHECK(finish_evidence(*evidence, request));
  }
  if (before_sending) QUORATE_CHECK(before_sending());
  if (preflight) QUORATE_CHECK(preflight->finish());
  preflight.reset();
  return gather_all(client, signing, underway, std::move(to_be_signed));
}

CommandResult<Signature> sign(Client& client, const ceremony::EpochRecord& record,
                              const statement::Statement& statement,
                              const statement::Request& request, const std::optional<Path>& file) {
  CommandResult<Signature> signature = sign_as_it_is(client, record, statement, request, file);
  if (signature) Inboxes::settle(client, record, request);
  // A recording is of one attempt.
  if (signature || !file || !lacks_approvals(signature.error()) || client.options().record)
    return signature;
  statement::Request approved = request;
  if (!fetch_approvals(client, record, approved)) return signature;
  signature = sign_as_it_is(client, record, statement, approved, file);
  if (signature || signature.error().code != CommandCode::refused)
    keep_approvals(client, *file, approved);
  return signature;
}

void keep_approvals(const Client& client, const Path& file, const statement::Request& request) {
  Result<statement::Request> saved = home::read_request(file);
  if (!saved || !signing::add_approvals(*saved, request.evidence, now_s())) return;
  const Status written = home::write_request(file, *saved, home::Existing::replace);
  if (!written) client.observer().warn(written.error().message);
}

CommandResult<Signature> sign_as_it_is(Client& client, const ceremony::EpochRecord& record,
                                       const statement::Statement& statement,
                                       const statement::Request& request,
                                       const std::optional<Path>& file) {
  QUORATE_TRY(Bytes to_be_signed, ours(bytes_to_sign(client, record, statement)));
  std::optional<rpc::Signing> signing;
  return gather_all(client, signing, {record, statement, request, file}, std::move(to_be_signed));
}

std::string format_signers(const Signature& signature) {
  std::string text;
  for (const NodeOutcome& signer : signature.signers) {
    text += (text.empty() ? "" : ", ") + signer.node;
  }
  return "signed by " + text + " (" + std::to_string(signature.signers.size()) + " of " +
         std::to_string(signature.members) + ")";
}

void note_others(const Observer& observer, const Signature& signature) {
  for (const NodeOutcome& node : signature.other_nodes) {
    // That a node is away is what a threshold is for; `quorate status` shows it.
    if (node.code == signing::SignerStatus::unreachable) continue;
    observer.warn("signed, but note: " + node.node + " " + formatted(node));
  }
}

std::uint64_t lifetime_for_approvals(const statement::Statement& statement,
                                     std::uint64_t allowed_s) {
  const std::uint64_t end_s = certificate_end(statement).value_or(UINT64_MAX);
  const std::uint64_t useful_s = end_s - std::min(end_s, statement.not_before);
  return std::clamp(std::min(useful_s, allowed_s), default_lifetime_s, saved_lifetime_s);
}

std::optional<std::uint64_t> shorter_lifetime(const CommandError& refusal,
                                              std::uint64_t lifetime_s) {
  if (refusal.code == CommandCode::pending || lifetime_s <= default_lifetime_s) return std::nullopt;
  std::optional<std::uint64_t> min_limit_s;
  for (const NodeOutcome& node : refusal.nodes) {
    if (node.code == Code::life)
      min_limit_s = std::min(min_limit_s.value_or(UINT64_MAX), node.max_lifetime_s);
  }
  if (!min_limit_s) return std::nullopt;
  return *min_limit_s < lifetime_s ? std::max(*min_limit_s, default_lifetime_s)
                                   : default_lifetime_s;
}

std::uint64_t remembered_request_lifetime(const home::Home& home,
                                          const statement::Statement& statement) {
  std::istringstream text(home::read_file(lifetime_file(home, statement), 64).value_or(""));
  std::uint64_t lifetime_s = 0;
  std::uint64_t until_s = 0;
  text >> lifetime_s >> until_s;
  return now_s() < until_s ? lifetime_s : saved_lifetime_s;
}

void remember_request_lifetime(const home::Home& home, const statement::Statement& statement,
                               std::uint64_t lifetime_s) {
  const std::string text =
      std::to_string(lifetime_s) + " " + std::to_string(now_s() + lifetime_remembered_s) + "\n";
  static_cast<void>(
      home::write_file(lifetime_file(home, statement), text, 0644, home::Existing::replace));
}

// It opens no connection: a guest's would be closed before the person is back from the provider.
Status bind_to_client(const Client& client, statement::Statement& statement) {
  SystemEntropy entropy;
  QUORATE_TRY(const ed25519::SigningKey identity,
              home::load_or_create_identity(client.home().identity(), entropy));
  statement.nonce = statement::guest_nonce(statement.nonce, identity.public_key());
  return Done{};
}

CommandResult<Signature> sign_joint(Client& client, const ceremony::EpochRecord& record,
                                    statement::Statement& statement,
                                    const Credentials& credentials) {
  if (client.is_operator()) statement.not_after = statement.not_before + saved_lifetime_s;
  CommandResult<Signature> signature = sign(client, record, statement, credentials);
  const auto lifetime_s =
      signature ? std::nullopt
                : shorter_lifetime(signature.error(), statement.not_after - statement.not_before);
  if (!lifetime_s) return signature;
  statement.not_after = statement.not_before + *lifetime_s;
  return sign(client, record, statement, credentials);
}

}  // namespace quorate::operations
