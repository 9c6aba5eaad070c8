#include "node/ledger/erasure.h"

#include <algorithm>

#include "node/ledger/merkle_proofs.h"
#include "node/ledger/segment_file.h"
#include "node/store/pending_requests.h"
#include "proto/statement/statement.h"

namespace quorate::ledger {
namespace {

constexpr std::uint64_t leaves_of_transaction = 65'536;

// Stored answers, and tokens that stood for them, are needed while the statement can come again.
bool is_over(const ledger::Record& record, std::uint64_t now_ms) {
  const auto* verdict = std::get_if<ledger::Verdict>(&record.body);
  return verdict == nullptr || verdict->not_after <= now_ms / 1000;
}

// One run of erase().
class Eraser {
 public:
  Eraser(store::Store& store, Ledger& ledger, std::uint64_t before_ms, std::uint64_t now_ms)
      : store_(store),
        ledger_(ledger),
        archive_(ledger.archive()),
        texts_(store.database()),
        before_ms_(before_ms),
        now_ms_(now_ms) {}

  Result<Erased> run(const Progress& progress) {
    QUORATE_TRY(const Tree tree, ledger_.tree());
    QUORATE_TRY(archived_, archive_.extent());
    QUORATE_TRY(old_texts_, texts_.mark(store::Texts::Mark::old_texts));
    QUORATE_TRY(erased_before_, texts_.mark(store::Texts::Mark::erased));
    archive_.forget_read();
    for (std::uint64_t number = 0; number < archived_.segments; ++number) {
      QUORATE_CHECK(archive_.check_presence(number));
    }
    QUORATE_CHECK(archive_.claim());
    for (std::uint64_t number = 0; number < archived_.segments; ++number) {
      QUORATE_TRY(const Segment segment, archive_.segment(archived_.level, number));
      QUORATE_TRY(const std::vector<bool> goes, erase_rows(segment.first(), segment.end()));
      QUORATE_CHECK(erase_in_file(segment, goes));
      progress(segment.end(), tree.size);
    }
    for (std::uint64_t from = archived_.leaves(); from < tree.size;) {
      const std::uint64_t to = std::min(from + leaves_of_transaction, tree.size);
      QUORATE_CHECK(erase_rows(from, to));
      from = to;
      if (to < tree.size) progress(to, tree.size);
    }
    QUORATE_CHECK(erase_shared(tree.size));
    QUORATE_CHECK(erase_copies());
    QUORATE_CHECK(archive_.sweep());
    // An earlier run may have failed just before this.
    if (archived_.segments > 0) {
      QUORATE_CHECK(archive_.folder().files->settle_folder(archive_.folder().path));
    }
    progress(tree.size, tree.size);
    return erased_;
  }

 private:
  struct LeafRange {
    std::uint64_t from;
    std::uint64_t to;
  };

  // Says for each leaf whether its texts go.
  Result<std::vector<bool>> erase_rows(std::uint64_t from, std::uint64_t to) {
    std::vector<bool> goes;
    RowEraser rows(store_, erased_);
    const auto visit = [&](std::uint64_t index, ByteView /*leaf*/,
                           const ledger::Record& record) -> Result<bool> {
      const bool is_old = record.time_ms < before_ms_ && is_over(record, now_ms_);
      if (is_old) QUORATE_CHECK(erase_one(rows, index, record));
      if (!is_old && record.time_ms < before_ms_) ++erased_.still_valid;
      goes.push_back(is_old || index < erased_before_);
      if (goes.back()) return true;
      if (retained_.empty() || retained_.back().to != index) retained_.push_back({index, index});
      ++retained_.back().to;
      return true;
    };
    QUORATE_TRY(store::Transaction transaction, store_.begin());
    QUORATE_CHECK(ledger_.read(from, to, visit));
    QUORATE_CHECK(rows.finish());
    QUORATE_CHECK(transaction.commit());
    return goes;
  }

