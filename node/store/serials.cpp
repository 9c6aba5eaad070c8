#include "node/store/serials.h"

#include <algorithm>

#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "node/store/columns.h"
#include "node/store/exactly.h"
#include "node/store/read_rows.h"
#include "node/store/serial_packs.h"

namespace quorate::store {
namespace {

constexpr std::uint64_t leaves_between_packs = 4093;  // a prime, which no rhythm of records avoids

std::size_t byte_of_serial(std::uint64_t serial, unsigned place) {
  return (serial >> (56 - 8 * place)) & 0xff;
}

ByteArray<6> rest_of_serial(std::uint64_t serial) {
  ByteArray<6> rest{};
  for (unsigned place = 0; place < rest.size(); ++place)
    rest[place] = static_cast<std::uint8_t>(byte_of_serial(serial, place + 2));
  return rest;
}

}  // namespace

Serials::Bucket& Serials::bucket_of(const Id& root_id, std::uint64_t serial) {
  auto& buckets = live_[root_id][byte_of_serial(serial, 0)];
  if (!buckets) buckets = std::make_unique<std::array<Bucket, 256>>();
  return (*buckets)[byte_of_serial(serial, 1)];
}

bool Serials::is_live(const Id& root_id, std::uint64_t serial) const {
  const auto set = live_.find(root_id);
  if (set == live_.end()) return false;
  const auto& buckets = set->second[byte_of_serial(serial, 0)];
  if (!buckets) return false;
  const Bucket& bucket = (*buckets)[byte_of_serial(serial, 1)];
  return std::ranges::find(bucket, rest_of_serial(serial)) != bucket.end();
}

void Serials::set_live(const Row& row, bool is_there) {
  Bucket& bucket = bucket_of(row.root_id, row.serial);
  const Rest rest = rest_of_serial(row.serial);
  const auto place = std::ranges::find(bucket, rest);
  if ((place != bucket.end()) == is_there) return;
  if (is_there) {
    // A vector that doubles would waste up to half of the memory.
    if (bucket.size() == bucket.capacity()) bucket.reserve(bucket.size() + bucket.size() / 16 + 4);
    bucket.push_back(rest);
    ++size_;
  } else {
    bucket.erase(place);
    if (bucket.size() < bucket.capacity() / 4) bucket.shrink_to_fit();
    --size_;
  }
}

Status Serials::load() {
  if (database_.server() != nullptr) return Done{};
  is_loaded_ = false;
  live_.clear();
  unsure_.clear();
  size_ = 0;
  QUORATE_TRY(Query derived, database_.query("SELECT 1 FROM serial WHERE serial < 0 OR"
                                             " serial >= ?1 LIMIT 1"));
  QUORATE_TRY(has_derived_for_ever_, derived.bind(1, as_bits(first_derived)).step());
  derived.reset();
  QUORATE_TRY(serial_packs::Parts all, serial_packs::read(database_));
  std::array<std::vector<std::uint64_t>, 256> groups;  // of one part, each for a bucket
  for (auto& [root_id, parts] : all) {
    for (auto& part : parts) {
      size_ += part.size();
      for (const std::uint64_t serial : std::exchange(part, {}))
        groups[byte_of_serial(serial, 1)].push_back(serial);
      for (std::vector<std::uint64_t>& group : groups) {
        if (group.empty()) continue;
        Bucket& bucket = bucket_of(root_id, group.front());
        bucket.resize(group.size());
        std::ranges::transform(group, bucket.begin(), rest_of_serial);
        group.clear();
      }
    }
  }
  is_loaded_ = true;
  return database_.is_in_transaction() ? serial_packs::update(database_, size_) : Done{};
}

Status Serials::settle() {
  if (!is_loaded_) QUORATE_CHECK(load());
  const bool was_rolled_back = rolled_back_ != database_.rolled_back();
  if (was_rolled_back && !unsure_.empty() && !QUORATE_PLANTED(serials_survive_rollback)) {
    QUORATE_REACHED("serials: read again after a roll-back");
    QUORATE_TRY(Query query, database_.query("SELECT 1 FROM live WHERE valid_before = ?1 AND"
                                             " leaf = ?2 AND root_id = ?3 AND serial = ?4"));
    // In two rounds, since one serial may have been freed and taken again.
    for (const Row& row : unsure_) set_live(row, false);
    for (const Row& row : unsure_) {
      query.bind(1, row.valid_before).bind(2, row.leaf).bind(3, row.root_id);
      QUORATE_TRY(const bool is_there, query.bind(4, as_bits(row.serial)).step());
      query.reset();
      if (is_there) set_live(row, true);
    }
  }
  if (was_rolled_back || begun_ != database_.begun()) unsure_.clear();
  begun_ = database_.begun();
  rolled_back_ = database_.rolled_back();
  return Done{};
}

Serials::Taken* Serials::known(const Id& root_id, std::uint64_t serial) {
  Known& all = known_.get();
  const auto found = all.find({root_id, serial});
  return found == all.end() ? nullptr : &found->second;
}

Result<Serials::Taken> Serials::look_up(const Id& root_id, std::uint64_t serial) {
  if (const Taken* const taken = known(root_id, serial)) return *taken;
  QUORATE_TRY(
      Query query,
      database_.query("SELECT request_id FROM serial WHERE root_id = ?1 AND serial = ?2"
                      " UNION ALL SELECT NULL FROM live WHERE root_id = ?1 AND serial = ?2"));
  query.bind(1, root_id).bind(2, as_bits(serial));
  for (Taken taken;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return taken;
    if (query.is_null(0)) {
      taken.is_live = true;
    } else {
      QUORATE_TRY(taken.for_ever_by, exactly<32>(query.view(0)));
    }
  }
}

Result<std::optional<Serials::Holder>> Serials::holder(const Id& root_id, std::uint64_t serial) {
  if (database_.server() != nullptr) {
    QUORATE_TRY(const Taken taken, look_up(root_id, serial));
    if (!taken.for_ever_by && !taken.is_live) return std::optional<Holder>();
    return std::optional<Holder>(Holder{taken.for_ever_by});
  }
  QUORATE_CHECK(settle());
  if (serial < first_derived || has_derived_for_ever_) {
    QUORATE_TRY(Query query, database_.query("SELECT request_id FROM serial WHERE root_id = ?1 AND"
                                             " serial = ?2"));
    QUORATE_TRY(const bool has_row, query.bind(1, root_id).bind(2, as_bits(serial)).step());
    if (has_row) {
      QUORATE_TRY(const Id request_id, exactly<32>(query.view(0)));
      return std::optional<Holder>(Holder{request_id});
    }
  }
  if (!is_live(root_id, serial)) return std::optional<Holder>();
  return std::optional<Holder>(Holder{std::nullopt});
}

Status Serials::put_live(const Row& row) {
  QUORATE_TRY(Query query, database_.query("INSERT INTO live (valid_before, leaf, root_id, serial)"
                                           " VALUES (?1, ?2, ?3, ?4)"));
  query.bind(1, row.valid_before).bind(2, row.leaf).bind(3, row.root_id);
  return query.bind(4, as_bits(row.serial)).run();
}

Status Serials::take_shared(const Certificate& certificate, const Id& request_id,
                            std::uint64_t leaf) {
  const auto& [root_id, serial, valid_before] = certificate;
  if (serial < first_derived) return take_for_ever(root_id, serial, request_id);
  QUORATE_TRY(const Taken before, look_up(root_id, serial));
  if (before.is_live || before.for_ever_by) return Done{};
  QUORATE_CHECK(put_live({as_time(valid_before), as_bits(leaf), root_id, serial}));
  if (Taken* const taken = known(root_id, serial)) taken->is_live = true;
  return Done{};
}

Status Serials::take(const Certificate& certificate, const Id& request_id, std::uint64_t leaf) {
  if (database_.server() != nullptr) return take_shared(certificate, request_id, leaf);
  QUORATE_CHECK(settle());
  if (is_live(certificate.root_id, certificate.serial)) return Done{};
  if (certificate.serial < first_derived || size_ >= most_in_memory_)
    return take_for_ever(certificate.root_id, certificate.serial, request_id);
  const Row row{as_time(certificate.valid_before), as_bits(leaf), certificate.root_id,
                certificate.serial};
  QUORATE_CHECK(put_live(row));
  unsure_.push_back(row);
  set_live(row, true);
  return leaf % leaves_between_packs == 0 ? serial_packs::update(database_, size_) : Done{};
}

Status Serials::take_for_ever(const Id& root_id, std::uint64_t serial, const Id& request_id) {
  if (serial >= first_derived) has_derived_for_ever_ = true;
  QUORATE_TRY(Query query,
              database_.query("INSERT INTO serial (root_id, serial, request_id)"
                              " VALUES (?1, ?2, ?3) ON CONFLICT (root_id, serial) DO NOTHING"));
  QUORATE_CHECK(query.bind(1, root_id).bind(2, as_bits(serial)).bind(3, request_id).run());
  Taken* const taken = known(root_id, serial);
  if (taken != nullptr && !taken->for_ever_by) taken->for_ever_by = request_id;
  return Done{};
}

Result<std::size_t> Serials::prune(std::uint64_t horizon_s, std::size_t most) {
  if (horizon_s <= kept_s) return std::size_t{0};
  const bool is_shared = database_.server() != nullptr;
  if (!is_shared) QUORATE_CHECK(settle());
  QUORATE_TRY(Query due,
              database_.query("SELECT valid_before, leaf, root_id, serial FROM live WHERE"
                              " valid_before < ?1 ORDER BY valid_before, leaf LIMIT ?2"));
  due.bind(1, as_time(horizon_s - kept_s)).bind(2, as_time(most));
  const auto read = [](const Query& row) -> Result<Row> {
    QUORATE_TRY(const Id root_id, exactly<32>(row.view(2)));
    return Row{row.integer(0), row.integer(1), root_id, static_cast<std::uint64_t>(row.integer(3))};
  };
  QUORATE_TRY(const std::vector<Row> rows, read_rows<Row>(due, read));
  if (rows.empty()) return std::size_t{0};
  QUORATE_TRY(Query query,
              database_.query("DELETE FROM live WHERE (valid_before, leaf) <= (?1, ?2)"));
  QUORATE_CHECK(query.bind(1, rows.back().valid_before).bind(2, rows.back().leaf).run());
  if (is_shared) {
    known_.forget();
    return rows.size();
  }
  for (const Row& row : rows) {
    unsure_.push_back(row);
    set_live(row, false);
  }
  return rows.size();
}

}  // namespace quorate::store
