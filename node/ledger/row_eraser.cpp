#include "node/ledger/row_eraser.h"

#include "node/ledger/rows.h"
#include "node/ledger/veils.h"

namespace quorate::ledger {
namespace {

constexpr int hashes_of_delete = 128;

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
    QUORATE_TRY(const std::size_t rows, store_.verdicts().erase_of_leaf(index));
    erased_.verdicts += rows;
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
  for (const Stretch& stretch : stretches_) QUORATE_CHECK(erase_stretch(stretch));
  return Done{};
}

Status RowEraser::erase_stretch(const Stretch& stretch) {
  QUORATE_TRY(const std::uint64_t texts, store_.texts().erase(stretch.from, stretch.to));
  if (stretch.counted == Counted::yes) erased_.texts += texts;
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
