// What stands behind the salted hashes of a node's records. All of it can be erased: no row refers
// to it.
//
//   text          by leaf: a verdict's salts and texts, and the statement of an approved certificate
//   shared_text   by hash: profiles and people, with the leaves under which each was in force
//   found         by run of 65,536 leaves and the first bytes of a request id: where a statement is
//   veiled        by salted hash: all texts of the leaves from before layout 4
//
// A verdict writes one row at the end of `text`. `found` is written later and in order, a run at a
// time (node/ledger/aging.h); leaves that it does not cover yet are scanned.
//
// Writes are inside a transaction of the caller's. Everything fails with `io`.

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

using layout::Hash;

// For Store::create_tables. `segment` is node/ledger's.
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

using record::Text;

// With what stands for it in the record: its salted hash, or its own hash.
struct ErasableText {
  Hash salted_hash{};
  ByteArray<16> salt{};
  Bytes text;
};

// The texts of one leaf as they are stored: packed.
Bytes encode_texts(std::span<const Text> texts);
Result<std::vector<Text>> decode_texts(ByteView stored);
Status add_stored_texts(ByteView stored, record::PackedTexts& texts);

// What `found` keeps of a request id: its first 8 bytes.
std::int64_t short_id(const Hash& request_id);

class Texts {
 public:
  static constexpr std::uint64_t leaves_of_run = 65'536;

  explicit Texts(Database& database) : database_(database) {}

  // --- the texts of one verdict

  // In the record's order. One without a salt is the statement, and its salted hash the request id.
  Status keep(std::uint64_t leaf, std::span<const ErasableText> texts);

  // Reads the page to which keep() would write.
  Status check_end() { return database_.run("SELECT max(leaf) FROM text"); }

  // Reads the rows of `text` in their order.
  class Range {
   public:
    // As they are stored, until the next call. Empty where the leaf has none. The leaves that are
    // asked for ascend.
    Result<ByteView> of(std::uint64_t leaf);

   private:
    friend class Texts;
    explicit Range(Pages rows) : rows_(std::move(rows)) {}
    Pages rows_;
    std::optional<std::uint64_t> at_;  // the leaf of the current row; the largest number at the end
  };
  Result<Range> range(std::uint64_t from);

  // Of the leaves [from, to). Returns how many texts there were.
  Result<std::uint64_t> erase(std::uint64_t from, std::uint64_t to);

  // --- profiles and people

  enum class Shared { profiles, people };  // people have a salt
  // These take the place of the others of their kind, from leaf `from` on. The leaf before may
  // name both.
  Status keep_shared(Shared kind, std::span<const ErasableText> texts, std::uint64_t from);
  // The same for one text, beside those that are in force.
  Status add_shared(const ErasableText& text, std::uint64_t from);
  Result<std::vector<ErasableText>> people_in_force();
  // How many of those there are, and the one that was stored last.
  struct NewestPeople {
    std::uint64_t count;
    Bytes text;
  };
  Result<std::optional<NewestPeople>> newest_people();
  // The newest of the others, the oldest of those first.
  Result<std::vector<ErasableText>> replaced_people(std::uint64_t max_bytes);
  // A shared text, or any text of a leaf from before layout 4.
  Result<std::optional<Text>> find(const Hash& salted_hash);

  struct InForce {
    Hash hash;
    std::uint64_t since;
    std::optional<std::uint64_t> until;  // the leaves [since, until); nothing: still today
  };
  Result<std::vector<InForce>> shared();
  Status erase_shared(const Hash& hash);

  // --- statements by their request id

  // Of an approved certificate, unless it is erased or in the archive.
  Result<std::optional<Bytes>> statement(const Hash& request_id);

  struct Found {
    std::int64_t id;  // short_id()
    std::uint64_t leaf;

    friend auto operator<=>(const Found&, const Found&) = default;
  };
  // Those of the leaves [from, to).
  Result<std::vector<Found>> statements_in(std::uint64_t from, std::uint64_t to);
  // Rows that are there stay as they are.
  Status put_found(std::span<const Found> rows);
  // The runs before the first row of `text` are of no use: whether there are some, and dropping them.
  Result<bool> has_idle_found();
  Status drop_idle_found(std::uint64_t max_rows);

  // --- how far things have come, each as the first leaf that it does not hold for

  enum class Mark {
    old_texts = 1,  // their texts may be in `veiled`: all, until the migration
    found = 2,      // `found` covers them
    erased = 3,     // `keep_texts` has erased them
  };
  Result<std::uint64_t> mark(Mark mark);
  Status set_mark(Mark mark, std::uint64_t leaf);

  // --- before layout 4

  // Whether there was such a text in `veiled`.
  Result<bool> erase_old_text(const Hash& salted_hash);
  Result<bool> has_old_text();
  Status erase_any_old_text(std::uint64_t max_rows);

  // The migration: the leaves so far keep their texts in `veiled`.
  Status begin_at(std::uint64_t ledger_size);
  // The downgrade: moves all texts to `veiled`, and empties the tables above. Fails with `usage`
  // once the archive has a segment.
  Status write_back();
  static constexpr const char* why_archive_bars_way_back =
      "this node has moved records to its archive, which older releases can't read";

 private:
  Status put_old_text(const Hash& salted_hash, const Text& text);

  Database& database_;
};

}  // namespace quorate::store
