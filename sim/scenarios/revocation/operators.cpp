#include "sim/scenarios/revocation/operators.h"

#include <algorithm>
#include <deque>

#include "client/ceremony/carry.h"
#include "client/ceremony/leader.h"
#include "client/ceremony/proposal.h"
#include "client/ceremony/trial.h"
#include "client/rpc/answer.h"
#include "crypto/base/invariant.h"
#include "proto/ceremony/handover.h"
#include "proto/statement/to_be_signed.h"
#include "proto/wire/quorate.pb.h"
#include "proto/x509/subject.h"
#include "sim/scenarios/revocation/keeper.h"
#include "sim/scenarios/revocation/requests.h"

namespace quorate::sim::lists {

namespace leader = ceremony_leader;

namespace {

std::vector<ed25519::Point> identities_of(const Quorum& quorum, const Hosts& members) {
  std::vector<ed25519::Point> keys;
  for (const Host host : members) keys.push_back(quorum.identity(host));
  return keys;
}

std::string members_text(const Quorum& quorum, const Hosts& members) {
  std::string words = "--threshold " + std::to_string(threshold_of(members)) + " --members ";
  for (const Host host : members)
    words += quorum.name_of(host) + (host == *members.rbegin() ? "" : ",");
  return words;
}

// From the moment at which a leader has it, even one that is dead before any node hears of it.
void note_certificate(Quorum& quorum, const ceremony::Proposal& proposal,
                      const ceremony::Certificate& certificate) {
  RootHistory& history = quorum.roots.at(proposal.root);
  if (!history.epochs.empty() && history.epochs.back().members.epoch >= proposal.target.epoch)
    return;
  history.epochs.push_back(ceremony::verify(certificate).value());
  history.certificates.push_back(certificate);
  ++quorum.tally.ceremonies[std::string(name(proposal.kind))];
}

leader::Plan plan_of(const Quorum& quorum, const ceremony::Proposal& proposal) {
  const Person& admin = quorum.person("admin");
  const Bytes bytes = encode(proposal);
  leader::Plan plan{bytes, {admin.sshsig(ceremony::proposal_namespace, bytes)}, {}};
  if (proposal.needs_operators())
    plan.operator_word = admin.sshsig(ceremony::operator_namespace, id(proposal));
  for (const leader::Party& party : leader::parties(proposal))
    plan.names.emplace(party.number, quorum.name_of(quorum.host_of(party.identity)));
  return plan;
}

// Leads the root's unfinished ceremony, which stays so unless it succeeds or is spoiled.
bool lead(Quorum& quorum, Command& command, RootHistory& history, leader::Plan plan,
          leader::Begin begin) {
  constexpr std::uint64_t deadline_ms = 20'000;
  leader::Leader core = leader::Leader::make(std::move(plan)).value();
  std::map<frost::Identifier, Host> hosts;
  for (const leader::Party& party : leader::parties(core.proposal()))
    hosts.emplace(party.number, quorum.host_of(party.identity));
  std::deque<leader::Event> events{leader::Start{begin}};
  const auto carry = [&](const leader::Send& send) {
    if (const auto* activate = std::get_if<ceremony::ask::Activate>(&send.ask))
      note_certificate(quorum, core.proposal(), activate->certificate);
    const auto answer = command.send(hosts.at(send.member), driver::ceremony_ask(send.ask));
    events.push_back(answer ? driver::ceremony_event(send.member, *answer)
                            : leader::Lost{send.member, answer.error().message});
  };
  std::optional<std::uint64_t> wake_ms;
  for (std::uint64_t time_ms = 0;; events.pop_front()) {
    if (events.empty()) {
      time_ms = std::max(time_ms, std::exchange(wake_ms, {}).value_or(deadline_ms));
      events.push_back(time_ms < deadline_ms ? leader::Event(leader::Tick{}) : leader::Deadline{});
    }
    for (const leader::Action& action : core.handle(time_ms, events.front())) {
      if (const auto* send = std::get_if<leader::Send>(&action)) carry(*send);
      if (const auto* wake = std::get_if<leader::WakeAt>(&action)) wake_ms = wake->time_ms;
      if (std::holds_alternative<leader::Finished>(action)) {
        if (!command.is_dead()) history.unfinished.reset();
        return !command.is_dead();
      }
      if (const auto* failed = std::get_if<leader::Failed>(&action)) {
        command.say("the ceremony fails: " + failed->report.error.message);
        if (failed->report.is_spoiled) history.unfinished.reset();
        return false;
      }
    }
  }
}

std::set<ed25519::Point> members_without_share(const nodes::Survey& survey,
                                               const EpochRecord& base) {
  std::set<ed25519::Point> lacking;
  for (const nodes::Surveyed& said : survey.nodes) {
    const nodes::RootAtNode* own = said.root(base.root_id());
    if (own == nullptr || base.members.find(said.node.identity) == nullptr) continue;
    if (own->state != "active" && own->state != "retiring" &&
        own->state != name(Code::handover_pending))
      lacking.insert(said.node.identity);
  }
  return lacking;
}

bool carry_hand_over(Command& command, const EpochRecord& root) {
  const nodes::Survey survey = command.survey();
  const handover::Carried carried = handover::carry(command, survey, root);
  for (const nodes::Node& member : carried.finished) command.say("handed over to " + member.name);
  for (const handover::StillWaiting& one : carried.waiting)
    command.say(one.node.name + " still waits: " + one.why.message);
  const auto is_in_epoch = [&](const ceremony::Member& member) {
    const nodes::RootAtNode* own = survey.find(member.identity)->root(root.root_id());
    return own != nullptr && own->record == root;
  };
  return carried.waiting.empty() && std::ranges::all_of(root.members.members, is_in_epoch) &&
         !command.is_dead();
}

// Without `members` it is a refresh.
ceremony::Proposal proposal_for(Quorum& quorum, const EpochRecord& base, const Hosts* members) {
  if (members == nullptr)
    return leader::propose_refresh({base}, quorum.now_s(), quorum.entropy).value();
  ceremony::Proposal proposal =
      leader::propose_reshare({base}, threshold_of(*members), identities_of(quorum, *members),
                              quorum.now_s(), quorum.entropy)
          .value();
  handover::add_to(proposal);
  return proposal;
}

bool change_epoch(Stage& stage, Command& command, Home& home, RootHistory& history,
                  const Hosts* members, bool is_hasty) {
  Quorum& quorum = stage.quorum;
  const EpochRecord base = history.epochs.back();
  const nodes::Survey survey = command.survey();
  // A hasty leader goes on from a certificate, whoever has not seen it yet.
  const bool resumes =
      history.unfinished && !(is_hasty && history.unfinished->target.epoch == base.members.epoch);
  if (resumes) {
    command.say("takes up the unfinished " + std::string(name(history.unfinished->kind)));
  } else {
    const ceremony::Proposal proposal = proposal_for(quorum, base, members);
    if (members != nullptr && !is_hasty) {
      publish_all_lists(stage, command, home);
      if (!handover::try_notes(command, survey, base, proposal.target).empty()) {
        command.say("stops: the hand-over would fail");
        return false;
      }
    }
    if (command.is_dead()) return false;
    history.unfinished = proposal;
  }
  leader::Plan plan = plan_of(quorum, *history.unfinished);
  plan.without_share = members_without_share(survey, base);
  const bool is_led = lead(quorum, command, history, std::move(plan),
                           resumes ? leader::Begin::resume : leader::Begin::anew);
  // As the command does, it proposes a new ceremony where the old one can't go on.
  if (resumes && !is_led && !history.unfinished)
    return change_epoch(stage, command, home, history, members, is_hasty);
  if (members == nullptr) return is_led;
  const EpochRecord newest = history.epochs.back();
  return carry_hand_over(command, newest) && is_led;
}

bool run_change(Stage& stage, Home& home, const std::string& root, const Hosts* members,
                Fate fate) {
  RootHistory& history = stage.quorum.roots.at(root);
  if (std::exchange(history.is_changing, true)) return false;
  const bool is_hasty = fate.is_hasty;
  Command command(stage, home, std::move(fate),
                  members != nullptr
                      ? "root reshare " + root + " " + members_text(stage.quorum, *members)
                      : "root refresh " + root);
  const bool is_done = change_epoch(stage, command, home, history, members, is_hasty);
  history.is_changing = false;
  stage.oracle.probe();
  return is_done;
}

bool have_signed(Command& command, const EpochRecord& root, const std::string& who,
                 const statement::Statement& asked) {
  Bytes bytes = statement::to_be_signed(asked, root.public_key(), root.terms).value();
  return command.sign(root, who, asked, std::move(bytes)).has_value();
}

}  // namespace

std::uint16_t threshold_of(const Hosts& members) {
  return static_cast<std::uint16_t>(members.size() / 2 + 1);
}

void create_root(Stage& stage, const std::string& root, const Hosts& members) {
  Quorum& quorum = stage.quorum;
  Home home{"desk"};
  Command command(stage, home, {}, "root create " + root + " " + members_text(quorum, members));
  leader::NewRoot wanted{root, root == sums_root ? "sums" : "revocation", threshold_of(members),
                         identities_of(quorum, members)};
  if (root == tls_root) {
    wanted.purpose = x509::root_purpose;
    wanted.terms = encode(x509::Terms{x509::subject_of({}, root),
                                      {},
                                      {quorum.now_s() - 300, quorum.now_s() + 3650 * day_s},
                                      false,
                                      {x509::parse_base("corp.example").value()},
                                      ""});
  }
  const ceremony::Proposal proposal =
      leader::propose(wanted, quorum.now_s(), quorum.entropy).value();
  const bool is_made =
      lead(quorum, command, quorum.roots[root], plan_of(quorum, proposal), leader::Begin::anew);
  QUORATE_INVARIANT(is_made);
}

bool reshare(Stage& stage, Home& home, const std::string& root, const Hosts& members, Fate fate) {
  return run_change(stage, home, root, &members, std::move(fate));
}

bool refresh(Stage& stage, Home& home, const std::string& root, Fate fate) {
  return run_change(stage, home, root, nullptr, std::move(fate));
}

bool hand_over(Stage& stage, Home& home, const std::string& root, Fate fate) {
  Command command(stage, home, std::move(fate), "root handover " + root);
  const EpochRecord newest = stage.quorum.roots.at(root).epochs.back();
  return carry_hand_over(command, newest);
}

bool retire(Stage& stage, Home& home, const std::string& root, Fate fate) {
  Quorum& quorum = stage.quorum;
  Command command(stage, home, std::move(fate), "root retire " + root);
  (void)command.survey();
  RootHistory& history = quorum.roots.at(root);
  if (!history.retirement) {
    history.retirement = {ceremony::Retirement::What::retire, history.epochs.front().root_id(),
                          quorum.now_s(), quorum.now_s() + 400 * day_s};
  }
  const Person& admin = quorum.person("admin");
  const Bytes body = encode(*history.retirement);
  const wire::v1::Ask message = driver::ceremony_ask(
      ceremony::ask::Retire{body,
                            {admin.sshsig(ceremony::retire_namespace, body)},
                            admin.sshsig(ceremony::operator_namespace, id(*history.retirement))});
  Hosts takers;
  for (Host host = 0; host < machine_count; ++host) {
    const auto answer = command.send(host, message);
    if (answer && answer->has_ceremony()) takers.insert(host);
  }
  stage.oracle.retirement_taken(root, takers);
  stage.oracle.probe();
  return std::ranges::all_of(home.pins.at(root).members.members, [&](const auto& member) {
    return takers.contains(quorum.host_of(member.identity));
  });
}

bool fetch_certificate(Stage& stage, Home& home, const std::string& who, Fate fate) {
  Command command(stage, home, std::move(fate), "x509-cert, as " + who);
  (void)command.survey();
  const EpochRecord root = home.pins.at(tls_root);
  const statement::Statement asked = certificate_statement(stage.quorum, root);
  if (!have_signed(command, root, who, asked)) return false;
  stage.oracle.certificate_signed(who, asked);
  return true;
}

bool release(Stage& stage, Home& home, const std::string& file, Fate fate) {
  Command command(stage, home, std::move(fate), "release " + file);
  (void)command.survey();
  const EpochRecord root = home.pins.at(sums_root);
  if (!have_signed(command, root, bystander,
                   release_statement(stage.quorum, root, file, Oracle::released_digit)))
    return false;
  stage.oracle.release_signed(root, file);
  return true;
}

}  // namespace quorate::sim::lists
