// No serial serves two SSH certificates of one root.
//
// A serial that could be chosen stands in the table `serial` for ever, with its request. One that is
// derived has a random place in any index, which would cost each verdict a page. So it is written to
// `live`, in the order in which certificates end, and is looked up in memory, where it takes about
// seven bytes. Memory is bounded: while it is full, derived serials go into `serial`, too.
//
// A shared database has an index on `live` instead. Memory then holds only what Verdicts::read_ahead()
// has read in this turn.
//
// What writes does so inside a transaction of the caller's. What that rolls back was never there.
//
// Serials below 2^48, and those from before layout 4, stay for ever. Memory holds 10.5 million.
// Once `serial` has one of 2^48 or more, each new certificate costs a look-up there.

#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "node/store/remembered.h"
#include "platform/sql/database.h"

namespace quorate::store {

inline constexpr const char* tables_of_serials = R"(
CREATE TABLE live (
  valid_before INTEGER, leaf INTEGER, root_id BLOB NOT NULL, serial INTEGER NOT NULL,
  PRIMARY KEY (valid_before, leaf)) STRICT, WITHOUT ROWID;
)";

class Serials {
 public:
  using Id = ByteArray<32>;
  // How long a row of `live` outlasts its certificate: longer than its request can come again.
  static constexpr std::uint64_t kept_s = std::uint64_t{8} * 86'400;
  static constexpr std::uint64_t first_derived = std::uint64_t{1} << 48;

  explicit Serials(Database& database, std::size_t most_in_memory = 10'500'000)
      : database_(database), most_in_memory_(most_in_memory) {}

  // Fills the memory, as the first of the other calls would.
  Status load();
  // Brings the cache from which load() reads up to date, if that is due, and makes a damaged one anew.
  // Call it often, outside of transactions. It never fails, and returns a warning for the log.
  std::optional<std::string> update_packs();
  void suspect_packs() { are_packs_due_ = true; }  // after a failed write

  struct Holder {
    std::optional<Id> request_id;  // memory does not know it
  };
  Result<std::optional<Holder>> holder(const Id& root_id, std::uint64_t serial);

  struct Certificate {
    Id root_id;
    std::uint64_t serial;
    std::uint64_t valid_before;
  };
  // For the approval of this request, in this leaf. A serial that is taken stays with its holder.
  Status take(const Certificate& certificate, const Id& request_id, std::uint64_t leaf);
  Status take_for_ever(const Id& root_id, std::uint64_t serial, const Id& request_id);

  // Frees up to `max_rows` of those that are over by the horizon, and says how many.
  Result<std::size_t> prune(std::uint64_t horizon_s, std::size_t max_rows);

 private:
  friend class Verdicts;  // which reads ahead

  // On a shared database.
  struct Taken {
    std::optional<Id> for_ever_by;  // its row of `serial`
    bool is_live = false;
  };
  using Known = std::map<std::pair<Id, std::uint64_t>, Taken>;
  Taken* known(const Id& root_id, std::uint64_t serial);  // null: it was not read ahead
  Result<Taken> look_up(const Id& root_id, std::uint64_t serial);
  Status take_shared(const Certificate& certificate, const Id& request_id, std::uint64_t leaf);

  // The two highest bytes of a serial choose a bucket, which holds the other six, in any order.
  using Rest = ByteArray<6>;
  using Bucket = std::vector<Rest>;
  using Set = std::array<std::unique_ptr<std::array<Bucket, 256>>, 256>;

  struct Row {
    std::int64_t valid_before;
    std::int64_t leaf;
    Id root_id;
    std::uint64_t serial;
  };

  Status put_live(const Row& row);
  Bucket& bucket_of(const Id& root_id, std::uint64_t serial);
  bool is_live(const Id& root_id, std::uint64_t serial) const;
  void set_live(const Row& row, bool is_present);
  // Before every use of the memory.
  Status settle();

  Database& database_;
  std::size_t most_in_memory_;
  bool is_loaded_ = false;
  bool are_packs_due_ = false;
  Status packs_ = Done{};              // what is wrong with them
  bool has_derived_for_ever_ = false;  // else no derived one is looked for in `serial`
  std::map<Id, Set> live_;             // by root
  std::size_t size_ = 0;
  // Rows written or deleted in a transaction that is not known to be committed. After a roll-back only
  // these are read again: clients can cause one, and reading all would take seconds.
  std::vector<Row> unsure_;
  std::uint64_t begun_ = 0;  // the database's counts at the last settle()
  std::uint64_t rolled_back_ = 0;
  Remembered<Known> known_{database_};
};

}  // namespace quorate::store
