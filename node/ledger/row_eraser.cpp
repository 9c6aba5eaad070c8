#include "node/ledger/row_eraser.h"

#include <algorithm>

#include "node/ledger/rows.h"
#include "node/ledger/veils.h"
#include "node/store/pages.h"
#include "node/store/read_rows.h"

namespace quorate::ledger {
namespace {

constexpr int hashes_of_delete = 128;

Result<std::vector<std::uint64_t>> leaves_with_answers(store::Database& database,
                                                       std::uint64_t from, std::uint64_t to) {
  QUORATE_TRY(store::Query query,
              database.query("SELECT leaf FROM answer WHERE leaf >= ?1 AND leaf < ?2 UNION"
                             " SELECT leaf FROM verdict WHERE leaf >= ?1 AND leaf < ?2"
                             " ORDER BY leaf"));
  query.bind(1, as_row(from)).bind(2, as_row(to));
  return store::read_rows<std::uint64_t>(query, [](const store::Query& row) {
    return Result<std::uint64_t>(as_number(row.integer(0)));
  });
}

}  // namespace

Status RowEraser::erase_beside(std::uint64_t index, const record::Record& record,
                               bool may_be_veiled) {
  if (may_be_veiled) {
    for (const Hash& veil : veils(record)) QUORATE_CHECK(erase_veiled(veil));
  }
  if (const auto* verdict = std::get_if<record::Verdict>(&record.body)) {
    // It is kept for an approval, which may be younger than the request's other verdicts.
    if (verdict->decision == record::Decision::approve) {
      QUORATE_CHECK(erase_statement(verdict->request_id));
    }
    if (gathers_) {
      verdicts_.push_back(index);
    } else {
      QUORATE_CHECK(erase_answer(index));
    }
  }
  ++erased_.records;
  return Done{};
}

Status RowEraser::erase_statement(const Hash& request_id) {
  if (gathers_) {
    statements_.insert(request_id);
    return Done{};
  }
  QUORATE_TRY(const bool was_there, store_.releases().erase_statement(request_id));
  if (was_there) ++erased_.texts;
  return Done{};
}

Status RowEraser::erase_veiled(const Hash& veil) {
  if (gathers_) {
    veils_.insert(veil);
    return Done{};
  }
  QUORATE_TRY(const bool was_there, store_.texts().erase_veiled(veil));
  if (was_there) ++erased_.texts;
  return Done{};
}

Status RowEraser::erase_texts(std::uint64_t index, Counted counted) {
  if (!gathers_) return erase_stretch({index, index + 1, counted});
  if (stretches_.empty() || stretches_.back().to != index || stretches_.back().counted != counted) {
    stretches_.push_back({index, index, counted});
  }
  ++stretches_.back().to;
  return Done{};
}

Status RowEraser::finish() {
  if (!gathers_) return Done{};
  const std::string list = list_of_parameters(1, hashes_of_delete);
  QUORATE_CHECK(erase_by_hashes("DELETE FROM veiled WHERE veil IN " + list, veils_));
  QUORATE_CHECK(
      erase_by_hashes("DELETE FROM kept_statement WHERE request_id IN " + list, statements_));
  QUORATE_CHECK(erase_gathered_answers());
  for (const Stretch& stretch : stretches_) QUORATE_CHECK(erase_stretch(stretch));
  return Done{};
}

Status RowEraser::erase_stretch(const Stretch& stretch) {
  QUORATE_TRY(const std::uint64_t texts, store_.texts().erase(stretch.from, stretch.to));
  if (stretch.counted == Counted::yes) erased_.texts += texts;
  return Done{};
}

Status RowEraser::erase_answer(std::uint64_t index) {
  QUORATE_TRY(const std::size_t rows, store_.verdicts().erase_of_leaf(index));
  erased_.verdicts += rows;
  return Done{};
}

// Pruning has taken the answers of nearly all old verdicts, so this asks which are left.
Status RowEraser::erase_gathered_answers() {
  for (auto next = verdicts_.begin(); next != verdicts_.end();) {
    const std::uint64_t end = *next + store::Pages::most_rows;
    QUORATE_TRY(const std::vector<std::uint64_t> left,
                leaves_with_answers(store_.database(), *next, end));
    for (; next != verdicts_.end() && *next < end; ++next) {
      if (std::ranges::binary_search(left, *next)) QUORATE_CHECK(erase_answer(*next));
    }
  }
  return Done{};
}

Status RowEraser::erase_by_hashes(const std::string& sql, const std::set<Hash>& hashes) {
  for (auto next = hashes.begin(); next != hashes.end();) {
    QUORATE_TRY(store::Query query, store_.database().query(sql.c_str()));
    // Parameters that are left over repeat the last hash.
    for (int parameter = 1; parameter <= hashes_of_delete; ++parameter) {
      query.bind(parameter, next != hashes.end() ? *next++ : *hashes.rbegin());
    }
    QUORATE_TRY(const std::uint64_t rows, query.run_and_count());
    erased_.texts += rows;
  }
  return Done{};
}

}  // namespace quorate::ledger
