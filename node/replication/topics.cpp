#include "node/replication/topics.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace quorate::replicas {
namespace {

// No replica keeps these in memory beyond what Stale::ledger covers. What matters in them is written
// together with a record or a change, so the proof of that vouches for them. The exception is a nonce
// that a repeated request spends: no proof notices the loss of that commit. The nonce's secret was only
// in one replica's memory and is gone, unless that memory is resumed from a snapshot, too.
constexpr std::string_view routine_tables[] = {
    // The ledger and its archive.
    "leaf", "subtree", "checkpoint", "segment",
    // Verdicts, and what an approval keeps.
    "asked", "answer", "verdict", "listed", "pruned", "released", "kept_statement",
    "server_certificate",
    // Texts.
    "text", "shared_text", "found", "text_mark", "veiled",
    // Serials, nonces, rate limits, the horizon.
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

}  // namespace quorate::replicas
