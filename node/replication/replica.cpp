#include "node/replication/replica.h"

#include "node/replication/turns.h"

namespace quorate::replicas {

Stale& Stale::operator|=(const Stale& other) {
  ledger = ledger || other.ledger;
  roots = roots || other.roots;
  trust = trust || other.trust;
  inbox = inbox || other.inbox;
  cards = cards || other.cards;
  return *this;
}

Result<std::unique_ptr<Replica>> Replica::open(store::Database& database, ledger::Ledger& ledger,
                                               Entropy& entropy, Own own) {
  QUORATE_TRY(ProofFile file, ProofFile::open(database.files(), own, ledger.origin(), entropy));
  auto turns = std::make_unique<Turns>(database, ledger, entropy, std::move(own), std::move(file));
  return std::unique_ptr<Replica>(new Replica(std::move(turns)));
}

Replica::Replica(std::unique_ptr<Turns> turns) : turns_(std::move(turns)) {}

Replica::~Replica() = default;

Result<Replica::Turn> Replica::begin(const ledger::Hash& settings, Length length,
                                     std::uint64_t clock_ms) {
  return turns_->begin(settings, length, clock_ms);
}

Status Replica::set_settings(const ledger::Hash& settings) {
  return turns_->set_settings(settings);
}

Status Replica::end() { return turns_->end(); }

std::vector<health::Fault> Replica::faults() const { return turns_->faults(); }

std::vector<health::Replica> Replica::all() const { return turns_->all(); }

}  // namespace quorate::replicas
