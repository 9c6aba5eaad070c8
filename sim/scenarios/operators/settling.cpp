// What operators do when all faults have ended.

#include <algorithm>

#include "sim/scenarios/operators/operators.h"

namespace quorate::sim {

void Operators::run_for(Time time) {
  const Time until = world_.queue.now() + time;
  while (promises_.violations().empty() && world_.queue.run_next(until)) {
  }
}

void Operators::turn_roots_on() {
  for (const ceremony::Retirement& word : to_take_back_) {
    if (now_s() < word.until) take_back(*clients_.front(), word);
  }
  run_for(2 * patience);
}

void Operators::catch_up() {
  for (const auto& [root, epochs] : promises_.epochs())
    clients_.front()->catch_up(epochs.back().record, patience, [] {});
  run_for(patience);
}

void Operators::repair(const std::string& root) {
  Change change{"repair of " + root};
  change.kind = Kind::reshare;
  const CertifiedEpoch& epoch = newest(root);
  change.threshold = epoch.record.members.threshold;
  bool is_needed = false;
  for (std::size_t place = 0; place < nodes_.size(); ++place) {
    const NodeHost& node = *nodes_[place];
    // An old database may know too few of the dealers to believe that it was left out. Its token gives
    // the keys up only when it is a member again.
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
    if (node.behaviour() == nullptr) change.members.push_back(place);
    is_needed = is_needed || node.behaviour() != nullptr || !promises_.has_share(node, epoch);
  }
  if (!is_needed) return;
  run_for(ceremony_leader::operators_life_s * second);  // what was left open makes room
  const Running running = command(change);
  running->root = root;
  lead(running);
  run_for(patience + second);
  if (!running->is_finished && promises_.violations().empty()) {
    promises_.violate("P5", world_.queue.now(),
                      "all is well again, and root " + root +
                          " can't be reshared to its honest members: " + running->problem);
  }
  catch_up();
}

// Only its certificate tells a restored node of a share key that its database does not name. Clients
// bring none that is older than the node's epoch, so one that was missed before the repair takes a person.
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
        clients_.front()->ask_all(ceremony::ask::Activate{epoch.certificate}, patience);
        run_for(patience);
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
