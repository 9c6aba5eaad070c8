#include "node/store/horizon.h"

#include "node/store/exactly.h"

namespace quorate::store {

Result<std::optional<std::uint64_t>> Horizon::time_ms() {
  QUORATE_TRY(Query query, database_.query("SELECT value FROM fact WHERE name = 'horizon'"));
  QUORATE_TRY(const bool has_row, query.step());
  if (!has_row) return std::optional<std::uint64_t>();
  QUORATE_TRY(const ByteArray<8> big_endian, exactly<8>(query.blob(0)));
  std::uint64_t time = 0;
  for (const std::uint8_t byte : big_endian) time = time << 8 | byte;
  return std::optional(time);
}

Status Horizon::begin_at(std::uint64_t at_ms) {
  QUORATE_TRY(const std::optional<std::uint64_t> before, time_ms());
  // An empty ledger has no last record, and its node has forgotten nothing.
  if (at_ms <= before.value_or(0)) return Done{};
  return put(at_ms);
}

Status Horizon::put(std::uint64_t at_ms) {
  ByteArray<8> big_endian{};
  for (std::size_t i = big_endian.size(); i-- > 0; at_ms >>= 8)
    big_endian[i] = static_cast<std::uint8_t>(at_ms);
  QUORATE_TRY(Query query, database_.query("INSERT INTO fact (name, value) VALUES ('horizon', ?1)"
                                           " ON CONFLICT (name) DO UPDATE SET value = ?1"));
  return query.bind(1, big_endian).run();
}

}  // namespace quorate::store
