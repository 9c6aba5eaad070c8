// Stores what a node needs, besides its ledger, to recognize a repeated request and find the
// earlier verdict. It also guards against spending a nonce commitment twice, which would reveal the
// share, and against giving one serial to two requests (serials.h).
//
// All keys are ordered by time, so the rows of a batch share a database page, and expired rows form
// one range to delete. A request's key begins with its `not_after`, which the caller knows from the
// request. A "leaf" is a record's index in the ledger.
//
//   asked        maps (`not_after`, first 8 bytes of the request id) to the verdicts' leaves
//   answer       maps a leaf to its `AnswerRow`
//   spent_nonce  has (creation time of the nonce pair in seconds, hiding commitment)
//
// This class does not authenticate rows. node/ledger/stored_verdicts.h checks that the node itself
// wrote a stored verdict. The tables `verdict`, `listed` and `spent` belong to layouts 2 and 3:
// this class empties them, and only node/ledger inserts into them.
//
// All writes must run inside the caller's transaction.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "node/store/remembered.h"
#include "node/store/serials.h"
#include "platform/sql/database.h"
#include "proto/encoding/labelled.h"

namespace quorate::store {

using encoding::Hash;

// The SQLite schema. Like the table in serials.h, these are created in every layout.
inline constexpr const char* tables_of_verdicts = R"(
CREATE TABLE asked (
  not_after INTEGER, request INTEGER, leaf INTEGER,
  PRIMARY KEY (not_after, request, leaf)) STRICT, WITHOUT ROWID;
CREATE TABLE answer (
  leaf INTEGER PRIMARY KEY, person TEXT NOT NULL, policy_file BLOB NOT NULL, lists BLOB NOT NULL,
  stands_until INTEGER NOT NULL, reason_salt BLOB NOT NULL, listed BLOB NOT NULL,
  proof BLOB NOT NULL) STRICT;
CREATE TABLE spent_nonce (
  made INTEGER, hiding BLOB, PRIMARY KEY (made, hiding)) STRICT, WITHOUT ROWID;
CREATE TABLE pruned (number INTEGER PRIMARY KEY CHECK (number = 1), leaf INTEGER NOT NULL) STRICT;
)";

// A row of the table `answer`, without its key.
struct AnswerRow {
  std::string person;  // The requester. Each person gets a separate verdict for the same request.
  Hash policy_file{};  // SHA-256 of the file that the node's policy was read from
  // These two limit the reuse of an approval: they identify the revocation lists under which it was
  // given, and the time until which it is valid (Unix seconds).
  Hash lists{};
  std::uint64_t valid_until = 0;
  ByteArray<16> reason_salt{};
  Bytes listed;  // The evidence that a pending or approving verdict lists.
  // A MAC that binds this row to the leaf's record. A migrated row has its original signatures
  // instead.
  Bytes proof;
};

class Verdicts {
 public:
  // How long rows are retained after their request expires, or after their nonce pair was created.
  static constexpr std::uint64_t retention_s = 86'400;

  explicit Verdicts(sql::Database& database) : database_(database), serials_(database) {}

  Serials& serials() { return serials_; }

  // The keys that a batch is going to look up.
  struct Ahead {
    std::vector<std::pair<std::uint64_t, Hash>> requests{};         // not_after, request id
    std::vector<std::pair<Serials::Id, std::uint64_t>> serials{};   // root id, serial
    std::vector<std::pair<std::uint64_t, ByteArray<32>>> nonces{};  // made_s, hiding
  };
  // Prefetches the keys in one round trip. The caller must hold the server's lock. Does nothing on
  // a local file.
  //
  // Until `forget_transaction()` or a rollback, `leaves_of()`, `spend()`, `Serials::holder()` and
  // `Serials::take()` look these keys up in the cache, which also reflects writes made through this
  // object. Other keys are queried as usual. Duplicate and unused keys are allowed.
  Status read_ahead(const Ahead& ahead);
  void forget_transaction();

  // Returns the leaves of the request's verdicts, oldest first. Only 8 bytes of the id are
  // compared, so the caller must check that each leaf's record is for this request.
  Result<std::vector<std::uint64_t>> leaves_of(std::uint64_t not_after, const Hash& request_id);
  // Returns the row for a leaf from `leaves_of()`. Fails with `ledger_rewritten` if the row is
  // missing, or if a column has a size that the node never writes.
  Result<AnswerRow> answer(std::uint64_t leaf);

