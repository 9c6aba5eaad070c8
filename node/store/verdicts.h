// What a node must know of a request that comes again, beside the records in its ledger. And what it
// may never do twice: spend one commitment, give one serial to two requests (serials.h).
//
// The rows lie in order of time, so that those of a batch share a page, and what is over is one range
// to delete. Whoever judges a request has its `not_after`, which stands in front of its key:
//
//   asked        not_after, the first 8 bytes of the request id, leaf
//   answer       by leaf: who asked, under which policy file and lists, the evidence that it lists
//   spent_nonce  the second at which the pair was made, its hiding commitment
//
// Nothing here tells whether the node wrote a row: node/ledger does. The tables `verdict`, `listed`
// and `spent` are those of layouts 2 and 3. They are only emptied here; node/ledger fills them.
// What writes does so inside a transaction of the caller's.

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

using layout::Hash;

// Beside those of serials.h, in every layout.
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

// All columns but the leaf.
struct AnswerRow {
  std::string person;  // who asked: another person's request has a verdict of its own
  Hash policy_file{};  // SHA-256 of the file that the node's policy was read from
  // Of approvals, which are used again: under which revocation lists, and until when (unix seconds).
  Hash lists{};
  std::uint64_t stands_until = 0;
  ByteArray<16> reason_salt{};
  Bytes listed;  // the evidence of a pending or approving verdict
  Bytes proof;   // that this node wrote all of that for the leaf's record
};

class Verdicts {
 public:
  // How long rows outlast their request or pair.
  static constexpr std::uint64_t kept_s = 86'400;

  explicit Verdicts(Database& database) : database_(database), serials_(database) {}

  Serials& serials() { return serials_; }

  // The keys that a batch will ask for.
  struct Ahead {
    std::vector<std::pair<std::uint64_t, Hash>> requests{};         // not_after, request id
    std::vector<std::pair<Serials::Id, std::uint64_t>> serials{};   // root id, serial
    std::vector<std::pair<std::uint64_t, ByteArray<32>>> nonces{};  // made_s, hiding
  };
  // With the server's lock held: reads them all in one round trip. Until forget_turn() or a roll-back,
  // leaves_of(), spend(), Serials::holder() and take() then need none for these keys, and see what was
  // written through this object meanwhile. Other keys are queried. A key may be named twice, or never
  // be used. Does nothing where the database has no server.
  Status read_ahead(const Ahead& ahead);
  void forget_turn();

  // The leaves of this request's verdicts, the oldest first. One may be of another request whose id
  // begins alike.
  Result<std::vector<std::uint64_t>> leaves_of(std::uint64_t not_after, const Hash& request_id);
  // Of one of those. Fails with `ledger_rewritten` where it is missing, or a column has a size that the
  // node never writes.
  Result<AnswerRow> answer(std::uint64_t leaf);

  Status put(std::uint64_t not_after, const Hash& request_id, std::uint64_t leaf,
             const AnswerRow& row);
  // Writes over the answer of a leaf that was put().
  Status renew(std::uint64_t leaf, const AnswerRow& row);

  // `made_s` is what the pool noted with the pair. Fails with `nonce_spent` where the commitment was
  // written before: a machine resumed from an image of its memory, whose disk did not go back with it.
  Status spend(std::uint64_t made_s, const ByteArray<32>& hiding);

  // Deletes about `max_rows` of what is over by the horizon, serials too, and of what stands in the
  // tables of older layouts. True: more may be left. Writes nothing where nothing is due. Only after
  // the migration.
  Result<bool> prune(std::uint64_t horizon_s, std::size_t max_rows);
  // Whether this leaf had a stored answer, in any layout: 1 or 0. A server is asked once for a run of
  // ascending leaves that have none, which is the rule where pruning came first.
  Result<std::size_t> erase_of_leaf(std::uint64_t leaf);

  // The highest leaf that a stored answer names, or a pruned one named: the ledger is longer.
  Result<std::optional<std::uint64_t>> highest_leaf();
  // For `ledger verify`, which has no key: each stored answer is that of a verdict among the first
  // `size` leaves, and is found by its request. `record_of` gives the record in a leaf; the leaves
  // ascend, once for each layout. Fails with `ledger_rewritten`, `io`, and as `record_of` does.
  using RecordOf = std::function<Result<Bytes>(std::uint64_t leaf)>;
  Status check_all(std::uint64_t size, const RecordOf& record_of);

 private:
  using AskedRow = std::array<std::int64_t, 3>;  // not_after, request, leaf
  Result<std::vector<AskedRow>> oldest_asked(std::uint64_t before_s, std::size_t count);
  // These three say how many rows they deleted.
  Result<std::size_t> prune_answers_by_leaf(std::uint64_t before_s, std::size_t max_rows);
  Result<std::size_t> prune_answers(std::uint64_t before_s, std::size_t max_rows);
  Result<std::size_t> prune_nonces(std::uint64_t before_s, std::size_t max_rows);
  Result<bool> prune_old_tables(std::size_t max_rows);  // as prune()
  Status note_pruned(std::int64_t leaf);

  using Asked = std::pair<std::int64_t, std::int64_t>;  // not_after and request, as in `asked`
  using Nonce = std::pair<std::int64_t, ByteArray<32>>;
  struct Known {
    std::map<Asked, std::vector<std::uint64_t>> leaves;
    std::map<Nonce, bool> is_spent;
    // The leaves from the first to before the second have no stored answer.
    std::pair<std::int64_t, std::int64_t> unanswered{};
  };
  Result<bool> is_unanswered(std::int64_t leaf);
  Result<std::vector<std::uint64_t>> query_leaves(const Asked& key);
  // verdicts.cpp. Both fill in the values of the keys that they are given.
  Status read_at_once(Known& known, Serials::Known& serials);
  Status read_one_by_one(Known& known, Serials::Known& serials);
  // That each of these requests leads to the leaf at its place.
  Status check_found(const Ahead& requests, const std::vector<std::uint64_t>& leaves);

  Database& database_;
  Serials serials_;
  Remembered<Known> known_{database_};
  // The rows that the next slices prune, the lowest leaf last. Any that a roll-back restores are
  // found again once these are done.
  std::vector<AskedRow> to_prune_;
};

}  // namespace quorate::store