  Status erase_one(RowEraser& rows, std::uint64_t index, const ledger::Record& record) const {
    QUORATE_CHECK(rows.erase_beside(index, record, index < old_texts_));
    const auto* verdict = std::get_if<ledger::Verdict>(&record.body);
    if (verdict == nullptr) return Done{};
    // Rows that were copied to the archive are counted there.
    using Counted = RowEraser::Counted;
    QUORATE_CHECK(rows.erase_texts(index, index < archived_.leaves() ? Counted::no : Counted::yes));
    if (index >= old_texts_) return Done{};
    // Profiles name people, too, and `veiled` does not know how long one was in force.
    return rows.erase_old_text(verdict->profile);
  }

  Status erase_in_file(const Segment& segment, const std::vector<bool>& goes) {
    bool has_some = false;
    for (std::uint64_t index = segment.first(); index < segment.end(); ++index) {
      if (!goes[index - segment.first()]) continue;
      QUORATE_TRY(const std::vector<store::Text> texts, archive_.texts(index));
      has_some = has_some || !texts.empty();
      if (index >= erased_before_) erased_.texts += texts.size();
    }
    if (!has_some) return Done{};
    QUORATE_TRY(auto writer, ledger::TextsWriter::create(archive_.folder(), segment));
    const Status written = write_without(segment, goes, writer);
    archive_.forget_read();
    if (!written) writer.abandon();
    if (!written || writer.has_texts()) return written;
    QUORATE_TRY(store::Transaction transaction, store_.begin());
    QUORATE_CHECK(archive_.set_erased(segment.number, segment.size()));
    QUORATE_CHECK(transaction.commit());
    return archive_.remove_texts(segment.number);
  }

  Status write_without(const Segment& segment, const std::vector<bool>& goes,
                       ledger::TextsWriter& writer) {
    QUORATE_CHECK(archive_.check_claim());
    for (std::uint64_t index = segment.first(); index < segment.end(); ++index) {
      std::vector<store::Text> texts;
      if (!goes[index - segment.first()]) {
        QUORATE_TRY(texts, archive_.texts(index));
      }
      QUORATE_CHECK(writer.add(texts));
    }
    return writer.finish();
  }

  // The inbox has whole requests, and a rate limit is named after its requester.
  Status erase_copies() {
    QUORATE_TRY(store::Transaction transaction, store_.begin());
    QUORATE_CHECK(store::remove_expired_pending(store_.database(), now_ms_ / 1000));
    QUORATE_CHECK(store_.buckets().forget_used(0, before_ms_));
    return transaction.commit();
  }

  // Those of today stand there again once the node starts. Replicas go on without a start.
  Status erase_shared(std::uint64_t size) {
    QUORATE_TRY(store::Transaction transaction, store_.begin());
    QUORATE_TRY(const std::vector<store::Texts::InForce> shared, texts_.shared());
    for (const store::Texts::InForce& text : shared) {
      if (!text.until && store_.database().server() != nullptr) continue;
      const auto retained = std::ranges::upper_bound(retained_, text.since, {}, &LeafRange::to);
      if (retained != retained_.end() && retained->from < text.until.value_or(size)) continue;
      QUORATE_CHECK(texts_.erase_shared(text.hash));
      ++erased_.texts;
    }
    return transaction.commit();
  }

