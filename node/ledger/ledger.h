// A node's ledger: an RFC 6962 tree of records that only grows, in the node's own database, so that
// one sync makes a verdict, its leaf and the checkpoint over it durable together.
//
//   QUORATE_TRY(store::Transaction transaction, store.begin());
//   QUORATE_TRY(const std::uint64_t leaf, ledger.append(salt, record));   // as often as needed
//   QUORATE_CHECK(ledger.seal(identity));         // once: one signature for the whole batch
//   QUORATE_CHECK(transaction.commit());          // durable from here on, and not before
//   QUORATE_TRY(const ledger::Receipt receipt, ledger.receipt(leaf));
//
// A node must never sign two checkpoints of which neither is the other's beginning. So a checkpoint
// is stored by the transaction that stores its leaves, and everything that shows it to others
// (note, receipt, history) stops the process when it is called inside a transaction: what is not
// durable does not leave. A transaction that is rolled back takes its leaves and its checkpoint
// with it, also out of the memory of this class.
//
// What is stored: each leaf; the hash of each complete subtree of two or more leaves, in the order
// in which they were completed; the newest checkpoint. Nothing but the checkpoint is ever written
// over. A proof reads O(log n) rows; an append reads none, and neither does a receipt for a leaf of
// the newest transaction. Memory does not grow with the ledger.
//
// The oldest leaves, and the lower hashes over them, may have moved to the archive (aging.h). All
// calls read there too, and fail with `io` where they need a file that is missing or damaged.
//
// Where replicas share the database, what is in memory holds until another of them commits: then
// call read_again(). There the rows of a proof are read together, and ranges of leaves in pages.

#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "crypto/base/result.h"
#include "crypto/ed25519/signing_key.h"
#include "node/ledger/archive.h"
#include "node/store/erasable_texts.h"
#include "node/store/verdicts.h"
#include "platform/sql/database.h"
#include "proto/ledger/merkle_tree.h"
#include "proto/ledger/packed.h"
#include "proto/ledger/receipt.h"
#include "proto/ledger/record.h"

namespace quorate::ledger {

// A piece of a ledger, as an auditor copies it.
struct History {
  PackedLeaves leaves;
  std::string note;               // the newest checkpoint
  std::vector<Hash> consistency;  // to it, from the size that was asked for
  PackedTexts texts;              // behind the salted hashes of these leaves, where not erased
};

// How many of how many leaves are checked.
using Progress = std::function<void(std::uint64_t done, std::uint64_t all)>;

class Ledger {
 public:
  // Re-hashed at every start; the rest is vouched for by the hashes above it.
  static constexpr std::uint64_t checked_at_start = 4096;
  // What a History may hold, so that its message fits a frame of the channel, packed or not.
  static constexpr std::uint64_t history_leaves = 1000;
  static constexpr std::size_t history_bytes = 1'000'000;
  static constexpr std::size_t history_fields = 8'000;

  // Fails with
  //   io                 the disk
  //   ledger_rewritten   the newest leaves, the hashes above them and the checkpoint do not belong
  //                      together; the message says where, and what was expected there
  // `database` outlives the ledger.
  static Result<std::unique_ptr<Ledger>> open(sql::Database& database, std::string origin,
                                              const ed25519::Point& identity);

  Ledger(const Ledger&) = delete;
  Ledger& operator=(const Ledger&) = delete;
  ~Ledger() = default;

  const std::string& origin() const { return origin_; }
  ledger::Archive& archive() { return archive_; }

  // --- writing: inside a transaction of the caller's

  // The record's bytes, of record_limit at most; the salt is drawn for this leaf alone. Returns the
  // leaf's index. What is appended must be sealed before its transaction commits.
  Result<std::uint64_t> append(const Salt& salt, ByteView record);
  // Signs the tree as it now is, and stores that. Nothing where nothing was appended since.
  Status seal(const ed25519::SigningKey& identity);

  // --- reading

  // Goes on with the ledger that the database has now, also if that is a shorter or another one:
  // root_at() tells. Not within a transaction. Where it has only grown, that takes two queries on a
  // server. Fails with `io`, and with `ledger_rewritten` where the stored hashes do not lead to the
  // checkpoint.
  Status read_again();
  // The root over the first `size` leaves, proved against the whole tree. None: there are fewer. It
  // reads a file of the archive only for a size that ends within a segment.
  Result<std::optional<Hash>> root_at(std::uint64_t size);

  // Of the leaves appended so far, those of an open transaction among them.
  Result<Tree> tree();
  Result<Leaf> leaf(std::uint64_t index);
  // The leaves [from, to), which exist, in their order, until `visit` says false. It reads no other
  // leaves meanwhile.
  using Visit =
      std::function<Result<bool>(std::uint64_t index, ByteView leaf, const ledger::Record& record)>;
  Status read(std::uint64_t from, std::uint64_t to, const Visit& visit);
  // The statement of an approved certificate whose leaf is in the archive, unless it was erased.
  Result<std::optional<Bytes>> archived_statement(const Hash& request_id);
  // The time that the last record carries; 0 where there is none. Not the largest of all: one
  // record made while the clock was wrong would stand in the way of every later start.
  Result<std::uint64_t> last_record_ms();

