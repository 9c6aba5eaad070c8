#include "node/replication/replica.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "node/replication/locked_transactions.h"

namespace quorate::replication {

Stale& Stale::operator|=(const Stale& other) {
  ledger = ledger || other.ledger;
  roots = roots || other.roots;
  trust = trust || other.trust;
  inbox = inbox || other.inbox;
  cards = cards || other.cards;
  return *this;
}

Result<std::unique_ptr<Replica>> Replica::open(sql::Database& database, ledger::Ledger& ledger,
                                               Entropy& entropy, Own own) {
  QUORATE_TRY(ProofFile file, ProofFile::open(database.files(), own, ledger.origin(), entropy));
  auto transactions = std::make_unique<LockedTransactions>(database, ledger, entropy,
                                                           std::move(own), std::move(file));
  return std::unique_ptr<Replica>(new Replica(std::move(transactions)));
}

Replica::Replica(std::unique_ptr<LockedTransactions> transactions)
    : transactions_(std::move(transactions)) {}

Replica::~Replica() = default;

Result<Replica::LockedTransaction> Replica::begin(const ledger::Hash& settings, Length length,
                                                  std::uint64_t clock_ms) {
  return transactions_->begin(settings, length, clock_ms);
}

Status Replica::set_settings(const ledger::Hash& settings) {
  return transactions_->set_settings(settings);
}

Status Replica::end() { return transactions_->end(); }

std::vector<wire::HealthFault> Replica::faults() const { return transactions_->faults(); }

std::vector<wire::ReplicaHealth> Replica::all() const { return transactions_->all(); }

namespace {

// No replica keeps these in memory beyond what Stale::ledger covers. What matters in them is
// written together with a record or a change, so the proof of that vouches for them. The exception
// is a nonce that a repeated request spends: no proof notices the loss of that commit. The nonce's
// secret was only in one replica's memory and is gone, unless that memory is resumed from a
// snapshot, too.
constexpr std::string_view routine_tables[] = {
    // The ledger and its archive.
    "leaf", "subtree", "checkpoint", "segment",
    // Verdicts, and what an approval keeps.
    "asked", "answer", "verdict", "listed", "pruned", "released", "kept_statement",
    "server_certificate",
    // Texts.
    "text", "shared_text", "found", "text_mark", "veiled",
    // Serials, nonces, rate limits, the horizon, signed changes.
    "live", "serial", "spent_nonce", "spent", "bucket", "fact",
    // The replicas' own.
    "head", "replica", "change"};

constexpr std::pair<std::string_view, Topics> topics_by_table[] = {
    {"root", topic_roots},
    {"root_certificate", topic_roots},
    {"ceremony", topic_roots},
    {"consent", topic_roots},
    {"waiting", topic_roots},
    {"mark", topic_roots},
    {"retirement", topic_roots},
    {"handover", topic_roots},
    {"seen_client", topic_roots},
    {"letter", topic_inbox},
    {"node_card", topic_cards},
    // Read at each use. But a node that lost a row of it could cosign a fork.
    {"cosigned", 0}};

Topics topics_of_table(std::string_view table) {
  if (table.starts_with("holding_")) return topic_trust;
  for (const auto& [name, topics] : topics_by_table) {
    if (name == table) return topics;
  }
  return all_topics;
}

}  // namespace

std::optional<Topics> topics_of(const std::set<std::string>& tables) {
  std::optional<Topics> topics;
  for (const std::string_view table : tables) {
    if (std::ranges::find(routine_tables, table) != std::end(routine_tables)) continue;
    topics = topics.value_or(0) | topics_of_table(table);
  }
  return topics;
}

Stale stale_after(Topics topics) {
  if ((topics & ~(topic_roots | topic_trust | topic_inbox | topic_cards)) != 0) return Stale::all();
  return {.ledger = true,
          .roots = (topics & topic_roots) != 0,
          .trust = (topics & topic_trust) != 0,
          .inbox = (topics & topic_inbox) != 0,
          .cards = (topics & topic_cards) != 0};
}

}  // namespace quorate::replication
