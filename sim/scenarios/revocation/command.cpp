#include "sim/scenarios/revocation/command.h"

#include <algorithm>
#include <deque>

#include "client/rpc/answer.h"
#include "client/rpc/catching_up.h"
#include "client/rpc/connected_nodes.h"
#include "client/signing/coordinator.h"
#include "node/core/codec.h"
#include "sim/scenarios/revocation/requests.h"
#include "sim/world/at_once.h"

namespace quorate::sim::lists {

namespace v1 = wire::v1;

namespace {

// Of a search for epochs, by its own clock.
constexpr std::uint64_t patience_ms = 10'000;

Step step_of(const v1::Ask& message) {
  if (message.has_publish()) return Step::publish;
  const bool is_trial = message.give().transcript() == std::string(sizeof(layout::Hash), '\0');
  return message.has_give() && !is_trial ? Step::hand_over : Step::other;
}

Error error_of(const coordinator::Report& report) {
  std::string words = report.summary();
  for (const coordinator::NodeReport& one : report.nodes) {
    if (one.conduct != coordinator::Conduct::answered) words += "; " + text(one);
  }
  for (const Code code : {Code::administrator_needed, Code::list_full, Code::batch_missing,
                          Code::field_not_allowed}) {
    if (std::ranges::count(report.nodes, static_cast<std::uint32_t>(code),
                           &coordinator::NodeReport::code) > 0)
      return {code, words};
  }
  const bool are_too_few = report.outcome == coordinator::Outcome::too_few_nodes;
  return {are_too_few ? Code::too_few_nodes : Code::internal, words};
}

// Carries the coordinator's asks until it ends.
Result<Bytes> coordinate(Command& command, Quorum& quorum, coordinator::Task task,
                         const Bytes& request) {
  const EpochRecord root = task.record;
  const auto carry = [&](frost::Identifier index, const v1::Ask& message) -> coordinator::Event {
    const auto answer = command.send(quorum.host_of(root.members.find(index)->identity), message);
    return answer ? driver::signing_event(root, index, *answer)
                  : coordinator::Lost{index, answer.error().message};
  };
  const Signers signers{[&](const coordinator::AskCommitments& one) {
                          return carry(one.node, driver::commit_ask(root));
                        },
                        [&](const coordinator::AskToSign& one) {
                          return carry(one.node, driver::signing_ask(root, request, one));
                        }};
  auto signature = sign_at_once(std::move(task), signers);
  if (!signature) return Unexpected(error_of(signature.error()));
  return *std::move(signature);
}

}  // namespace

Home Home::empty(const Quorum& quorum, std::string client) {
  Home made{std::move(client)};
  for (const auto& [root, history] : quorum.roots) {
    if (!history.epochs.empty()) made.pins.emplace(root, history.epochs.back());
  }
  return made;
}

Command::Command(Stage& stage, Home& home, Fate fate, const std::string& words)
    : stage_(stage), home_(home), fate_(std::move(fate)) {
  Quorum& quorum = stage_.quorum;
  quorum.pass(61);
  std::string line =
      "$ " + words + (fate_.is_hasty && words.starts_with("root reshare") ? ", hastily" : "");
  for (const Host host : fate_.away) line += ", " + quorum.name_of(host) + " is away";
  for (const Host host : fate_.unread) line += ", no ledger of " + quorum.name_of(host);
  for (const Host host : fate_.put_off) line += ", no certificate for " + quorum.name_of(host);
  say(line);
}

Command::~Command() {
  stage_.last_steps = steps_;
  stage_.was_last_killed = is_dead_;
}

bool Command::is_now(const Moment& moment, Step kind) const {
  if (const auto* number = std::get_if<std::uint64_t>(&moment)) return steps_ >= *number;
  return moment == Moment(kind);
}

bool Command::step(Step kind) {
  if (is_dead_) return false;
  ++steps_;
  // Not within a signature: the oracle could not tell whether that came before a promise or after.
  if (fate_.meanwhile && !is_signing_ && is_now(fate_.is_interrupted, kind)) {
    say("!! meanwhile, before step " + std::to_string(steps_) + ":");
    std::exchange(fate_.meanwhile, {})();
    say("goes on");
  }
  is_dead_ = is_now(fate_.dies, kind);
  if (is_dead_) say("** killed before step " + std::to_string(steps_) + " **");
  return !is_dead_;
}

std::vector<nodes::Node> Command::all() const {
  std::vector<nodes::Node> roster;
  for (Host host = 0; host < machine_count; ++host)
    roster.push_back({stage_.quorum.name_of(host), stage_.quorum.identity(host)});
  return roster;
}

bool Command::can_reach(Host host, const v1::Ask& message) const {
  return !fate_.away.contains(host) && !(message.has_history() && fate_.unread.contains(host)) &&
         !(message.ceremony().has_activate() && fate_.put_off.contains(host));
}

Result<v1::Answer> Command::send(Host host, const v1::Ask& message) {
  if (!step(step_of(message)) || !can_reach(host, message))
    return fail(Code::unreachable, "connection refused");
  Quorum& quorum = stage_.quorum;
  Result<node::Ask> decoded = node::decode(message);
  const std::optional<node::Answer> answer =
      decoded ? quorum.ask(host, home_.client, *std::move(decoded))
              : node::Answer(node::Refused{node::Refusal{decoded.error()}});
  if (!answer) return fail(Code::unreachable, "the connection broke");
  if (const auto* refused = std::get_if<node::Refused>(&*answer)) {
    const Error& why = refused->refusal.error;
    quorum.say(quorum.name_of(host),
               "refuses: " + std::string(name(why.code)) + ": " + why.message);
  }
  v1::Answer written = node::encode(*answer);
  const std::string bytes = written.SerializeAsString();
  quorum.trace().event(quorum.true_time(), quorum.name_of(host), "step", bytes_of(bytes));
  return written;
}

Command::Answers Command::carry(std::span<const nodes::Node> asked, const v1::Ask& message) {
  Answers answers;
  for (const nodes::Node& one : asked)
    answers.push_back(send(stage_.quorum.host_of(one.identity), message));
  return answers;
}

home::RosterNode Command::roster_node(Host host) const {
  const ed25519::Point& identity = stage_.quorum.identity(host);
  return {stage_.quorum.name_of(host), "", {}, identity, identity};  // nothing is cosigned here
}

std::vector<driver::NodeDescription> Command::describe() {
  v1::Ask message;
  message.mutable_describe();
  std::vector<driver::NodeDescription> described;
  for (Host host = 0; host < machine_count; ++host) {
    const home::RosterNode listed = roster_node(host);
    const Result<v1::Answer> answer = send(host, message);
    if (answer) {
      described.push_back({listed, driver::decode(answer->description(), listed)});
    } else {
      described.push_back({listed, Unexpected<Error>(answer.error())});
    }
  }
  return described;
}

bool Command::follow(EpochRecord& pin, const std::vector<driver::NodeDescription>& described) {
  epochs::Search search{pin, {}};
  search.roster_size = machine_count;
  for (const auto& [listed, description] : described) {
    search.nodes.push_back(listed.identity);
    if (description) {
      search.described.emplace(listed.identity, driver::standing_of(*description, pin));
    } else {
      search.lost.insert(listed.identity);
    }
  }
  epochs::CatchUp core(std::move(search));
  bool has_asked = false;
  std::deque<epochs::News> news{epochs::Tick{}};
  for (std::uint64_t time_ms = 0; !news.empty(); news.pop_front()) {
    for (const epochs::Question& question : core.handle(time_ms, news.front())) {
      has_asked = true;
      const Host host = stage_.quorum.host_of(question.node);
      const Result<v1::Answer> answer = send(host, driver::epochs_ask(question));
      if (answer) {
        news.emplace_back(
            driver::epochs_reply(pin, roster_node(host), layout::Protocol::v3, *answer));
      } else {
        news.emplace_back(epochs::Lost{question.node});
      }
    }
    if (news.size() > 1 || core.is_settled()) continue;
    time_ms = std::max(time_ms + 1, core.wake_at().value_or(patience_ms));
    if (time_ms < patience_ms) news.emplace_back(epochs::Tick{});
  }
  pin = core.newest();
  return has_asked;
}

nodes::Survey Command::survey() {
  std::vector<driver::NodeDescription> described = describe();
  bool is_outdated = false;
  std::vector<EpochRecord> newest;
  for (auto& [root, pin] : home_.pins) {
    is_outdated = follow(pin, described) || is_outdated;
    newest.push_back(pin);
  }
  if (is_outdated) described = describe();
  return driver::survey_of(std::move(newest), described);
}

Result<Bytes> Command::sign(const EpochRecord& root, const std::string& who,
                            const statement::Statement& asked, Bytes to_be_signed) {
  if (!step(Step::begin_signing)) return fail(Code::io, "killed");
  Quorum& quorum = stage_.quorum;
  coordinator::Task task{
      root, "sim", {}, statement::request_id(statement::encode(asked)), std::move(to_be_signed)};
  for (const ceremony::Member& member : root.members.members)
    task.names.emplace(member.index, quorum.name_of(quorum.host_of(member.identity)));
  is_signing_ = true;
  Result<Bytes> signature =
      coordinate(*this, quorum, std::move(task), request_of(quorum.person(who), asked));
  is_signing_ = false;
  ++(signature ? quorum.tally.signatures : quorum.tally.failures);
  say(root.root + (signature ? " has signed: " : " has not signed: ") +
      std::string(statement::title(asked.kind)));
  return signature;
}

}  // namespace quorate::sim::lists