  Status put(std::uint64_t not_after, const Hash& request_id, std::uint64_t leaf,
             const AnswerRow& row);
  // Replaces the row that `put()` stored for this leaf.
  Status renew(std::uint64_t leaf, const AnswerRow& row);

  // Records a commitment as spent. `created_s` is the creation time that the nonce pool recorded
  // for the pair. Fails with `nonce_spent` if the commitment is already recorded.
  //
  // The pool hands out each pair only once, so this is a second line of defense. It catches a
  // machine that was resumed from a memory snapshot, provided that its disk was not restored too.
  Status spend(std::uint64_t created_s, const ByteArray<32>& hiding);

  // Deletes about `max_rows` rows: verdict rows, commitments and serials whose retention has ended
  // by the horizon, and then rows in the tables of older layouts. Returns true if more may remain.
  // Writes nothing if nothing is due. Must not be called before the migration, which needs the old
  // tables.
  Result<bool> prune(std::uint64_t horizon_s, std::size_t max_rows);
  // Erases the leaf's stored verdict, in any layout. Returns 1 if there was one, and otherwise 0.
  // Usually pruning has already deleted the rows, so on a server one query covers a whole run of
  // ascending leaves that have none.
  Result<std::size_t> erase_of_leaf(std::uint64_t leaf);

  // Returns the highest leaf that any stored or pruned verdict row has referred to. A ledger that
  // does not contain this leaf has been truncated.
  Result<std::optional<std::uint64_t>> highest_leaf();
  // Checks that every stored row belongs to a verdict among the first `size` leaves, and can be
  // found by that verdict's request. It serves `ledger verify`, which has no key, and so does not
  // check `proof`.
  //
  // `record_of` returns a leaf's record. It is called in two ascending passes, for the old layouts
  // and for the new one. Fails with `ledger_rewritten`, `io`, or an error of `record_of`.
  using RecordOf = std::function<Result<Bytes>(std::uint64_t leaf)>;
  Status check_all(std::uint64_t size, const RecordOf& record_of);

 private:
  using RequestIndexRow = std::array<std::int64_t, 3>;  // not_after, request, leaf
  Result<std::vector<RequestIndexRow>> oldest_requests(std::uint64_t before_s, std::size_t count);
  // These three return the number of rows that count against `max_rows`.
  Result<std::size_t> prune_answers_by_leaf(std::uint64_t before_s, std::size_t max_rows);
  Result<std::size_t> prune_answers(std::uint64_t before_s, std::size_t max_rows);
  Result<std::size_t> prune_nonces(std::uint64_t before_s, std::size_t max_rows);
  Result<bool> prune_old_tables(std::size_t max_rows);  // Returns true if more may remain.
  Status note_pruned(std::int64_t leaf);

  using RequestIndexKey =
      std::pair<std::int64_t, std::int64_t>;  // not_after and request, as in `asked`
  using Nonce = std::pair<std::int64_t, ByteArray<32>>;
  struct Known {
    std::map<RequestIndexKey, std::vector<std::uint64_t>> leaves;
    std::map<Nonce, bool> is_spent;
    // A half-open range of leaves that are known to have no stored verdict.
    std::pair<std::int64_t, std::int64_t> unanswered{};
  };
  Result<bool> is_unanswered(std::int64_t leaf);
  Result<std::vector<std::uint64_t>> query_leaves(const RequestIndexKey& key);
  // The two implementations of `read_ahead()`. Each fills in the values for the keys in the maps.
  Status read_at_once(Known& known, Serials::Known& serials);
  Status read_one_by_one(Known& known, Serials::Known& serials);
  // Checks that looking up the i-th request finds `leaves[i]`.
  Status check_found(const Ahead& requests, const std::vector<std::uint64_t>& leaves);

  sql::Database& database_;
  Serials serials_;
  Remembered<Known> known_{database_};
  // The queue of rows to prune, consumed from the back in order of `not_after` and leaf. Rows that
  // a rollback restores are found again when the queue is refilled.
  std::vector<RequestIndexRow> to_prune_;
};

}  // namespace quorate::store
