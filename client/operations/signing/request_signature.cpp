#include "client/operations/signing/request_signature.h"

#include <algorithm>
#include <set>

#include "client/driver/showing.h"
#include "client/driver/signing.h"
#include "client/home/request_file.h"
#include "client/operations/base/validity.h"
#include "client/operations/signing/blame.h"
#include "client/operations/signing/crl_files.h"
#include "client/operations/signing/krl_from_home.h"
#include "client/operations/signing/refusal_advice.h"
#include "client/operations/signing/token.h"
#include "client/recording/recording.h"
#include "crypto/base/hex.h"
#include "crypto/base/system_entropy.h"
#include "proto/ssh_keygen/ssh_keygen.h"
#include "proto/statement/build_krl.h"
#include "proto/statement/describe.h"
#include "proto/statement/release.h"
#include "proto/statement/root_id.h"
#include "proto/statement/to_be_signed.h"

namespace quorate::operations {
namespace {

Result<Bytes> bytes_to_sign(const Client& client, const ceremony::EpochRecord& record,
                            const statement::Statement& statement) {
  if (statement.kind == statement::Kind::crl) return build_crl(client.home(), record, statement);
  if (statement.kind == statement::Kind::krl) {
    QUORATE_TRY(const Bytes krl, build_krl(client.home(), statement));
    return statement::krl_to_be_signed(krl);
  }
  return statement::to_be_signed(statement, record.public_key(), record.terms);
}

// A statement that our own rules refuse never left this machine: the command line was wrong.
template <typename T>
CommandResult<T> ours(Result<T> result) {
  if (result) return *std::move(result);
  CommandError what = command_error(std::move(result).error()).value();
  what.exit = Exit::usage;
  return tl::unexpected<CommandError>(std::move(what));
}

Result<ssh_keygen::SshKeygen> start_evidence(const Client& client, const Bytes& statement,
                                             const std::optional<Path>& key) {
  QUORATE_TRY(Path requester, client.home().requester_key(key));
  return ssh_keygen::SshKeygen::start(
      {std::string(request::requester_namespace), std::move(requester), statement});
}

Status finish_evidence(ssh_keygen::SshKeygen& signing, request::Request& request) {
  QUORATE_TRY(const ssh::Sshsig sshsig, signing.wait());
  return request::add(request, {request::requester, sshsig.blob()});
}

std::string issuer_of(const request::Evidence& token) {
  const auto claims = claims_of(text_of(token.data));
  return claims ? claims->issuer : "";
}

// A newer token takes the place of what its provider issued before: nodes judge each that is there,
// and refuse the whole request for one that has expired.
CommandResult<Done> add_token(const Client& client, const statement::Statement& statement,
                              const TokenSource& source, request::Request& request) {
  if (source.file) {  // whoever fetches it must know what it has to say
    client.observer().note("the token's nonce must be " + statement::token_nonce(statement));
  } else {
    client.observer().progress("waiting for the command of --token-command");
  }
  QUORATE_TRY(request::Evidence token, read_token(source, statement));
  const std::string issuer = issuer_of(token);
  std::erase_if(request.evidence, [&](const request::Evidence& before) {
    return before.type == request::oidc && issuer_of(before) == issuer;
  });
  QUORATE_CHECK(request::add(request, std::move(token)));
  return Done{};
}

NodeOutcome node_outcome(const coordinator::NodeReport& node) {
  std::string code(coordinator::name(node.conduct));
  if (node.conduct == coordinator::Conduct::refused) {
    const std::optional<Code> known = code_of_number(node.code);
    code = known ? std::string(name(*known)) : "code " + std::to_string(node.code);
  }
  return {node.name, std::move(code), node.reason, node.verdict};
}

bool lacks_approvals(const coordinator::NodeReport& node) {
  return node.conduct == coordinator::Conduct::refused &&
         node.code == number(Code::approval_missing);
}

// Approvals are all that is missing, and enough nodes are left that may sign then.
bool is_short_of_approvals(const coordinator::Report& report) {
  const auto against = std::ranges::count_if(report.nodes, [](const auto& node) {
    return (node.conduct == coordinator::Conduct::refused && !lacks_approvals(node)) ||
           node.conduct == coordinator::Conduct::lied;
  });
  return std::ranges::any_of(report.nodes, lacks_approvals) &&
         std::ssize(report.nodes) - against >= report.threshold;
}

// The core knows only the names of whom it may ask.
void name_the_others(const Client& client, const ceremony::EpochRecord& record,
                     std::vector<coordinator::NodeReport>& nodes) {
  for (coordinator::NodeReport& node : nodes) {
    const ceremony::Member* const member = record.members.find(node.node);
    if (node.conduct == coordinator::Conduct::not_asked && member != nullptr) {
      node.name = node_name(client.roster(), member->identity);
    }
  }
}

bool is_anybody_not_pinned(const driver::NodeConnections& quorum) {
  return std::ranges::any_of(quorum.links(), [](const auto& link) {
    return link->problem() && link->problem()->code == Code::not_pinned;
  });
}

CommandError explain(Client& client, const ceremony::EpochRecord& record,
                     const driver::NodeConnections& quorum, coordinator::Report report) {
  name_the_others(client, record, report.nodes);
  CommandError out = error_of(report);
  std::string unlisted;
  for (const ceremony::Member& member : record.members.members) {
    if (client.roster().find(member.identity) != nullptr) continue;
    unlisted += (unlisted.empty() ? "" : ", ") + to_hex(member.identity.bytes());
  }
  if (!unlisted.empty()) {
    out.next = (out.exit == Exit::too_few ? "" : out.next + "; also, ") +
               "the root has members that " + client.home().roster().string() +
               " lacks: ask their operators for the [[node]] entries with the identities " +
               unlisted + ", and add them";
  }
  if (is_anybody_not_pinned(quorum)) {
    out.next =
        "the keys do not fit: the node's operator adds this client's under [[client]] in "
        "node.toml, or the node's own in roster.toml is wrong";
  }
  return out;
}

// A request on its way: what it asks for, and the file that holds it, where there is one.
struct Underway {
  const ceremony::EpochRecord& record;
  const request::Request& request;
  std::optional<Path> file;
  ByteView first = {};  // minisign's first signature, where the second is asked for
};

// Every node that did not see the request yet sees it now: a token that it carries counts from
// then.
void show_to_the_rest(const Client& client, driver::NodeConnections& quorum,
                      const coordinator::Task& task, const request::Request& request,
                      coordinator::Report& report) {
  std::set<frost::Identifier> rest;
  for (const coordinator::NodeReport& node : report.nodes) {
    if (node.conduct == coordinator::Conduct::answered) rest.insert(node.node);
  }
  if (rest.empty()) return;
  const auto shown =
      driver::show(quorum, task, request::encode(request), rest, client.options().timeout());
  for (const coordinator::NodeReport& node : shown) {
    const auto place = std::ranges::find(report.nodes, node.node, &coordinator::NodeReport::node);
    if (place != report.nodes.end()) *place = node;
  }
}

// Who can complete it, the nodes' reasons say.
CommandResult<CommandError> explain_waiting(const Client& client, const Underway& underway,
                                            const statement::Statement& statement,
                                            CommandError out) {
  const std::string id = to_hex(statement::request_id(underway.request.statement));
  const Path file =
      underway.file.value_or(client.home().requests() / (id.substr(0, 16) + ".request"));
  if (!underway.file) {
    QUORATE_CHECK(home::write_request(file, underway.request, home::Existing::replace));
  }
  out.exit = Exit::refused;
  out.code = "pending";
  out.what = "the request waits for approvals, and can be completed until " +
             statement::utc(statement.not_after) + " (" + relative(statement.not_after, now_s()) +
             "); it is kept in " + file.string();
  out.next = "those whom the nodes name run `quorate approve " + file.string() +
             "`, then `quorate request sign " + file.string() + "`";
  out.file = file;
  return out;
}

// Whom a certificate may be asked for: who answered, and did not lie.
std::set<frost::Identifier> honest(const coordinator::Failed& failed) {
  std::set<frost::Identifier> members;
  for (const coordinator::NodeReport& node : failed.report.nodes) {
    if (node.conduct == coordinator::Conduct::answered ||
        node.conduct == coordinator::Conduct::refused) {
      members.insert(node.node);
    }
  }
  return members;
}

void add_evidence_files(const std::map<std::string, Path>& files, std::vector<NodeOutcome>& nodes) {
  for (NodeOutcome& node : nodes) {
    const auto file = files.find(node.node);
    if (file != files.end()) node.evidence = file->second.string();
  }
}

CommandResult<Signature> gather_signature(Client& client, std::optional<driver::Signing>& signing,
                                          const Underway& underway,
                                          const statement::Statement& statement,
                                          Bytes to_be_signed) {
  statement::RequestId id = statement::request_id(underway.request.statement);
  if (!underway.first.empty()) id = statement::comment_request_id(id, underway.first);
  coordinator::Task task{underway.record, client.roster().quorum, signing->names(), id,
                         to_be_signed};
  append(task.first, underway.first);
  task.blamed = blamed_members(client, task.record);
  task.asks_everybody = statement.kind == statement::Kind::x509_root;
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  std::optional<recording::ClientRecorder> recorder;
  if (const std::optional<Path>& file = client.options().record; file && underway.first.empty()) {
    QUORATE_TRY(recorder, recording::ClientRecorder::create(*file, recording::Writer::usual_limit));
    signing->record_to(*recorder);
  }
  QUORATE_TRY(driver::SigningEnd end,
              signing->finish(task, request::encode(underway.request), client.options().timeout(),
                              client.progress()));
  const epochs::Follower& followed = signing->followed();
  task = followed.task();
  const ceremony::EpochRecord& record = task.record;
  std::optional<ceremony::Certificate> certificate;
  if (const auto* certified = followed.certified()) certificate = certified->certificate;
  if (const auto* proven = followed.proven()) {
    // A home that can't be written follows again next time.
    const auto pinned = client.known_roots().pin(proven->certificate);
    if (!pinned && pinned.error().code != Code::io) client.observer().warn(pinned.error().message);
  }
  signing.reset();
  if (recorder && !recorder->complaint().empty()) {
    client.observer().warn(recorder->complaint());
  }
  if (auto* failed = std::get_if<coordinator::Failed>(&end)) {
    const bool is_waiting = is_short_of_approvals(failed->report);
    const auto files =
        keep_evidence(client, record, failed->report.nodes, honest(*failed), certificate);
    if (is_waiting) show_to_the_rest(client, *quorum, task, underway.request, failed->report);
    CommandError out = explain(client, record, *quorum, std::move(failed->report));
    add_evidence_files(files, out.nodes);
    if (is_waiting) {
      QUORATE_TRY(out, explain_waiting(client, underway, statement, std::move(out)));
    }
    return tl::unexpected<CommandError>(std::move(out));
  }
  const auto& finished = std::get<coordinator::Finished>(end);
  std::set<frost::Identifier> signers;
  for (const auto& [who, verdict] : finished.verdicts) signers.insert(who);
  const auto files = keep_evidence(client, record, finished.nodes, signers, certificate);
  Signature signature{finished.signature,           std::move(to_be_signed), id, {}, {},
                      record.members.members.size()};
  signature.rsa_signature = finished.rsa_signature;
  for (const coordinator::NodeReport& node : finished.nodes) {
    const bool is_worth_a_word =
        node.conduct != coordinator::Conduct::answered &&
        node.conduct != coordinator::Conduct::not_asked &&
        (node.conduct != coordinator::Conduct::silent || task.asks_everybody);
    const bool has_signed = finished.verdicts.contains(node.node);
    if (has_signed) signature.signers.push_back(node_outcome(node));
    if (node.evidence || (is_worth_a_word && !has_signed))
      signature.other_nodes.push_back(node_outcome(node));
  }
  add_evidence_files(files, signature.other_nodes);
  return signature;
}

CommandResult<Signature> finish(Client& client, std::optional<driver::Signing>& signing,
                                Underway underway, const statement::Statement& statement,
                                Bytes to_be_signed) {
  QUORATE_TRY(Signature signature,
              gather_signature(client, signing, underway, statement, std::move(to_be_signed)));
  const auto* file = std::get_if<minisign::File>(&statement.body);
  if (file == nullptr) return signature;
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  signing.emplace(*quorum, underway.record);
  underway.first = signature.signature;
  QUORATE_TRY(const Signature second,
              gather_signature(client, signing, underway, statement,
                               minisign::commented(underway.first, file->comment)));
  signature.second = second.signature;
  for (const NodeOutcome& node : second.other_nodes) {
    if (std::ranges::count(signature.other_nodes, node.node, &NodeOutcome::node) == 0)
      signature.other_nodes.push_back(node);
  }
  return signature;
}

}  // namespace

CommandResult<std::uint64_t> life_of(const std::string& option, Sent sent) {
  if (option.empty()) return sent == Sent::now ? usual_life_s : saved_life_s;
  QUORATE_TRY(const std::uint64_t life_s, parse_period(option));
  if (life_s == 0 || life_s > statement::longest_life_s) {
    return usage("--life is " + option + ", and a request lives for at most 7d");
  }
  return life_s;
}

CommandResult<statement::Statement> new_statement(const ceremony::EpochRecord& record,
                                                  StatementParams params) {
  if (!fits_purpose(params.kind, record.purpose)) {
    return usage("the root " + record.root + " has the purpose " + record.purpose + ", and " +
                     std::string(statement::title(params.kind)) + " needs one of the purpose " +
                     std::string(statement::purpose(params.kind)),
                 "`quorate root list` shows the roots and their purposes");
  }
  statement::Statement statement{params.kind,
                                 record.root_id(),
                                 record.root,
                                 std::move(params.profile),
                                 {},
                                 params.begin_s,
                                 params.begin_s + params.life_s,
                                 std::move(params.body)};
  SystemEntropy().fill(statement.nonce);
  return statement;
}

CommandResult<Done> add_evidence(const Client& client, const statement::Statement& statement,
                                 const Credentials& credentials, request::Request& request) {
  if (credentials.token) {
    QUORATE_CHECK(add_token(client, statement, credentials.token, request));
  }
  if (!credentials.wants_key()) return Done{};
  QUORATE_TRY(ssh_keygen::SshKeygen signing,
              start_evidence(client, request.statement, credentials.key));
  QUORATE_CHECK(finish_evidence(signing, request));
  return Done{};
}

CommandResult<Done> add_key_evidence(const Client& client, const Credentials& credentials,
                                     std::vector<request::Request>& requests) {
  if (!credentials.wants_key() || requests.empty()) return Done{};
  QUORATE_TRY(const Path key, client.home().requester_key(credentials.key));
  std::vector<Bytes> statements;
  statements.reserve(requests.size());
  for (const request::Request& request : requests) statements.push_back(request.statement);
  QUORATE_TRY(const std::vector<ssh::Sshsig> signatures,
              ssh_keygen::sign_each(std::string(request::requester_namespace), key, statements));
  for (std::size_t i = 0; i < requests.size(); ++i) {
    QUORATE_CHECK(request::add(requests[i], {request::requester, signatures[i].blob()}));
  }
  return Done{};
}

CommandResult<request::Request> make_request(const Client& client,
                                             const statement::Statement& statement,
                                             const Credentials& credentials) {
  QUORATE_TRY(Bytes bytes, ours(statement::compose(statement)));
  request::Request request{std::move(bytes), {}};
  QUORATE_CHECK(add_evidence(client, statement, credentials, request));
  return request;
}

CommandResult<Signature> sign(Client& client, const ceremony::EpochRecord& record,
                              const statement::Statement& statement,
                              const Credentials& credentials) {
  if (credentials.is_left_out) return usage("--unsigned is for requests that --save keeps");
  QUORATE_TRY(Bytes bytes, ours(statement::compose(statement)));
  QUORATE_TRY(Bytes to_be_signed, ours(bytes_to_sign(client, record, statement)));
  request::Request request{std::move(bytes), {}};
  if (credentials.token) {
    QUORATE_CHECK(add_token(client, statement, credentials.token, request));
  }
  // The tool first: it takes longest, and works while we connect.
  std::optional<ssh_keygen::SshKeygen> evidence;
  if (credentials.wants_key()) {
    QUORATE_TRY(ssh_keygen::SshKeygen started,
                start_evidence(client, request.statement, credentials.key));
    evidence.emplace(std::move(started));
  }
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  std::optional<driver::Signing> signing;
  signing.emplace(*quorum, record);
  if (evidence) {
    signing->fetch_commitments();
    quorum->run_until_readable(evidence->pidfd());
    QUORATE_CHECK(finish_evidence(*evidence, request));
  }
  return finish(client, signing, {record, request, std::nullopt}, statement,
                std::move(to_be_signed));
}

CommandResult<Signature> sign(Client& client, const ceremony::EpochRecord& record,
                              const statement::Statement& statement,
                              const request::Request& request, const std::optional<Path>& file) {
  QUORATE_TRY(Bytes to_be_signed, ours(bytes_to_sign(client, record, statement)));
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  std::optional<driver::Signing> signing;
  signing.emplace(*quorum, record);
  return finish(client, signing, {record, request, file}, statement, std::move(to_be_signed));
}

CommandError error_of(const coordinator::Report& report) {
  const bool is_refused = report.outcome == coordinator::Outcome::refused;
  CommandError out{is_refused ? Exit::refused : Exit::too_few,
                   is_refused ? "refused" : std::string(name(Code::too_few_nodes)),
                   report.summary(),
                   "",
                   {}};
  out.next = is_refused ? advice_on_refusals(report)
                        : "start the nodes that are missing, or ask their operators; `quorate "
                          "status` shows them";
  for (const coordinator::NodeReport& node : report.nodes) out.nodes.push_back(node_outcome(node));
  return out;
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
    if (node.code == coordinator::name(coordinator::Conduct::unreachable)) continue;
    observer.warn("beside the signature: " + node.node + " " + formatted(node));
  }
}

}  // namespace quorate::operations
