// Forgetting what is behind the salted hashes of old records: names, tokens, reasons. The leaves
// stay, so the tree still verifies; nobody can try candidates against a salted hash whose salt is
// gone.
//
// `ledger erase` also drops expired requests from the inbox, and refills the rate limits that were
// last used before its date.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "node/ledger/ledger.h"
#include "node/store/erasable_texts.h"
#include "node/store/store.h"
#include "proto/ledger/record.h"

namespace quorate::ledger {

struct Erased {
  std::uint64_t records = 0;      // that are older
  std::uint64_t texts = 0;        // that were behind their salted hashes
  std::uint64_t verdicts = 0;     // stored answers, which name the requester
  std::uint64_t still_valid = 0;  // older records that keep their texts until their requests expire
};

// Of all records whose time is before `before_ms`, in the tables of every layout and in the
// archive. A stored answer is kept as long as its statement can be asked for again (`now_ms`), and
// a profile or a list of people as long as any record under which it was in force.
//
// It works a piece at a time; where it fails (`io`, `ledger_rewritten`), calling it again does the
// rest. If a file of the archive is missing, it erases nothing.
//
// In a file: not beside an Aging. On a server: with its lock held. Replicas may run meanwhile, so
// the profiles and people that are in force stay, and files that one has half written are
// discarded.
Result<Erased> erase(store::Store& store, Ledger& ledger, std::uint64_t before_ms,
                     std::uint64_t now_ms, const Progress& progress);

// SQLite zeroes a deleted row, but not the copies that it left when it moved that row between
// pages. This writes the whole file anew, and needs room for two more of its size. Close the
// database next.
Status rewrite_file(sql::Database& database);

// Erases the rows that stand for records, within one transaction of the caller's. In a file each
// goes at once. On a server texts are gathered, since a round trip for each would keep the other
// replicas waiting. Inside node/ledger only.

class RowEraser {
 public:
  // Both outlive it. `erased` has counted everything once finish() has returned.
  RowEraser(store::Store& store, Erased& erased)
      : store_(store), erased_(erased), gathers_(store.database().server() != nullptr) {}

  // What stands for one record in other tables than `text`, but for its profile. `may_be_old_text`:
  // it is from before layout 4. The leaves ascend from call to call.
  Status erase_beside(std::uint64_t index, const ledger::Record& record, bool may_be_old_text);
  Status erase_statement(const Hash& request_id);
  Status erase_old_text(const Hash& salted_hash);
  // A leaf's row of `text`.
  enum class Counted { no, yes };
  Status erase_texts(std::uint64_t index, Counted counted);

  // Once, before the commit.
  Status finish();

 private:
  struct LeafRange {
    std::uint64_t from;
    std::uint64_t to;
    Counted counted;
  };

  Status erase_stretch(const LeafRange& stretch);
  Status erase_by_hashes(const std::string& sql, const std::set<Hash>& hashes);

  store::Store& store_;
  Erased& erased_;
  bool gathers_;
  std::set<Hash> statements_;
  std::set<Hash> salted_hashes_;
  std::vector<LeafRange> stretches_;
};

// Which texts stand beside a record: by their salted hashes, and the statement that was approved by
// its request id, which is its hash. Inside node/ledger only.

// Each once, in the record's order.
std::vector<ledger::Hash> salted_hashes(const ledger::Record& record);

// Of a verdict's own text: its salted hash, or the request id of a statement.
ledger::Hash salted_hash_of(const store::Text& text);

// Takes away the texts that the record does not stand for, and says how many they were.
std::size_t drop_strange_texts(const ledger::Record& record, std::vector<store::Text>& texts);

}  // namespace quorate::ledger
