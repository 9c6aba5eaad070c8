#include "sim/scenarios/commands/roots.h"

#include <algorithm>
#include <deque>

#include "client/ceremony/handover.h"
#include "client/ceremony/proposal.h"
#include "client/rpc/answer.h"
#include "node/revocation/trust_store.h"
#include "proto/ceremony/handover.h"
#include "proto/x509/subject.h"

namespace quorate::sim {

namespace {

std::vector<ed25519::Point> identities_of(const Cluster& cluster, const Members& members) {
  std::vector<ed25519::Point> keys;
  for (const Host host : members.hosts) keys.push_back(cluster.identity(host));
  return keys;
}

std::string members_text(const Cluster& cluster, const Members& members) {
  std::string flags = " --threshold " + std::to_string(members.threshold) + " --members ";
  for (const Host host : members.hosts)
    flags += cluster.name_of(host) + (host == *members.hosts.rbegin() ? "" : ",");
  return flags;
}

// From the moment at which a leader has it, even one that is dead before any node hears of it.
void note_certificate(Cluster& cluster, const ceremony::Proposal& proposal,
                      const ceremony::SignedTranscript& transcript) {
  RootHistory& history = cluster.roots[proposal.root];
  const auto is_the_same = [&](const auto& known) { return known.proposal == transcript.proposal; };
  if (std::ranges::any_of(history.certificates, is_the_same)) return;
  const EpochRecord record = ceremony::verify(transcript).value();
  if (!history.epochs.empty() && history.epochs.back().members.epoch != proposal.base.epoch) {
    history.has_forked = true;
    cluster.count("reshares that forked");
  }
  const auto found =
      std::ranges::find_if(history.epochs,
                           [&](const EpochRecord& other) { return is_newer(other, record); }) -
      history.epochs.begin();
  history.epochs.insert(history.epochs.begin() + found, record);
  history.certificates.insert(history.certificates.begin() + found, transcript);
  ++cluster.ceremonies[std::string(name(proposal.kind))];
}

enum class Led { finished, broken_off, spoiled };

Led lead(Command& command, const ceremony::Proposal& proposal, ceremony::Begin begin,
         std::set<ed25519::Point> without_share = {}) {
  constexpr std::uint64_t deadline_ms = 20'000;
  Cluster& cluster = command.cluster;
  const Activities::Span span = cluster.world.activities.begin(activity_of(proposal));
  const Person& admin = cluster.setting.administrator();
  ceremony::Plan plan = unsigned_plan(proposal, cluster.roster);
  plan.administrators = {admin.sshsig(ceremony::proposal_namespace, plan.proposal)};
  if (proposal.needs_operators())
    plan.operator_confirmation = admin.sshsig(ceremony::operator_namespace, id(proposal));
  plan.without_share = std::move(without_share);
  ceremony::Leader core = ceremony::Leader::make(std::move(plan)).value();
  std::map<frost::Identifier, Host> hosts;
  for (const ceremony::Party& party : ceremony::parties(proposal))
    hosts.emplace(party.number, cluster.host_of(party.identity));
  std::deque<ceremony::Event> events{ceremony::Start{begin}};
  const auto carry = [&](const ceremony::Send& send) {
    if (const auto* activate = std::get_if<ceremony::call::Activate>(&send.call))
      note_certificate(cluster, proposal, activate->certificate);
    const auto answer = command.send(hosts.at(send.member), rpc::ceremony_call(send.call));
    events.push_back(answer ? rpc::ceremony_event(send.member, *answer)
                            : ceremony::Lost{send.member, answer.error().message});
  };
  std::optional<std::uint64_t> wake_ms;
  for (std::uint64_t time_ms = 0;; events.pop_front()) {
    if (events.empty()) {
      time_ms = std::max(time_ms, std::exchange(wake_ms, {}).value_or(deadline_ms));
      events.push_back(time_ms < deadline_ms ? ceremony::Event(ceremony::Tick{})
                                             : ceremony::Deadline{});
    }
    for (const ceremony::Action& action : core.handle(time_ms, events.front())) {
      if (const auto* send = std::get_if<ceremony::Send>(&action)) carry(*send);
      if (const auto* wake = std::get_if<ceremony::WakeAt>(&action)) wake_ms = wake->time_ms;
      if (const auto* finished = std::get_if<ceremony::Finished>(&action)) {
        note_certificate(cluster, proposal, finished->certificate);
        return command.is_dead() ? Led::broken_off : Led::finished;
      }
      if (const auto* failed = std::get_if<ceremony::Failed>(&action)) {
        command.say("the ceremony fails: " + failed->report.error.message);
        cluster.observer.broke_off(*cluster.clients.front(), id(proposal), failed->report);
        const bool is_spoiled = failed->report.is_spoiled || command.now_s() >= proposal.not_after;
        return is_spoiled ? Led::spoiled : Led::broken_off;
      }
    }
  }
}

std::set<ed25519::Point> members_without_share(const home::QuorumSnapshot& snapshot,
                                               const EpochRecord& base) {
  std::set<ed25519::Point> lacking;
  for (const home::NodeSnapshot& response : snapshot.nodes) {
    const home::RootAtNode* own = response.root(base.root_id());
    if (own == nullptr || base.members.find(response.node.identity) == nullptr) continue;
    if (own->state != wire::RootState::active && own->state != wire::RootState::retiring &&
        own->state != wire::RootState::handover_pending)
      lacking.insert(response.node.identity);
  }
  return lacking;
}

bool carry_hand_over(Command& command, const EpochRecord& root) {
  const home::QuorumSnapshot snapshot = command.survey();
  const Activities::Span span = command.cluster.world.activities.begin(Activity::hand_over);
  const ceremony::Carried carried = ceremony::carry_handover(command, snapshot, root);
  for (const home::Node& member : carried.finished) command.say("handed over to " + member.name);
  for (const ceremony::StillWaiting& waiting : carried.waiting)
    command.say(waiting.node.name + " still waits: " + waiting.why.message);
  const auto is_in_epoch = [&](const ceremony::Member& member) {
    const home::RootAtNode* own = snapshot.find(member.identity)->root(root.root_id());
    return own != nullptr && own->record == root;
  };
  return carried.waiting.empty() && std::ranges::all_of(root.members.members, is_in_epoch) &&
         !command.is_dead();
}

// Without `members` it is a refresh.
ceremony::Proposal proposal_for(Command& command, const EpochRecord& base, const Members* members) {
  Entropy& entropy = command.cluster.entropy;
  if (members == nullptr)
    return ceremony::propose_refresh({base}, command.now_s(), entropy).value();
  ceremony::Proposal proposal =
      ceremony::propose_reshare({base}, static_cast<std::uint16_t>(members->threshold),
                                identities_of(command.cluster, *members), command.now_s(), entropy)
          .value();
  ceremony::add_to(proposal);
  return proposal;
}

bool change_epoch(Command& command, RootHistory& history, const Members* members) {
  const EpochRecord base = history.epochs.back();
  const home::QuorumSnapshot snapshot = command.survey();
  const bool is_hasty = command.fate.is_hasty;
  // A hasty leader goes on from a certificate, whoever has not seen it yet.
  const bool resumes = history.unfinished && history.leaders == 1 &&
                       !(is_hasty && history.unfinished->target.epoch == base.members.epoch);
  const ceremony::Proposal proposal =
      resumes ? *history.unfinished : proposal_for(command, base, members);
  if (resumes) {
    command.say("takes up the unfinished " + std::string(name(proposal.kind)));
  } else if (members != nullptr && !is_hasty) {
    (void)command.list_exchange().gather();
    if (!ceremony::try_notes(command, snapshot, base, proposal.target).empty()) {
      command.say("stops: the hand-over would fail");
      return false;
    }
  }
  if (command.is_dead()) return false;
  history.unfinished = proposal;
  const Led outcome =
      lead(command, proposal, resumes ? ceremony::Begin::resume : ceremony::Begin::from_scratch,
           members_without_share(snapshot, base));
  if (outcome != Led::broken_off) history.unfinished.reset();
  // As the command does, it proposes a new ceremony where the old one can't go on.
  if (resumes && outcome == Led::spoiled) return change_epoch(command, history, members);
  if (proposal.kind == ceremony::Kind::refresh) return outcome == Led::finished;
  if (command.fate.is_slow) command.cluster.wait_for_moment();
  const EpochRecord newest = history.epochs.back();
  return carry_hand_over(command, newest) && outcome == Led::finished;
}

bool run_change(Cluster& cluster, Home& home, const std::string& root, const Members* members,
                Fate fate) {
  Command command(cluster, home, std::move(fate),
                  members != nullptr ? "root reshare " + root + members_text(cluster, *members)
                                     : "root refresh " + root);
  RootHistory& history = cluster.roots.at(root);
  if (++history.leaders > 1) cluster.count("ceremonies that compete");
  history.is_settled = false;
  const bool is_done = change_epoch(command, history, members);
  --history.leaders;
  history.is_settled = is_done;
  history.changed_at = cluster.now();
  return is_done;
}

}  // namespace

bool create_root(Cluster& cluster, Home& home, const std::string& root, std::string_view purpose,
                 const std::optional<Members>& members, Fate fate, x509::Issuing issuing) {
  const Members chosen =
      members.value_or(Members{cluster.first_members(), cluster.shape.threshold});
  cluster.observer.leave_unrepaired(root);
  Command command(cluster, home, std::move(fate),
                  "root create " + root + members_text(cluster, chosen));
  ceremony::NewRoot wanted{root, std::string(purpose), static_cast<std::uint16_t>(chosen.threshold),
                           identities_of(cluster, chosen)};
  const std::uint64_t now_s = command.now_s();
  if (purpose == x509::root_purpose) {
    wanted.terms = encode(x509::CaConstraints{
        x509::subject_of({}, root),
        {},
        {now_s - 300, now_s + 3650 * day_s},
        issuing,
        {x509::parse_base("corp.example").value(), x509::parse_base("10.0.0.0/8").value()},
        ""});
  }
  const ceremony::Proposal proposal = ceremony::propose(wanted, now_s, cluster.entropy).value();
  if (lead(command, proposal, ceremony::Begin::from_scratch) != Led::finished) return false;
  cluster.roots.at(root).is_settled = true;
  return true;
}

bool reshare(Cluster& cluster, Home& home, const std::string& root, const Members& members,
             Fate fate) {
  return run_change(cluster, home, root, &members, std::move(fate));
}

bool refresh(Cluster& cluster, Home& home, const std::string& root, Fate fate) {
  return run_change(cluster, home, root, nullptr, std::move(fate));
}

bool hand_over(Cluster& cluster, Home& home, const std::string& root, Fate fate) {
  Command command(cluster, home, std::move(fate), "root handover " + root);
  const EpochRecord newest = cluster.newest(root);
  return carry_hand_over(command, newest);
}

Hosts retire(Cluster& cluster, Home& home, const std::string& root, Fate fate) {
  Command command(cluster, home, std::move(fate), "root retire " + root);
  const Activities::Span span = cluster.world.activities.begin(Activity::retirement);
  (void)command.survey();
  RootHistory& history = cluster.roots.at(root);
  if (!history.retirement) {
    history.retirement = {ceremony::Retirement::What::retire, history.epochs.front().root_id(),
                          command.now_s(), command.now_s() + 1000 * day_s};
  }
  const Person& admin = cluster.setting.administrator();
  const Bytes body = encode(*history.retirement);
  const wire::v1::Ask message = rpc::ceremony_call(
      ceremony::call::Retire{body,
                             {admin.sshsig(ceremony::retire_namespace, body)},
                             admin.sshsig(ceremony::operator_namespace, id(*history.retirement))});
  Hosts takers;
  for (Host host = 0; host < cluster.size(); ++host) {
    const auto answer = command.send(host, message);
    if (answer && answer->has_ceremony()) takers.insert(host);
  }
  return takers;
}

Status trust_lists(NodeHost& node, const std::vector<ssh::PublicKey>& roots) {
  return node.change_store([&](store::Store& store) -> Status {
    QUORATE_TRY(auto stored, revocation::TrustStore::open(store.database(), small_limits));
    QUORATE_TRY(store::Transaction transaction, store.begin());
    for (const ssh::PublicKey& root : roots) QUORATE_CHECK(stored.trust_list_root(root));
    return transaction.commit();
  });
}

std::optional<node::RootLine> line_at(Cluster& cluster, const Home& home, Host host,
                                      const std::string& root) {
  const Cluster::Reply answer = cluster.call(host, home.client, node::Describe{});
  const auto* const description = answer ? std::get_if<node::Description>(&*answer) : nullptr;
  if (description == nullptr) return std::nullopt;
  for (const node::RootLine& line : description->roots) {
    if (ceremony::root_name(line.record) == root) return line;
  }
  return std::nullopt;
}

std::string settle_root(Cluster& cluster, Home& home, const std::string& root) {
  RootHistory& history = cluster.roots.at(root);
  if (history.is_settled && history.epochs.size() == 1) return "";
  Command command(cluster, home, {}, "bring all certificates of " + root);
  Hosts concerned;  // to the members of all epochs so far, oldest first
  for (std::size_t i = 0; i < history.epochs.size(); ++i) {
    concerned.merge(cluster.members_of(history.epochs[i]));
    if (i == 0 && history.epochs.size() > 1) continue;
    for (const Host host : concerned)
      (void)command.activate({cluster.name_of(host), cluster.identity(host)},
                             history.certificates[i]);
  }
  const EpochRecord newest = history.epochs.back();
  history.is_settled = carry_hand_over(command, newest);
  history.changed_at = cluster.now();
  for (const Host host : history.is_settled ? Hosts() : cluster.members_of(newest)) {
    const std::optional<node::RootLine> line = line_at(cluster, home, host, root);
    if (!line || line->record != encode(newest) || !line->lifecycle.handovers.empty())
      return cluster.name_of(host) + " still waits with root " + root;
  }
  return "";
}

}  // namespace quorate::sim
