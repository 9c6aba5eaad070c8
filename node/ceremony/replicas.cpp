// Where the node has replicas: following the roots that the others change, in the database and in the
// token. A token of several machines may show a new key on one of them before it does on the next.

#include "node/ceremony/ceremonies.h"

namespace quorate::node {

Status Ceremonies::read_again(std::uint64_t now_ms) {
  now_ms_ = now_ms;
  QUORATE_TRY(const std::vector<store::RootRow> rows, store_.roots().all());
  for (const store::RootRow& row : rows) stale_.insert(row.name);
  // A failover may take back a root that was read in a turn that failed.
  for (const auto& [root_name, root] : roots_) stale_.insert(root_name);
  has_changed_ = true;
  is_destroying_due_ = true;
  // The errands of a failed turn were never run, and no step may wait for them.
  arithmetic_.forget_errands();
  return Done{};
}

void Ceremonies::follow_root(const std::string& root, HeldRoot* next) {
  const HeldRoot* const before = held(root);
  const bool had_share = before != nullptr && before->share;
  if (had_share && next != nullptr && next->share && next->share->key() == before->share->key()) {
    // What the token has said of this key holds. All replicas would wait while it is asked again.
    next->state = before->state;
    next->life.refuses_before = before->life.refuses_before;
    next->key_unseen_since_ms = before->key_unseen_since_ms;
    return;
  }
  if (had_share) custody_.forget(before->share->key());
  if (next != nullptr) {
    look_for_share_key(*next);
  } else if (before != nullptr) {
    custody_.drop_nonces(before->record.root_id());
    unverified_.erase(root);
    roots_.erase(root);
    has_changed_ = true;
  }
}

void Ceremonies::note_key_at_replica(HeldRoot& root, bool is_there) {
  std::optional<std::uint64_t>& since_ms = root.key_unseen_since_ms;
  if (is_there) {
    if (!since_ms) return;
    since_ms.reset();
    root.state = HeldRoot::State::active;
    root.life.refuses_before = 0;
    custody_.forget(root.share->key());
    has_changed_ = true;
    return;
  }
  if (root.state != HeldRoot::State::active) return;
  if (!since_ms || now_ms_ < *since_ms) {
    since_ms = now_ms_;
    custody_.note_share_problem(root.share->key(), root.check_share().error());
    has_changed_ = true;
  } else if (now_ms_ - *since_ms >= key_patience_ms) {
    root.state = HeldRoot::State::rolled_back;
    root.life.refuses_before = started_s_;
    alarms_.push_back(root.check_share().error().message);
    has_changed_ = true;
  }
}

void Ceremonies::catch_up_with_token() {
  // A token that fails slowly holds up all replicas meanwhile, and no signature waits for destroying.
  const std::uint64_t every_ms = awaits_key() ? 1000 : 15'000;
  if ((awaits_key() || are_keys_left()) &&
      (now_ms_ < keys_sought_ms_ || now_ms_ - keys_sought_ms_ >= every_ms)) {
    keys_sought_ms_ = now_ms_;
    is_destroying_due_ |= are_keys_left();  // a replica that gets no asks never tidies
    for (const std::string& root : std::set(unverified_)) look_for_share_key(roots_.at(root));
  }
  // The replica that ended an epoch may have died before it destroyed the key.
  if (std::exchange(is_destroying_due_, false)) keys_.destroy_marked(now_ms_ / 1000);
}

}  // namespace quorate::node
