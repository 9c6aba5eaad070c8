// Leaves and their texts in order, from the database and the archive alike.

#include <algorithm>
#include <set>

#include "crypto/base/invariant.h"
#include "crypto/base/probe.h"
#include "node/ledger/erasure.h"
#include "node/ledger/ledger.h"
#include "node/ledger/merkle_proofs.h"
#include "node/store/pages.h"

namespace quorate::ledger {
namespace {

// Of protobuf, for a field in an answer and for the message around two of them.
constexpr std::size_t frame_of_field = 6;
constexpr std::size_t fields_of_text = 3;
constexpr std::size_t frame_of_answer = 64;
// Of a verdict, in bytes.
constexpr std::size_t usual_leaf = 320;
constexpr std::size_t usual_texts = 640;
// Each text of a leaf from before layout 4 costs a round trip to a server, while other replicas
// wait.
constexpr std::uint64_t old_texts_of_answer = 128;

// What an answer may still hold.
class Capacity {
 public:
  bool take(std::size_t bytes, std::size_t fields) {
    const std::size_t size = bytes + fields * frame_of_field;
    if (size > bytes_ || fields > fields_) return false;
    bytes_ -= size;
    fields_ -= fields;
    return true;
  }

 private:
  std::size_t bytes_ = Ledger::history_bytes - frame_of_answer;
  std::size_t fields_ = Ledger::history_fields;
};

bool take_text(Capacity& capacity, const TextView& text) {
  return capacity.take(text.salt.size() + text.text.size(), fields_of_text);
}

// Whole, or not at all.
bool take_leaf(Capacity& capacity, ByteView leaf, const PackedTexts& texts) {
  Capacity trial = capacity;
  if (!trial.take(leaf.size(), 1)) return false;
  for (const TextView text : texts) {
    if (!take_text(trial, text)) return false;
  }
  capacity = trial;
  return true;
}

Result<bool> visit_decoded(std::uint64_t index, ByteView leaf, const Ledger::Visit& visit) {
  const Result<ledger::Record> decoded = decode_record(record_in(leaf));
  if (!decoded) return rewritten(leaves_named(0, index) + " is not a record of this node");
  return visit(index, leaf, *decoded);
}

}  // namespace

// The texts that go along with the leaves of one answer.
class Ledger::TextsOf {
 public:
  static Result<TextsOf> begin(Ledger& ledger, std::uint64_t first) {
    store::Texts texts(ledger.database_);
    QUORATE_TRY(store::Texts::Range rows, texts.range(first));
    TextsOf reader(ledger, std::move(rows));
    QUORATE_TRY(const ledger::Extent archived, ledger.archive_.extent());
    reader.archived_ = archived.leaves();
    QUORATE_TRY(reader.old_texts_, texts.mark(store::Texts::Mark::old_texts));
    QUORATE_TRY(reader.erased_, texts.mark(store::Texts::Mark::erased));
    return reader;
  }

  bool may_be_old_text(std::uint64_t index) const { return index < old_texts_; }

  // Valid until the next call.
  Result<const PackedTexts*> next(std::uint64_t index, const ledger::Record& record) {
    texts_.keep_first(0);
    if (const auto* people = std::get_if<People>(&record.body)) {
      QUORATE_CHECK(add_once(people->before));
      QUORATE_CHECK(add_once(people->now));
    } else if (const auto* verdict = std::get_if<ledger::Verdict>(&record.body)) {
      QUORATE_CHECK(add_own(index, record));
      QUORATE_CHECK(add_once(verdict->profile));
    }
    return &texts_;
  }

 private:
  TextsOf(Ledger& ledger, store::Texts::Range rows) : ledger_(ledger), rows_(std::move(rows)) {}

  Status add_own(std::uint64_t index, const ledger::Record& record) {
    // A file of the archive may have them for another day.
    if (index < erased_) return Done{};
    if (index < archived_) {
      QUORATE_TRY(const std::vector<store::Text> texts, ledger_.archived_texts(index, record));
      for (const store::Text& text : texts) texts_.add(text);
    } else {
      QUORATE_TRY(const ByteView stored, rows_.of(index));
      QUORATE_CHECK(store::add_stored_texts(stored, texts_));
    }
    if (texts_.empty() && index < old_texts_) {
      for (const Hash& salted_hash : salted_hashes(record)) QUORATE_CHECK(add(salted_hash));
    }
    return Done{};
  }
  Status add(const Hash& salted_hash) {
    QUORATE_TRY(const std::optional<store::Text> text,
                store::Texts(ledger_.database_).find(salted_hash));
    if (text) texts_.add(*text);
    return Done{};
  }
  Status add_once(const Hash& salted_hash) {
    if (!shared_.insert(salted_hash).second) return Done{};
    return add(salted_hash);
  }