  store::Store& store_;
  Ledger& ledger_;
  ledger::Archive& archive_;
  store::Texts texts_;
  std::uint64_t before_ms_;
  std::uint64_t now_ms_;
  ledger::Extent archived_;
  std::uint64_t old_texts_ = 0;
  std::uint64_t erased_before_ = 0;
  std::vector<LeafRange> retained_;  // of leaves that keep their texts, ascending
  Erased erased_;
};

constexpr int hashes_of_delete = 128;

}  // namespace

Result<Erased> erase(store::Store& store, Ledger& ledger, std::uint64_t before_ms,
                     std::uint64_t now_ms, const Progress& progress) {
  return Eraser(store, ledger, before_ms, now_ms).run(progress);
}

Status rewrite_file(sql::Database& database) {
  if (database.server() != nullptr) return Done{};
  // The copy goes beside the file: it has the sealed shares, and may not fit into memory.
  std::string pragma = "PRAGMA temp_store_directory = '";
  for (const char c : (database.folder() / ".").string()) pragma.append(c == '\'' ? 2 : 1, c);
  pragma += "'";
  for (const char* sql : {pragma.c_str(), "PRAGMA temp_store=FILE", "VACUUM"})
    QUORATE_CHECK(database.run(sql));
  return database.empty_log(0);
}

Status RowEraser::erase_beside(std::uint64_t index, const ledger::Record& record,
                               bool may_be_old_text) {
  if (may_be_old_text) {
    for (const Hash& salted_hash : salted_hashes(record))
      QUORATE_CHECK(erase_old_text(salted_hash));
  }
  if (const auto* verdict = std::get_if<ledger::Verdict>(&record.body)) {
    // It is kept for an approval, which may be younger than the request's other verdicts.
    if (verdict->decision == ledger::Decision::approve) {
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

Status RowEraser::erase_old_text(const Hash& salted_hash) {
  if (gathers_) {
    salted_hashes_.insert(salted_hash);
    return Done{};
  }
  QUORATE_TRY(const bool was_there, store_.texts().erase_old_text(salted_hash));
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
  QUORATE_CHECK(erase_by_hashes("DELETE FROM veiled WHERE veil IN " + list, salted_hashes_));
  QUORATE_CHECK(
      erase_by_hashes("DELETE FROM kept_statement WHERE request_id IN " + list, statements_));
  for (const LeafRange& stretch : stretches_) QUORATE_CHECK(erase_stretch(stretch));
  return Done{};
}

Status RowEraser::erase_stretch(const LeafRange& stretch) {
  QUORATE_TRY(const std::uint64_t texts, store_.texts().erase(stretch.from, stretch.to));
  if (stretch.counted == Counted::yes) erased_.texts += texts;
  return Done{};
}

Status RowEraser::erase_by_hashes(const std::string& sql, const std::set<Hash>& hashes) {
  for (auto next = hashes.begin(); next != hashes.end();) {
    QUORATE_TRY(sql::Query query, store_.database().query(sql.c_str()));
    // Parameters that are left over repeat the last hash.
    for (int parameter = 1; parameter <= hashes_of_delete; ++parameter) {
      query.bind(parameter, next != hashes.end() ? *next++ : *hashes.rbegin());
    }
    QUORATE_TRY(const std::uint64_t rows, query.run_and_count());
    erased_.texts += rows;
  }
  return Done{};
}

std::vector<ledger::Hash> salted_hashes(const ledger::Record& record) {
  std::vector<ledger::Hash> found;
  const auto add = [&](const ledger::Hash& salted_hash) {
    const bool is_none = salted_hash == ledger::Hash{};
    if (!is_none && std::find(found.begin(), found.end(), salted_hash) == found.end()) {
      found.push_back(salted_hash);
    }
  };
  if (const auto* verdict = std::get_if<ledger::Verdict>(&record.body)) {
    add(verdict->reason);
    for (const SeenEvidence& seen : verdict->evidence) {
      add(seen.data);
      add(seen.person);
    }
    // Last: what stands behind salted hashes is what everybody looks for.
    if (verdict->decision == ledger::Decision::approve) add(verdict->request_id);
  } else if (const auto* people = std::get_if<People>(&record.body)) {
    add(people->before);
    add(people->now);
  }
  return found;
}

ledger::Hash salted_hash_of(const store::Text& text) {
  if (text.salt == Salt{}) return statement::request_id(text.text);
  return ledger::salted_hash(text.salt, text.text);
}

std::size_t drop_strange_texts(const ledger::Record& record, std::vector<store::Text>& texts) {
  if (texts.empty()) return 0;
  const std::vector<ledger::Hash> known = salted_hashes(record);
  return std::erase_if(texts, [&](const store::Text& text) {
    return std::ranges::find(known, salted_hash_of(text)) == known.end();
  });
}

}  // namespace quorate::ledger
