// Tracks the serials in use, so that a root does not give one serial to two SSH certificates.
//
// Every new certificate needs a lookup and an insert. Most serials are derived from a hash, so an
// index on them would cost each verdict a write to a random database page. Serials are therefore
// stored in two ways:
//
// - Serials below 2^48, which a requester can choose, go into the table `serial` with their request
//   id, and stay there permanently. So do all serials from before layout 4.
// - Derived serials go into the table `live`, which is ordered by certificate expiry, and are
//   pruned `retention_s` after that expiry. Lookups use an in-memory set, at about seven bytes per
//   serial.
//
// The set holds at most 10.5 million serials. While it is full, derived serials also go into
// `serial`. Once that table has a serial of 2^48 or more, every new certificate costs a query
// there.
//
// A shared database has an index on `live` instead of the set. Memory then holds only what
// `Verdicts::read_ahead()` has fetched since the replica took the server's lock.
//
// Call `holder()` to detect a conflict, and then `take()`. Writes must run inside the caller's
// transaction. A rollback also undoes their effect on the in-memory set.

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
  // How long a row of `live` is retained after its certificate expires. This exceeds the time in
  // which the request can be replayed.
  static constexpr std::uint64_t retention_s = std::uint64_t{8} * 86'400;
  static constexpr std::uint64_t first_derived = std::uint64_t{1} << 48;

  explicit Serials(sql::Database& database, std::size_t max_in_memory = 10'500'000)
      : database_(database), max_in_memory_(max_in_memory) {}

  // Builds the in-memory set now. Without this call, the set is built on first use.
  Status load();
  // Updates the packs, the on-disk cache that speeds up `load()`, if an update is due, and rebuilds
  // them if they are damaged. Call it often, outside any transaction. The node works without the
  // cache, so a problem is returned only as a warning for the log.
  std::optional<std::string> update_packs();
  void suspect_packs() { are_packs_due_ = true; }  // Call this after a failed write.

  struct Holder {
    std::optional<Id> request_id;  // Known only for serials in the table `serial`.
  };
  // Returns the holder of the serial, or nothing if the serial is free.
  Result<std::optional<Holder>> holder(const Id& root_id, std::uint64_t serial);

  struct Certificate {
    Id root_id;
    std::uint64_t serial;
    std::uint64_t valid_before;
  };
  // Reserves the serial for the request that is approved in `leaf`. A serial that is already in use
  // keeps its holder, and no error is returned, so the caller must check `holder()` first.
  Status take(const Certificate& certificate, const Id& request_id, std::uint64_t leaf);
  Status take_for_ever(const Id& root_id, std::uint64_t serial, const Id& request_id);

  // Frees up to `max_rows` serials in `live` whose certificates expired more than `retention_s`
  // before the horizon. Returns the number freed.
  Result<std::size_t> prune(std::uint64_t horizon_s, std::size_t max_rows);

 private:
  friend class Verdicts;  // `Verdicts::read_ahead()` fills `known_`.

  // The result of looking up a serial in a shared database.
  struct Taken {
    std::optional<Id> for_ever_by;  // The request id in the table `serial`, if any.
    bool is_live = false;
  };
  using Known = std::map<std::pair<Id, std::uint64_t>, Taken>;
  Taken* known(const Id& root_id, std::uint64_t serial);  // Null if not prefetched.
  Result<Taken> look_up(const Id& root_id, std::uint64_t serial);
  Status take_shared(const Certificate& certificate, const Id& request_id, std::uint64_t leaf);

  // A serial's two highest bytes select a bucket, which stores the other six bytes, unsorted.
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
  // Loads the in-memory set if necessary, and reconciles it with the database after a rollback.
  // Must be called before every use of the set.
  Status settle();

  sql::Database& database_;
  std::size_t max_in_memory_;
  bool is_loaded_ = false;
  bool are_packs_due_ = false;
  Status packs_ = Done{};  // The error from reading or updating the packs, if any.
  // Whether the table `serial` has any serial in the derived range. If it has none, checking a
  // derived serial needs no query.
  bool has_derived_for_ever_ = false;
  std::map<Id, Set> live_;  // The in-memory sets, by root id.
  std::size_t size_ = 0;
  // The rows inserted or deleted by a transaction that is not yet known to have committed. Only
  // these are read again after a rollback. A full reload would take seconds, and clients can cause
  // rollbacks, so it would allow a denial of service.
  std::vector<Row> unsure_;
  // The database's transaction and rollback counters, as they were at the last `settle()`.
  std::uint64_t begun_ = 0;
  std::uint64_t rolled_back_ = 0;
  Remembered<Known> known_{database_};
};

}  // namespace quorate::store
