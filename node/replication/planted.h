// The bodies of this module's planted bugs (crypto/base/plant.h).

#pragma once

#include "crypto/base/plant.h"
#include "node/replication/locked_transactions.h"

#if QUORATE_PLANT
namespace quorate::replication {

// hello_outside_turn: the others shall not wait for the token, so a step of a ceremony has the lock
// only while it writes.
struct Replica::LockedTransactions::Planted {
  static void give_lock_back(LockedTransactions& transactions, Length length) {
    if (length != Length::ceremony || transactions.phase_ != Phase::serving) return;
    transactions.server_.unlock();
    transactions.has_lock_ = false;
  }

  // The caller does not hear what has become stale, and writes what it decided without the lock.
  static void take_lock_again(LockedTransactions& transactions) {
    if (transactions.phase_ != Phase::serving || transactions.has_lock_ || transactions.has_failed_)
      return;
    const Result<LockedTransaction> transaction = transactions.enter(Length::ceremony);
    transactions.stale_ = Stale::all();
    transactions.phase_ = Phase::serving;
    transactions.has_failed_ = !transaction;
  }
};

}  // namespace quorate::replication
#endif
