// Stores the personal data ("texts") that belongs to ledger records.
//
// The ledger is append-only, but personal data must be erasable. A record therefore contains only
// hashes, and the texts and their salts are stored here. Any of them can be deleted without
// invalidating the ledger. A "leaf" is a record's index in the ledger.
//
//   table        key               contents
//   text         leaf              a verdict's salts and texts, and the statement of an
//                                  approved certificate
//   shared_text  hash              profiles and people, with the leaves for which each applied
//   found        run, `short_id`   the leaf that has a request's statement
//   veiled       salted hash       all texts of the leaves from before layout 4
//
// A verdict appends one row to `text`. The index `found` is built later, in sorted order, for one
// run of 65,536 leaves at a time (node/ledger/aging.h). A lookup scans the leaves that the index
// does not cover yet.
//
// All writes must run inside the caller's transaction. Failures have the code `io`, unless noted.

#pragma once

#include <optional>
#include <span>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "node/store/pages.h"
#include "platform/sql/database.h"
#include "proto/encoding/labelled.h"
#include "proto/ledger/packed.h"

namespace quorate::store {

using encoding::Hash;

// The SQLite schema, for `Store::create_tables`. The table `segment` belongs to node/ledger.
inline constexpr const char* tables_of_texts = R"(
CREATE TABLE text (leaf INTEGER PRIMARY KEY, request_id BLOB NOT NULL, texts BLOB NOT NULL) STRICT;
CREATE TABLE shared_text (
  number INTEGER PRIMARY KEY, hash BLOB NOT NULL UNIQUE, since INTEGER NOT NULL, until INTEGER,
  salt BLOB NOT NULL, text BLOB NOT NULL) STRICT;
CREATE TABLE found (
  run INTEGER, id INTEGER, leaf INTEGER, PRIMARY KEY (run, id, leaf)) STRICT, WITHOUT ROWID;
CREATE TABLE text_mark (mark INTEGER PRIMARY KEY, leaf INTEGER NOT NULL) STRICT;
CREATE TABLE segment (
  number INTEGER PRIMARY KEY, level INTEGER NOT NULL, erased INTEGER NOT NULL) STRICT;
)";

using ledger::Text;

// A text, together with the hash that represents it in a record. An all-zero `salt` denotes an
// unsalted text, for which `salted_hash` holds the text's own hash.
struct ErasableText {
  Hash salted_hash{};
  ByteArray<16> salt{};
  Bytes text;
};

// These convert one leaf's texts to and from the packed encoding in which they are stored.
Bytes encode_texts(std::span<const Text> texts);
Result<std::vector<Text>> decode_texts(ByteView stored);
Status add_stored_texts(ByteView stored, ledger::PackedTexts& texts);

// Returns the first 8 bytes of a request id, as a compact index key. Two requests can have the same
// short id, so a caller must also compare the full id.
std::int64_t short_id(const Hash& request_id);

class Texts {
 public:
  static constexpr std::uint64_t leaves_of_run = 65'536;

  explicit Texts(sql::Database& database) : database_(database) {}

  // --- The texts of one verdict

  // Stores a leaf's texts, which must be in the order in which the record refers to them. An
  // unsalted text is treated as the statement, and its `salted_hash` as the request id.
  Status keep(std::uint64_t leaf, std::span<const ErasableText> texts);

  // Checks that the database page to which `keep()` would append is readable.
  Status check_end() { return database_.run("SELECT max(leaf) FROM text"); }

  // A forward-only cursor over the table `text`.
  class Range {
   public:
    // Returns the leaf's packed texts, or an empty view if it has none. The view is valid until the
    // next call. Leaves must be passed in ascending order.
    Result<ByteView> of(std::uint64_t leaf);

   private:
    friend class Texts;
    explicit Range(Pages rows) : rows_(std::move(rows)) {}
    Pages rows_;
    std::optional<std::uint64_t> at_;  // The current row's leaf, or INT64_MAX at the end.
  };
  Result<Range> range(std::uint64_t from);

