#include "sim/scenarios/operators/operators.h"

#include <algorithm>

#include "client/ceremony/dealer.h"
#include "crypto/base/invariant.h"

namespace quorate::sim {

using ceremony::Begin;
using ceremony::Retirement;

namespace {

constexpr const char* imported_root = "extra0";  // one that the policy has

bool is_malicious(const NodeHost* node) { return node->behaviour() != nullptr; }

}  // namespace

std::string_view name(Change::Kind kind) {
  switch (kind) {
    case Change::Kind::refresh: return "refresh";
    case Change::Kind::timed_refresh: return "timed refresh";
    case Change::Kind::reshare: return "reshare";
    case Change::Kind::eviction: return "eviction";
    case Change::Kind::repair: return "repair of a share";
    case Change::Kind::restore: return "repair of a backup";
    case Change::Kind::import: return "import";
    case Change::Kind::drill: return "drill";
    case Change::Kind::take_back: return "take back";
    case Change::Kind::retire: return "retire";
  }
  QUORATE_INVARIANT(false);
}

Operators::Operators(World& world, Setting& setting, EpochPromises& promises,
                     std::vector<NodeHost*> nodes, std::vector<ClientHost*> clients)
    : world_(world),
      setting_(setting),
      promises_(promises),
      nodes_(std::move(nodes)),
      clients_(std::move(clients)),
      entropy_(world.seed, "operators"),
      imported_key_(key_of(world.seed, "imported key")) {
  for (const auto& [root, epochs] : promises.epochs()) {
    if (first_root_.empty() && promises.is_repaired(root)) first_root_ = root;
  }
  promises_.expect_key(imported_root, imported_key_.public_key());
}

Operators::Running Operators::command(const Change& change) {
  Stream stream(world_.seed, "operators/" + change.id);
  ClientHost* client = clients_[stream.below(clients_.size())];
  const bool is_of_imported =
      stream.chance(percent(50)) && promises_.epochs().contains(imported_root);
  return std::make_shared<Command>(
      Command{change, is_of_imported ? imported_root : first_root_, stream, client});
}

void Operators::make(const Change& change) {
  const Running running = command(change);
  backups_.emplace_back();
  for (const NodeHost* node : nodes_) backups_.back().push_back(node->disk.snapshot());

  // What can't be done as things are becomes the nearest thing that can.
  Kind& kind = running->change.kind;
  if (kind == Kind::import && std::exchange(has_imported_, true)) kind = Kind::refresh;
  if (kind == Kind::eviction &&
      std::ranges::none_of(quorum_of(newest(running->root).record.members).members, is_malicious))
    kind = Kind::reshare;
  if ((kind == Kind::repair || kind == Kind::restore) && !damage(*running)) kind = Kind::reshare;
  if (kind == Kind::import) running->root = imported_root;

  world_.trace.say(world_.queue.now(), running->client->name(), [&] {
    return "!! " + change.id + ", root " + running->root + ": " + std::string(name(kind));
  });
  if (kind == Kind::drill || kind == Kind::take_back || kind == Kind::retire)
    return turn_off(running);
  // Mostly they wait until the node is back, as `quorate root repair` does.
  const bool waits = kind == Kind::restore && running->stream.chance(percent(70));
  world_.queue.in(waits ? 2 * second : 0, [this, running] { attempt(running); });
}

std::optional<ceremony::Plan> Operators::hand_over() {
  const Running running = command({"handed over/" + std::to_string(proposed_.size())});
  if (running->stream.chance(percent(50))) running->change.kind = Kind::reshare;
  running->proposal = propose(*running);
  return running->proposal ? std::optional(signed_plan(*running)) : std::nullopt;
}

Operators::Quorum Operators::quorum_of(const ceremony::MemberSet& member_set) const {
  Quorum quorum{nodes_, member_set.threshold};
  std::erase_if(quorum.members, [&](const NodeHost* node) {
    return member_set.find(node->identity().public_key()) == nullptr;
  });
  return quorum;
}

bool Operators::is_sound(const Quorum& quorum, std::size_t more_weak) {
  std::size_t weak = more_weak;
  for (const NodeHost* node : quorum.members) weak += node->is_honest() ? 0U : 1U;
  return quorum.threshold >= 2 && weak < quorum.threshold &&
         weak + quorum.threshold <= quorum.members.size();
}

// A node counts for every quorum that it has not left behind, proposed ones too.
bool Operators::may_weaken(const NodeHost& node) const {
  const auto can_spare = [&](const std::string& root, const ceremony::MemberSet& member_set) {
    return member_set.find(node.identity().public_key()) == nullptr ||
           member_set.epoch < promises_.epoch_at(node, root) || is_sound(quorum_of(member_set), 1);
  };
  for (const auto& [root, epochs] : promises_.epochs()) {
    // An epoch whose only certificate is lost never was, and the observer can't unlearn it.
    const auto keeps_it = [&, &record = epochs.back().record](const NodeHost* other) {
      return other != &node && other->is_honest() &&
             promises_.epoch_at(*other, record.root) == record.members.epoch;
    };
    if (std::ranges::none_of(nodes_, keeps_it)) return false;
    for (const CertifiedEpoch& epoch : epochs) {
      // A token that was away has destroyed nothing yet.
      const bool is_kept = node.token.card().keys.contains(epoch.share_key());
      if (!can_spare(root, epoch.record.members) ||
          (is_kept && !is_sound(quorum_of(epoch.record.members), 1)))
        return false;
    }
  }
  return node.is_honest() && std::ranges::all_of(proposed_, [&](const auto& one) {
           return can_spare(one.root, one.target);
         });
}

bool Operators::damage(Command& command) {
  const CertifiedEpoch epoch = newest(command.root);
  const std::size_t first = command.stream.below(nodes_.size());
  for (std::size_t k = 0; k < nodes_.size(); ++k) {
    const std::size_t index = (first + k) % nodes_.size();
    NodeHost& node = *nodes_[index];
    if (!promises_.has_share(node, epoch) || !may_weaken(node)) continue;
    if (may_damage && !may_damage(node)) continue;
    const bool is_restored = command.change.kind == Kind::restore;
    world_.trace.say(world_.queue.now(), node.name(), [&] {
      return is_restored ? "** restored from a backup **" : "** its token loses a share key **";
    });
    node.mark_lied_to();
    node.crash(Cut::keep, true);
    if (is_restored) {
      node.disk.restore(
          backups_[command.stream.below(std::max<std::size_t>(backups_.size() - 1, 1))][index]);
    } else {
      node.token.lose_key(epoch.share_key());
    }
    world_.queue.in(0, [&node] { node.start(); });
    return true;
  }
  return false;
}

void Operators::expose_others(Command& command) {
  Nodes members = quorum_of(newest(command.root).record.members).members;
  command.stream.shuffle(members);
  for (NodeHost* node : members) {
    if (on_exposed && may_weaken(*node)) on_exposed(*node);
  }
}

Operators::Quorum Operators::choose_quorum(Command& command) const {
  const Change& change = command.change;
  Quorum named{{}, change.threshold};
  for (const std::size_t index : change.members) named.members.push_back(nodes_[index]);
  if (!named.members.empty()) return named;
  // The holder's second import must leave nobody out: ceremony::may_import_again().
  const auto import =
      std::ranges::find(proposed_, ceremony::Kind::import, &ceremony::Proposal::kind);
  if (change.kind == Kind::import) {
    return quorum_of(import != proposed_.end() ? import->target
                                               : newest(first_root_).record.members);
  }
  Quorum before = quorum_of(newest(command.root).record.members);
  if (change.kind != Kind::reshare && change.kind != Kind::eviction) return before;
  for (int tries = 0; tries < 16; ++tries) {
    Quorum after{{}, static_cast<std::uint16_t>(before.threshold - 1U + command.stream.below(3))};
    for (NodeHost* node : nodes_) {
      const bool was_member = std::ranges::count(before.members, node) > 0;
      if (is_malicious(node) && (!was_member || change.kind == Kind::eviction)) continue;
      if (command.stream.chance(percent(was_member ? 75 : 60))) after.members.push_back(node);
    }
    if (is_sound(after)) return after;
  }
  return before;
}

std::optional<ceremony::Proposal> Operators::propose(Command& command) {
  ceremony::ProposalBounds beyond;
  for (const ceremony::Proposal& earlier : proposed_) {
    // Rivals know nothing of each other, and may come to one number.
    if (earlier.root != command.root || command.change.rival == Change::Rival::own_proposal)
      continue;
    beyond.epoch = std::max(beyond.epoch, earlier.target.epoch);
  }
  const Kind kind = command.change.kind;
  const Quorum quorum = choose_quorum(command);
  std::vector<ed25519::Point> members;
  for (const NodeHost* node : quorum.members) {
    members.push_back(node->identity().public_key());
    if (!node->is_honest() && !is_malicious(node)) beyond.not_before = now_s();
  }
  const Result<ceremony::Proposal> proposal = [&] {
    if (kind == Kind::import) {
      return propose_import(
          {command.root, "file", quorum.threshold, members, ceremony::operator_proposal_lifetime_s},
          imported_key_.public_key(), beyond, now_s(), entropy_);
    }
    const ceremony::Base base{newest(command.root).record, newest(command.root).is_imported,
                              beyond};
    if (kind == Kind::refresh) return propose_refresh(base, now_s(), entropy_);
    if (kind == Kind::timed_refresh) return propose_timed_refresh(base, now_s(), entropy_);
    return propose_reshare(base, quorum.threshold, members, now_s(), entropy_);
  }();
  if (!proposal || !ceremony::check(*proposal)) {
    promises_.violate(
        "P5", world_.queue.now(),
        "no " + std::string(name(kind)) + " of root " + command.root + " can be proposed");
    return std::nullopt;
  }
  return proposed_.emplace_back(*proposal);
}

ceremony::Plan Operators::signed_plan(const Command& command) const {
  const ceremony::Proposal& proposal = *command.proposal;
  const Person& person = setting_.administrator();
  ceremony::Plan plan = unsigned_plan(proposal, command.client->roster());
  if (command.change.kind != Kind::timed_refresh) {
    plan.administrators = {person.sshsig(ceremony::proposal_namespace, plan.proposal)};
  }
  if (proposal.needs_operators())
    plan.operator_confirmation = person.sshsig(ceremony::operator_namespace, id(proposal));
  for (const NodeHost* node : nodes_) {
    // In other reshares the leader finds that out.
    if (command.change.kind == Kind::repair && !node->is_honest() && !is_malicious(node))
      plan.without_share.insert(node->identity().public_key());
  }
  return plan;
}

// A command from its first attempt to its last: resumed where it broke off, proposed anew where it
// is spoiled.

void Operators::attempt(const Running& running) {
  if (is_stopped_) return;
  ++running->attempts;
  if (running->proposal || running->change.kind == Kind::import) return lead(running);
  running->client->catch_up(newest(running->root).record, command_timeout,
                            [this, running] { lead(running); });
}

bool Operators::dies(Command& command) const {
  if (on_step) on_step();
  return ++command.steps == command.change.dies_at;
}

void Operators::lead(const Running& running) {
  const Begin begin = running->proposal ? Begin::resume : Begin::from_scratch;
  if (begin == Begin::from_scratch) running->proposal = propose(*running);
  if (!running->proposal) return;
  ceremony::Plan plan = signed_plan(*running);
  if (running->attempts == 1) add_rival(running, plan);
  if (running->attempts == 1 && running->change.confirmations_after > 0 &&
      !plan.operator_confirmation.empty()) {
    const ceremony::call::Open accept{plan.proposal, plan.administrators,
                                      std::exchange(plan.operator_confirmation, {})};
    world_.queue.in(running->change.confirmations_after,
                    [this, accept] { clients_.back()->call_all(accept, command_timeout); });
  }
  LeaderHooks hooks;
  hooks.dies = [this, running] { return dies(*running); };
  hooks.ended = [this, running](const std::optional<CeremonyEnd>& end) { ended(running, end); };
  hooks.holder =
      [this,
       running](const std::vector<encoding::Signed>& hellos) -> std::optional<encoding::Signed> {
    if (!running->holders_deal) {
      const auto drawn = ceremony::deal_key(*running->proposal, hellos, imported_key_, entropy_);
      if (dies(*running)) return std::nullopt;
      running->holders_deal = drawn.value();  // the leader has checked the hellos
    }
    return dies(*running) ? std::nullopt : running->holders_deal;
  };
  running->client->lead(std::move(plan), begin, command_timeout, std::move(hooks));
}

void Operators::add_rival(const Running& running, const ceremony::Plan& plan) {
  const Change& change = running->change;
  if (change.rival == Change::Rival::none) return;
  const Time delay = running->stream.below(80 * millisecond);
  ClientHost* other = running->client == clients_.front() ? clients_.back() : clients_.front();
  if (change.rival == Change::Rival::same_proposal || change.kind == Kind::import) {
    const Begin begin = running->stream.chance(percent(50)) ? Begin::resume : Begin::from_scratch;
    world_.queue.in(delay, [other, plan, begin] { other->lead(plan, begin, command_timeout); });
    return;
  }
  const Running rival = command({change.id + "/rival"});
  rival->root = running->root;
  rival->client = other;
  rival->attempts = max_attempts;
  if (rival->stream.chance(percent(70))) rival->change.kind = Kind::reshare;
  if (rival->stream.chance(percent(30))) rival->change.rival = change.rival;
  world_.queue.in(delay / 2, [this, rival] { lead(rival); });
}

void Operators::ended(const Running& running, const std::optional<CeremonyEnd>& end) {
  const Kind kind = running->change.kind;
  if (kind == Kind::import && end && ceremony::may_destroy_key(*end)) {
    promises_.key_destroyed(*running->proposal, world_.queue.now());
  }
  if (end && std::holds_alternative<ceremony::Finished>(*end)) {
    running->is_finished = true;
    if (is_stopped_) return;
    ++finished_[std::string(name(kind))];
    if (kind == Kind::eviction) expose_others(*running);
    if (kind != Kind::import) return;
    // The same command goes on, and may still be killed.
    running->change.kind = Kind::timed_refresh;
    running->proposal.reset();
    running->attempts = 0;
    return attempt(running);
  }
  if (end) {
    const ceremony::Report& report = std::get<ceremony::Failed>(*end).report;
    running->problem = report.error.message;
    if (report.is_spoiled || now_s() >= running->proposal->not_after) {
      running->proposal.reset();
      running->holders_deal.reset();
    }
  }
  if (running->attempts < max_attempts)
    world_.queue.in(running->change.pause, [this, running] { attempt(running); });
}

void Operators::send(ClientHost& client, const Retirement& retirement, std::function<void()> then) {
  const Person& person = setting_.administrator();
  ceremony::call::Retire call{
      encode(retirement), {}, person.sshsig(ceremony::operator_namespace, id(retirement))};
  if (retirement.what != Retirement::What::take_back)
    call.administrators = {person.sshsig(ceremony::retire_namespace, call.retirement)};
  // Twice: the connection to a node that lost its power is silent at first.
  const Activities::Span span = world_.activities.begin(Activity::retirement);
  client.call_all(call, command_timeout, [&client, call, span, then = std::move(then)] {
    client.call_all(call, command_timeout, [span, then] {
      if (then) then();
    });
  });
}

void Operators::take_back(ClientHost& client, Retirement retirement) {
  retirement.what = Retirement::What::take_back;
  promises_.taken_back(retirement);
  send(client, retirement);
}

void Operators::turn_off(const Running& running) {
  const Kind kind = running->change.kind;
  Retirement retirement{Retirement::What::drill, newest(running->root).record.root_id(), now_s(),
                        now_s() + running->stream.log_uniform(30, 3600)};
  if (kind == Kind::retire) {
    retirement.what = Retirement::What::retire;
    promises_.retiring(running->root);
    return send(*running->client, retirement);
  }
  if (kind == Kind::take_back && running->stream.chance(percent(50))) {
    retirement.what = Retirement::What::retire;
    retirement.until = now_s() + 1000 * day / second;  // after every run
  }
  to_take_back_.push_back(retirement);
  send(*running->client, retirement, [this, running, kind, retirement] {
    ++finished_[std::string(name(kind))];
    if (kind != Kind::take_back) return;
    world_.queue.in(running->change.pause,
                    [this, running, retirement] { take_back(*running->client, retirement); });
  });
}

// What operators do when all faults have ended.

void Operators::run_for(Time time) {
  const Time until = world_.queue.now() + time;
  while (promises_.violations().empty() && world_.queue.run_next(until)) {
  }
}

void Operators::turn_roots_on() {
  for (const ceremony::Retirement& retirement : to_take_back_) {
    if (now_s() < retirement.until) take_back(*clients_.front(), retirement);
  }
  run_for(2 * command_timeout);
}

void Operators::catch_up() {
  for (const auto& [root, epochs] : promises_.epochs())
    clients_.front()->catch_up(epochs.back().record, command_timeout, [] {});
  run_for(command_timeout);
}

void Operators::repair(const std::string& root) {
  Change change{"repair of " + root};
  change.kind = Kind::reshare;
  const CertifiedEpoch& epoch = newest(root);
  change.threshold = epoch.record.members.threshold;
  bool is_needed = false;
  for (std::size_t index = 0; index < nodes_.size(); ++index) {
    const NodeHost& node = *nodes_[index];
    // An old database may know too few of the dealers to believe that it was left out. Its token
    // gives the keys up only when it is a member again.
    const bool is_stranded =
        !node.is_honest() && node.behaviour() == nullptr &&
        std::ranges::any_of(promises_.epochs().at(root), [&](const CertifiedEpoch& old) {
          return promises_.epoch_at(node, root) < old.record.members.epoch &&
                 node.token.card().keys.contains(old.share_key());
        });
    if (epoch.record.members.find(node.identity().public_key()) == nullptr) {
      if (!is_stranded) continue;
      ++change.threshold;  // fewer than that stay weak
    }
    if (node.behaviour() == nullptr) change.members.push_back(index);
    is_needed = is_needed || node.behaviour() != nullptr || !promises_.has_share(node, epoch);
  }
  if (!is_needed) return;
  run_for(ceremony::operator_proposal_lifetime_s * second);  // what was left open makes room
  const Running running = command(change);
  running->root = root;
  lead(running);
  run_for(command_timeout + second);
  if (!running->is_finished && promises_.violations().empty()) {
    promises_.violate("P5", world_.queue.now(),
                      "all is well again, and root " + root +
                          " can't be reshared to its honest members: " + running->problem);
  }
  catch_up();
}

// Only its certificate tells a restored node of a share key that its database does not name.
// Clients bring none that is older than the node's epoch, so one that was missed before the repair
// takes a person.
void Operators::bring_missed_certificates() {
  for (NodeHost* node : nodes_) {
    if (node->is_honest() || node->behaviour() != nullptr) continue;
    for (const auto& [root, epochs] : promises_.epochs()) {
      if (!promises_.is_repaired(root)) continue;
      bool has_missed = false;
      for (const CertifiedEpoch& epoch : std::vector(epochs)) {
        const bool is_over = epoch.record != epochs.back().record || promises_.is_retiring(root);
        has_missed =
            has_missed || (is_over && node->token.card().keys.contains(epoch.share_key()) &&
                           !promises_.has_forgotten(*node, epoch));
        if (!has_missed) continue;
        clients_.front()->call_all(ceremony::call::Activate{epoch.certificate}, command_timeout);
        run_for(command_timeout);
      }
    }
  }
}

void Operators::settle() {
  catch_up();  // finds out which connections a power cut has left dead
  catch_up();
  if (promises_.violations().empty()) promises_.check_undamaged(world_.queue.now());
  bring_missed_certificates();
  for (const auto& [root, epochs] : promises_.epochs()) {
    if (!promises_.violations().empty()) return;
    if (!promises_.is_repaired(root)) continue;
    if (!promises_.is_retiring(root)) {
      repair(root);
      continue;
    }
    // For those who missed the word, or have become members since.
    send(*clients_.front(), {ceremony::Retirement::What::retire, epochs.back().record.root_id(),
                             now_s(), now_s() + 60});
    run_for(3 * minute);
    catch_up();  // a node looks at the time when it is asked
    ++finished_[std::string(name(Kind::retire))];
  }
}

}  // namespace quorate::sim
