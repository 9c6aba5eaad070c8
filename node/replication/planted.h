// The bodies of this module's planted bugs (crypto/base/plant.h).

#pragma once

#include "crypto/base/plant.h"
#include "node/replication/turns.h"

#if QUORATE_PLANT
namespace quorate::replication {

// hello_outside_turn: the others shall not wait for the token, so a step of a ceremony has the lock
// only while it writes.
struct Replica::LockedTransactions::Planted {
  static void give_lock_back(LockedTransactions& turns, Length length) {
    if (length != Length::ceremony || turns.phase_ != Phase::serving) return;
    turns.server_.unlock();
    turns.has_lock_ = false;
  }

  // The caller does not hear what has become stale, and writes what it decided without the lock.
  static void take_lock_again(LockedTransactions& turns) {
    if (turns.phase_ != Phase::serving || turns.has_lock_ || turns.has_failed_) return;
    const Result<LockedTransaction> transaction = turns.enter(Length::ceremony);
    turns.stale_ = Stale::all();
    turns.phase_ = Phase::serving;
    turns.has_failed_ = !transaction;
  }
};

}  // namespace quorate::replication
#endif