  // Erases the texts of the leaves [from, to), and returns the number of texts erased.
  Result<std::uint64_t> erase(std::uint64_t from, std::uint64_t to);

  // --- Profiles and people, which many verdicts share

  enum class Shared { profiles, people };  // People are salted, and profiles are not.
  // Makes `texts` the texts of this kind that are in force from leaf `from` on. The replaced texts
  // stay stored. The record at `from - 1` may refer to both the old and the new texts, so both
  // ranges include it.
  Status keep_shared(Shared kind, std::span<const ErasableText> texts, std::uint64_t from);
  // Puts one more text in force from leaf `from` on, without replacing any other.
  Status add_shared(const ErasableText& text, std::uint64_t from);
  Result<std::vector<ErasableText>> people_in_force();
  // The number of `people` texts in force, and the most recently stored of them.
  struct NewestPeople {
    std::uint64_t count;
    Bytes text;
  };
  Result<std::optional<NewestPeople>> newest_people();
  // Returns the most recently replaced `people` texts that fit in `max_bytes`, oldest first.
  Result<std::vector<ErasableText>> replaced_people(std::uint64_t max_bytes);
  // Looks up a shared text, or a text of a leaf from before layout 4, by its hash.
  Result<std::optional<Text>> find(const Hash& salted_hash);

  // The range of leaves, [since, until), that may refer to a shared text.
  struct InForce {
    Hash hash;
    std::uint64_t since;
    std::optional<std::uint64_t> until;  // Absent while the text is still in force.
  };
  Result<std::vector<InForce>> shared();
  Status erase_shared(const Hash& hash);

  // --- Looking up statements by request id

  // Returns the statement of an approved certificate, unless it has been erased or archived.
  Result<std::optional<Bytes>> statement(const Hash& request_id);

  struct Found {
    std::int64_t id;  // The request's `short_id()`.
    std::uint64_t leaf;

    friend auto operator<=>(const Found&, const Found&) = default;
  };
  // Computes the index entries for the statements in the leaves [from, to).
  Result<std::vector<Found>> statements_in(std::uint64_t from, std::uint64_t to);
  // Adds entries to the index `found`, and ignores those that it already has.
  Status put_found(std::span<const Found> rows);
  // Index entries for the runs before the first row of `text` are "idle": their texts are gone.
  // These two functions test for such entries, and delete up to `max_rows` of them.
  Result<bool> has_idle_found();
  Status drop_idle_found(std::uint64_t max_rows);

  // --- Progress marks. Each mark is a leaf index, and describes all leaves below it.

  enum class Mark {
    old_texts = 1,  // Texts may be in `veiled`. Before the migration, this covers all leaves.
    found = 2,      // The leaves are indexed in `found`.
    erased = 3,     // The texts have been erased under the setting `keep_texts`.
  };
  Result<std::uint64_t> mark(Mark mark);
  Status set_mark(Mark mark, std::uint64_t leaf);

  // --- Texts from before layout 4

  // Erases a text from `veiled`. Returns true if the text existed.
  Result<bool> erase_old_text(const Hash& salted_hash);
  Result<bool> has_old_text();
  Status erase_any_old_text(std::uint64_t max_rows);

  // Records, during the migration to layout 4, that existing leaves keep their texts in `veiled`.
  Status begin_at(std::uint64_t ledger_size);
  // Prepares a downgrade: moves all texts to `veiled`, and empties the other text tables. Fails
  // with `usage` if the archive has a segment, because older releases can't read the archive.
  Status write_back();
  static constexpr const char* archive_downgrade_error =
      "this node has moved records to its archive, which older releases can't read";

 private:
  Status put_old_text(const Hash& salted_hash, const Text& text);

  sql::Database& database_;
};

}  // namespace quorate::store
