// What is proposed, and what has happened to a node before it is repaired.

#include "sim/scenarios/operators/operators.h"

#include <algorithm>

#include "crypto/base/invariant.h"

namespace quorate::sim {
namespace {

constexpr const char* imported_root = "extra0";  // one that the policy has

bool is_liar(const NodeHost* node) { return node->behaviour() != nullptr; }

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
      std::ranges::none_of(quorum_of(newest(running->root).record.members).members, is_liar))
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

std::optional<ceremony_leader::Plan> Operators::hand_over() {
  const Running running = command({"handed over/" + std::to_string(proposed_.size())});
  if (running->stream.chance(percent(50))) running->change.kind = Kind::reshare;
  running->proposal = propose(*running);
  return running->proposal ? std::optional(signed_plan(*running)) : std::nullopt;
}

Operators::Quorum Operators::quorum_of(const ceremony::Side& side) const {
  Quorum quorum{nodes_, side.threshold};
  std::erase_if(quorum.members, [&](const NodeHost* node) {
    return side.find(node->identity().public_key()) == nullptr;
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
  const auto can_spare = [&](const std::string& root, const ceremony::Side& side) {
    return side.find(node.identity().public_key()) == nullptr ||
           side.epoch < promises_.epoch_at(node, root) || is_sound(quorum_of(side), 1);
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
    const std::size_t place = (first + k) % nodes_.size();
    NodeHost& node = *nodes_[place];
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
          backups_[command.stream.below(std::max<std::size_t>(backups_.size() - 1, 1))][place]);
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
  for (const std::size_t place : change.members) named.members.push_back(nodes_[place]);
  if (!named.members.empty()) return named;
  // The holder's second import must leave nobody out: ceremony_leader::may_import_again().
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
      if (is_liar(node) && (!was_member || change.kind == Kind::eviction)) continue;
      if (command.stream.chance(percent(was_member ? 75 : 60))) after.members.push_back(node);
    }
    if (is_sound(after)) return after;
  }
  return before;
}

std::optional<ceremony::Proposal> Operators::propose(Command& command) {
  ceremony_leader::ProposalBounds beyond;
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
    if (!node->is_honest() && !is_liar(node)) beyond.not_before = now_s();
  }
  const Result<ceremony::Proposal> proposal = [&] {
    if (kind == Kind::import) {
      return propose_import(
          {command.root, "file", quorum.threshold, members, ceremony_leader::operators_life_s},
          imported_key_.public_key(), beyond, now_s(), entropy_);
    }
    const ceremony_leader::Base base{newest(command.root).record, newest(command.root).is_imported,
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

ceremony_leader::Plan Operators::signed_plan(const Command& command) const {
  const ceremony::Proposal& proposal = *command.proposal;
  const Person& person = setting_.administrator();
  ceremony_leader::Plan plan = unsigned_plan(proposal, command.client->roster());
  if (command.change.kind != Kind::timed_refresh) {
    plan.administrators = {person.sshsig(ceremony::proposal_namespace, plan.proposal)};
  }
  if (proposal.needs_operators())
    plan.operator_word = person.sshsig(ceremony::operator_namespace, id(proposal));
  for (const NodeHost* node : nodes_) {
    // In other reshares the leader finds that out.
    if (command.change.kind == Kind::repair && !node->is_honest() && !is_liar(node))
      plan.without_share.insert(node->identity().public_key());
  }
  return plan;
}

}  // namespace quorate::sim
