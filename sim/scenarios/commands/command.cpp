#include "sim/scenarios/commands/command.h"

#include <algorithm>
#include <deque>

#include "client/rpc/catching_up.h"
#include "client/rpc/single_calls.h"
#include "node/core/codec.h"

namespace quorate::sim {

namespace v1 = wire::v1;

namespace {

// Of a search for epochs, by its own clock.
constexpr std::uint64_t command_timeout_ms = 10'000;

Step step_of(const v1::Ask& message) {
  if (message.has_publish()) return Step::publish;
  const bool is_trial = message.give().transcript() == std::string(sizeof(encoding::Hash), '\0');
  return message.has_give() && !is_trial ? Step::hand_over : Step::other;
}

Error error_of(const signing::Report& report) {
  std::string summary = report.summary();
  for (const signing::NodeReport& node_report : report.nodes) {
    if (node_report.status != signing::SignerStatus::answered) summary += "; " + text(node_report);
  }
  for (const Code code : {Code::administrator_needed, Code::list_full, Code::batch_missing,
                          Code::field_not_allowed}) {
    if (std::ranges::count(report.nodes, static_cast<std::uint32_t>(code),
                           &signing::NodeReport::code) > 0)
      return {code, summary};
  }
  const bool are_too_few = report.outcome == signing::Outcome::too_few_nodes;
  return {are_too_few ? Code::too_few_nodes : Code::internal, summary};
}

// A real client's connection adds these.
v1::Ask with_features(v1::Ask call) {
  if (call.has_describe())
    call.mutable_describe()->add_features(std::string(encoding::integrations_feature));
  return call;
}

}  // namespace

Command::Command(Cluster& its_cluster, Home& its_home, Fate its_fate,
                 const std::string& command_line)
    : cluster(its_cluster), home(its_home), fate(std::move(its_fate)) {
  if (!fate.is_at_once) cluster.wait_for_moment();
  for (const auto& [root, history] : cluster.roots) {
    if (!history.epochs.empty()) home.pins.emplace(root, history.epochs.back());
  }
  std::string line = "$ " + command_line +
                     (fate.is_hasty && command_line.starts_with("root reshare") ? ", hastily" : "");
  for (const Host host : fate.away) line += ", " + cluster.name_of(host) + " is away";
  for (const Host host : fate.unread) line += ", no ledger of " + cluster.name_of(host);
  for (const Host host : fate.postponed) line += ", no certificate for " + cluster.name_of(host);
  say(line);
}

Command::~Command() {
  home.last_steps = steps_;
  home.was_last_killed = is_dead_;
}

bool Command::is_now(const Moment& moment, Step kind) const {
  if (const auto* number = std::get_if<std::uint64_t>(&moment)) return steps_ >= *number;
  return moment == Moment(kind);
}

bool Command::step(Step kind) {
  if (is_dead_) return false;
  ++steps_;
  // Not within a signature: the oracle could not tell whether that came before a promise or after.
  if (fate.meanwhile && !is_signing_ && is_now(fate.is_interrupted, kind)) {
    say("!! meanwhile, before step " + std::to_string(steps_) + ":");
    std::exchange(fate.meanwhile, {})();
    say("goes on");
  }
  is_dead_ = is_now(fate.dies, kind);
  if (is_dead_) say("** killed before step " + std::to_string(steps_) + " **");
  return !is_dead_;
}

std::vector<home::Node> Command::all() const {
  std::vector<home::Node> roster;
  for (Host host = 0; host < cluster.size(); ++host)
    roster.push_back({cluster.name_of(host), cluster.identity(host)});
  return roster;
}

bool Command::can_reach(Host host, const v1::Ask& message) const {
  return !fate.away.contains(host) && !(message.has_history() && fate.unread.contains(host)) &&
         !(message.ceremony().has_activate() && fate.postponed.contains(host));
}

Result<v1::Answer> Command::send(Host host, const v1::Ask& message) {
  if (!step(step_of(message)) || !can_reach(host, message))
    return fail(Code::unreachable, "connection refused");
  Result<node::Call> decoded = node::decode(message);
  if (!decoded) return node::encode(node::Refused{node::Refusal{decoded.error()}});
  const auto* const ceremony_step = std::get_if<ceremony::Call>(&*decoded);
  Cluster::Reply answer = ceremony_step != nullptr && fate.via.contains(host)
                              ? fate.via.at(host)(*ceremony_step)
                              : cluster.call(host, home.client, *std::move(decoded));
  if (!answer) return fail(Code::unreachable, "the connection broke");
  if (cluster.falsify) cluster.falsify(host, *answer);
  return node::encode(*answer);
}

Command::Answers Command::carry(std::span<const home::Node> recipients, const v1::Ask& message) {
  Answers answers;
  for (const home::Node& node : recipients)
    answers.push_back(send(cluster.host_of(node.identity), message));
  return answers;
}

quorate::home::RosterNode Command::roster_node(Host host) const {
  const ed25519::Point& identity = cluster.identity(host);
  return {cluster.name_of(host), "", {}, identity, identity};  // nothing is cosigned here
}

std::vector<rpc::NodeDescription> Command::describe() {
  v1::Ask message;
  message.mutable_describe();
  std::vector<rpc::NodeDescription> described;
  for (Host host = 0; host < cluster.size(); ++host) {
    const quorate::home::RosterNode listed = roster_node(host);
    const Result<v1::Answer> answer = send(host, with_features(message));
    if (answer) {
      described.push_back({listed, rpc::decode(answer->description(), listed)});
    } else {
      described.push_back({listed, Unexpected<Error>(answer.error())});
    }
  }
  return described;
}

bool Command::follow(EpochRecord& pin, const std::vector<rpc::NodeDescription>& described) {
  signing::Search search{pin, {}};
  search.roster_size = cluster.size();
  for (const auto& [listed, description] : described) {
    search.nodes.push_back(listed.identity);
    if (description) {
      search.described.emplace(listed.identity, rpc::epoch_state_of(*description, pin));
    } else {
      search.lost.insert(listed.identity);
    }
  }
  signing::CatchUp core(std::move(search));
  bool has_asked = false;
  std::deque<signing::CatchUpEvent> events{signing::EpochTick{}};
  for (std::uint64_t time_ms = 0; !events.empty(); events.pop_front()) {
    for (const signing::Question& question : core.handle(time_ms, events.front())) {
      has_asked = true;
      const Host host = cluster.host_of(question.node);
      const Result<v1::Answer> answer = send(host, with_features(rpc::epochs_call(question)));
      if (answer) {
        events.emplace_back(
            rpc::epochs_reply(pin, roster_node(host), encoding::Protocol::v3, *answer));
      } else {
        events.emplace_back(signing::EpochLost{question.node});
      }
    }
    if (events.size() > 1 || core.is_settled()) continue;
    time_ms = std::max(time_ms + 1, core.wake_at().value_or(command_timeout_ms));
    if (time_ms < command_timeout_ms) events.emplace_back(signing::EpochTick{});
  }
  pin = core.newest();
  return has_asked;
}

home::QuorumSnapshot Command::survey() {
  std::vector<rpc::NodeDescription> described = describe();
  bool is_outdated = false;
  std::vector<EpochRecord> newest;
  for (auto& [root, pin] : home.pins) {
    is_outdated = follow(pin, described) || is_outdated;
    newest.push_back(pin);
  }
  if (is_outdated) described = describe();
  return rpc::snapshot_of(std::move(newest), described);
}

statement::Statement Command::new_statement(const EpochRecord& root, statement::Kind kind,
                                            statement::Body body, std::string profile) const {
  statement::Statement statement{kind, root.root_id(), root.root,        std::move(profile),
                                 {},   now_s(),        now_s() + hour_s, std::move(body)};
  cluster.entropy.fill(statement.nonce);
  return statement;
}

Result<Bytes> Command::sign(const EpochRecord& root, const std::string& person,
                            const statement::Statement& statement, Bytes to_be_signed) {
  statement::Request request =
      statement::decode_request(request_of(cluster.person(person), statement)).value();
  if (cluster.is_following && statement.kind == statement::Kind::bundle)
    QUORATE_CHECK(statement::add_evidence(
        request, approval_by(cluster.setting.administrator(), request, now_s())));
  return sign(root, request, std::move(to_be_signed));
}

Result<Bytes> Command::sign(const EpochRecord& root, const statement::Request& request,
                            Bytes to_be_signed) {
  if (!step(Step::begin_signing)) return fail(Code::io, "killed");
  is_signing_ = true;
  auto signature = cluster.sign(root, statement::encode(request), std::move(to_be_signed),
                                [&](Host host, const node::Call& rpc) -> Cluster::Reply {
                                  if (!step(Step::other) || fate.away.contains(host)) return {};
                                  return cluster.call(host, home.client, rpc);
                                });
  is_signing_ = false;
  say(root.root + (signature ? " has signed: " : " has not signed: ") +
      std::string(statement::title(statement::parse(request.statement).value().kind)));
  if (!signature) return Unexpected(error_of(signature.error()));
  return *std::move(signature);
}

revocation::ListExchange Command::list_exchange() {
  statement::ListRoots roots;
  for (const auto& [root, pin] : home.pins) {
    if (pin.purpose == statement::purpose(statement::Kind::revocation))
      roots.emplace(pin.root_id(), pin.public_key());
  }
  return {*this, *this, std::move(roots)};
}

Result<std::vector<attestation::Envelope>> Command::stored_lists() const {
  std::vector<attestation::Envelope> stored;
  for (const revocation::SignedList& list : home.lists) stored.push_back(list.envelope);
  return stored;
}

std::optional<Bytes> Command::stored_batch(const statement::Hash& hash) const {
  const auto found = home.batches.find(hash);
  return found == home.batches.end() ? std::nullopt : std::optional(found->second);
}

Status Command::store_batch(const statement::Hash& hash, ByteView batch) {
  if (!step(Step::other)) return fail(Code::io, "killed");
  home.batches[hash] = Bytes(batch.begin(), batch.end());
  return Done{};
}

Status Command::store_list(const revocation::SignedList& list) {
  if (!step(Step::other)) return fail(Code::io, "killed");
  std::erase_if(home.lists, [&](const revocation::SignedList& before) {
    return before.root_id == list.root_id &&
           (before.contents.number < list.contents.number || before.document == list.document);
  });
  home.lists.push_back(list);
  return Done{};
}

}  // namespace quorate::sim