  Ledger& ledger_;
  store::Texts::Range rows_;
  // The first leaves that are not so.
  std::uint64_t archived_ = 0;
  std::uint64_t old_texts_ = 0;
  std::uint64_t erased_ = 0;
  std::set<Hash> shared_;
  PackedTexts texts_;  // of one leaf
};

Status Ledger::read(std::uint64_t from, std::uint64_t to, const Visit& visit) {
  QUORATE_TRY(const ledger::Extent archived, archive_.extent());
  std::uint64_t index = from;
  for (; index < std::min(to, archived.leaves()); ++index) {
    QUORATE_TRY(const ByteView leaf, archive_.leaf(index));
    QUORATE_TRY(const bool goes_on, visit_decoded(index, leaf, visit));
    if (!goes_on) return Done{};
  }
  if (index >= to) return Done{};
  QUORATE_TRY(store::Pages rows, store::Pages::from(database_, leaves_in_pages, as_row(index)));
  for (; index < to; ++index) {
    QUORATE_TRY(const bool has_row, rows.step());
    if (!has_row || rows.row().integer(0) != as_row(index)) {
      return rewritten(leaves_named(0, index) + " is missing");
    }
    QUORATE_TRY(const bool goes_on, visit_decoded(index, rows.row().view(1), visit));
    if (!goes_on) break;
  }
  return Done{};
}

Result<std::vector<store::Text>> Ledger::archived_texts(std::uint64_t index,
                                                        const ledger::Record& record) {
  QUORATE_TRY(std::vector<store::Text> texts, archive_.texts(index));
  if (drop_strange_texts(record, texts) > 0) return archive_.wrong_text(index);
  return texts;
}

Result<std::optional<Bytes>> Ledger::archived_statement(const Hash& request_id) {
  QUORATE_TRY(const std::uint64_t erased, store::Texts(database_).mark(store::Texts::Mark::erased));
  const auto look_in = [&](std::uint64_t segment) -> Result<std::optional<Bytes>> {
    QUORATE_TRY(const std::vector<std::uint64_t> indexes, archive_.indexes_of(request_id, segment));
    for (const std::uint64_t index : indexes) {
      if (index < erased) continue;
      QUORATE_TRY(std::vector<store::Text> texts, archive_.texts(index));
      for (store::Text& text : texts) {
        if (text.salt == Salt{} && salted_hash_of(text) == request_id) {
          return std::optional<Bytes>(std::move(text.text));
        }
      }
    }
    return std::optional<Bytes>();
  };
  QUORATE_TRY(const std::vector<std::uint64_t> segments, archive_.segments_with_texts());
  // That there is none can be said only where every segment could be read.
  Result<std::optional<Bytes>> otherwise = std::optional<Bytes>();
  for (const std::uint64_t segment : segments) {
    Result<std::optional<Bytes>> found = look_in(segment);
    if (found && found->has_value()) return found;
    if (!found) otherwise = std::move(found);
  }
  return otherwise;
}

Result<History> Ledger::history(std::uint64_t from, std::uint64_t count,
                                std::uint64_t consistent_with) {
  QUORATE_INVARIANT(may_show());
  QUORATE_TRY(const Memory* memory, memory_now());
  const std::uint64_t size = memory->sealed;
  History history;
  history.note = memory->note;
  if (consistent_with > 0 && consistent_with < size) {
    QUORATE_TRY(history.consistency, consistency_path(consistent_with, size));
  }
  Capacity capacity;
  QUORATE_INVARIANT(
      capacity.take(history.note.size(), 1) &&
      capacity.take(history.consistency.size() * sizeof(Hash), history.consistency.size()));
  const std::uint64_t first = std::min(from, size);
  std::uint64_t max_leaves = QUORATE_SOMETIMES("ledger: one leaf at a time") ? 1 : history_leaves;
  QUORATE_TRY(TextsOf texts_of, TextsOf::begin(*this, first));
  if (database_.server() != nullptr && texts_of.may_be_old_text(first)) {
    max_leaves = std::min(max_leaves, old_texts_of_answer);
  }
  const std::uint64_t to = first + std::min({count, max_leaves, size - first});
  history.leaves.reserve((to - first) * usual_leaf);
  history.texts.reserve((to - first) * usual_texts);
  const auto add_leaf = [&](std::uint64_t index, ByteView leaf,
                            const ledger::Record& record) -> Result<bool> {
    QUORATE_TRY(const PackedTexts* const texts, texts_of.next(index, record));
    if (take_leaf(capacity, leaf, *texts)) {
      history.texts.add_all(*texts);
    } else {
      if (!history.leaves.empty()) return false;
      // Alone it would be asked for again for ever: what is too long stays behind its salted hash.
      QUORATE_INVARIANT(capacity.take(leaf.size(), 1));
      for (const TextView text : *texts) {
        if (take_text(capacity, text)) history.texts.add(text);
      }
    }
    history.leaves.add(leaf);
    return true;
  };
  QUORATE_CHECK(read(first, to, add_leaf));
  return history;
}

}  // namespace quorate::ledger