  // --- for others: outside of transactions only

  // The newest checkpoint; empty where nothing was ever sealed.
  Result<std::string> note();
  // What proofs have read, by first leaf and end: the receipts of a batch share nearly all of it.
  using Range = std::pair<std::uint64_t, std::uint64_t>;
  using RangeRoots = std::map<Range, Hash>;
  // That leaf `index` stands in the newest checkpoint. The leaf exists; otherwise that is our own
  // mistake. Fails with `ledger_rewritten` where what is stored does not lead to the checkpoint.
  // For the newest leaves it reads nothing: so it does not vouch for what leaf() has read.
  Result<Receipt> receipt(std::uint64_t index, RangeRoots* read = nullptr);
  // Leaves [from, from + count), as many as fit. No proof for a `consistent_with` of 0, nor for one
  // beyond the ledger's end: then the checkpoint itself tells the auditor that leaves are gone.
  Result<History> history(std::uint64_t from, std::uint64_t count, std::uint64_t consistent_with);

  // index < size <= the tree's size; 0 < earlier <= size.
  Result<std::vector<Hash>> inclusion_path(std::uint64_t index, std::uint64_t size,
                                           RangeRoots* read = nullptr);
  Result<std::vector<Hash>> consistency_path(std::uint64_t earlier, std::uint64_t size,
                                             RangeRoots* read = nullptr);

  // Every leaf, every stored hash, the checkpoint, the archive; whether each stored verdict is the
  // one in its leaf; and the checkpoints of others that were cosigned. Fails as open() does. In
  // O(n) time, and memory that does not grow.
  Status verify_all(const Progress& progress);

 private:
  // Appending needs these alone: the root of the complete subtree at each level where the size has
  // a binary digit.
  struct Edge {
    std::uint64_t size = 0;
    std::array<Hash, 64> peaks{};

    // `tails` gets, for each level, the root over the peaks below it.
    Hash root(std::array<Hash, 64>* tails = nullptr) const;
    RangeRoots roots_of_peaks() const;
  };
  // The newest leaves, with all that append() hashed for them. Together with the edge before them
  // that is every hash of their paths.
  struct Newest {
    Edge before;
    std::vector<Salt> salts;
    std::vector<Hash> leaves;
    std::vector<Hash> subtrees;    // in the order of their rows
    std::array<Hash, 64> tails{};  // when sealed: as Edge::root() gives them

    void begin_at(const Edge& edge);
    bool has(std::uint64_t index) const {
      return index >= before.size && index - before.size < leaves.size();
    }
    std::vector<Hash> path(std::uint64_t index) const;
  };
  using Leaves = std::map<std::uint64_t, Bytes>;
  struct Memory {
    Edge edge;
    Newest newest;
    std::string note;
    std::uint64_t sealed = 0;  // leaves under the note
    // What read_again() has found on its way, and a replica asks for next.
    std::optional<Tree> earlier;  // a beginning of this tree
    Leaves leaves_read;
  };
  class Check;
  class TextsOf;

  Ledger(sql::Database& database, std::string origin, const ed25519::Point& identity);

  // What is not durable does not leave.
  bool may_show() const;
  Result<std::optional<std::string>> stored_note();
  Result<Memory> load();
  Result<Edge> load_edge(std::uint64_t size, RangeRoots read = {});
  // None, unless the note is of a larger tree that begins with the one of `before`.
  [[nodiscard]] std::optional<Memory> grown_from(const Memory& before, const std::string& note);
  // What is in memory, read again first where a transaction was rolled back since.
  Result<Memory*> memory_now();
  Status check(std::uint64_t from, const Progress& progress);
  Status check_end(std::uint64_t size);
  Status check_verdicts(std::uint64_t size);
  Status check_cosigned();
  Status check_segment(const ledger::Extent& extent, std::uint64_t number);

  // Each is what a salted hash of the record covers.
  Result<std::vector<store::Text>> archived_texts(std::uint64_t index,
                                                  const ledger::Record& record);

  Result<Bytes> leaf_bytes(std::uint64_t index);
  // Root of the complete subtree over the leaves [number << level, (number + 1) << level).
  Result<Hash> subtree(unsigned level, std::uint64_t number);
  // Root over the leaves [from, to), where `from` is a multiple of the first split's size.
  Result<Hash> range_root(std::uint64_t from, std::uint64_t to, RangeRoots* read);
  Result<std::vector<Hash>> range_roots(std::span<const Range> ranges, RangeRoots* read);
  // On a server: adds to `read` what the database has of the subtrees in these ranges, with one
  // query as a rule, and returns the leaves among them. What it does not find is left to subtree().
  Result<Leaves> read_together(std::span<const Range> ranges, RangeRoots& read);

  sql::Database& database_;
  std::string origin_;
  ed25519::Point identity_;
  ledger::Archive archive_;
  std::optional<Memory> memory_;
  std::uint64_t memory_is_of_ = 0;    // the database's count of roll-backs when it was read
  std::uint64_t unsealed_is_of_ = 0;  // the transaction that holds leaves without a checkpoint
};

}  // namespace quorate::ledger
