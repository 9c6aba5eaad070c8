// A ledger that has grown old, and all that it can be asked.

#pragma once

#include "node/ledger/aging.h"
#include "tests/node/ledger/node_of_one.h"

namespace quorate::testing {

inline constexpr std::uint64_t a_day_ms = 86'400'000;
inline constexpr ledger::SegmentShape segments_of_16{4, 4};

inline std::string certificate_of_day(std::uint64_t day) {
  return "certificate of day " + std::to_string(day) + ".";
}

// A certificate at the beginning of each day, which has the day's number as its leaf.
inline void live_days(NodeOfOne& node, std::uint64_t until) {
  for (std::uint64_t day = node.ledger().tree().value().size; day < until; ++day) {
    const std::string number = std::to_string(day) + ".";
    node.decide(day * a_day_ms, day * 86'400 + 60, {"token " + number, "person " + number},
                certificate_of_day(day));
  }
}

template <typename Slice>
Status until_done(Slice slice) {
  for (int round = 0; round < 10'000; ++round) {
    QUORATE_TRY(const bool is_more, slice());
    if (!is_more) return Done{};
  }
  return fail(Code::usage, "the work never ends");
}

// As the core looks for it.
inline Result<std::string> statement_of_day(NodeOfOne& node, std::uint64_t day) {
  const ledger::Hash id = statement::request_id(bytes_of(certificate_of_day(day)));
  QUORATE_TRY(const auto kept, node.store().releases().find_statement(id));
  if (kept) return std::string(text_of(kept->statement));
  QUORATE_TRY(const auto archived, node.ledger().archived_statement(id));
  return archived ? std::string(text_of(*archived)) : std::string();
}

struct AllAnswers {
  std::vector<Bytes> leaves;
  std::vector<store::Text> texts;
  std::vector<std::string> statements;
  std::vector<Bytes> receipts;
  std::vector<std::vector<ledger::Hash>> proofs;

  friend bool operator==(const AllAnswers&, const AllAnswers&) = default;
};

// Statements, receipts and proofs for each `step`th leaf.
inline Result<AllAnswers> all_answers(NodeOfOne& node, std::uint64_t step = 1) {
  QUORATE_TRY(const ledger::History history, node.ledger().history(0, 1000, 0));
  AllAnswers all{ledger::unpacked(history.leaves), ledger::unpacked(history.texts), {}, {}, {}};
  for (std::uint64_t index = 0; index < all.leaves.size(); index += step) {
    QUORATE_TRY(std::string statement, statement_of_day(node, index));
    all.statements.push_back(std::move(statement));
    QUORATE_TRY(const ledger::Receipt receipt, node.ledger().receipt(index));
    all.receipts.push_back(ledger::encode(receipt));
    QUORATE_TRY(auto proof, node.ledger().consistency_path(index + 1, all.leaves.size()));
    all.proofs.push_back(std::move(proof));
  }
  return all;
}

}  // namespace quorate::testing
