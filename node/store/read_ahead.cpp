// The part of verdicts.h that reads the keys of a batch at once.

#include <algorithm>
#include <string>

#include "node/store/columns.h"
#include "node/store/exactly.h"
#include "node/store/texts.h"
#include "node/store/verdicts.h"

namespace quorate::store {
namespace {

// Numbers come as the text of an array, and ids of 32 bytes in a row. Each row that is found names its
// table, and the place of its key, from 1. OFFSET 0 keeps a look-up one: the planner can't make a join
// of it that reads the whole table.
constexpr const char* keys_of_batch =
    "SELECT 1, place, hit.leaf, NULL::bytea FROM unnest(convert_from(?1, 'UTF8')::bigint[],"
    " convert_from(?2, 'UTF8')::bigint[]) WITH ORDINALITY AS k (a, b, place),"
    " LATERAL (SELECT leaf FROM asked WHERE not_after = a AND request = b OFFSET 0) AS hit"
    " UNION ALL SELECT hit.kind, place, 0, hit.request_id"
    " FROM unnest(convert_from(?3, 'UTF8')::bigint[]) WITH ORDINALITY AS k (a, place),"
    " LATERAL (SELECT 2 AS kind, request_id FROM serial"
    " WHERE root_id = substr(?4::bytea, place::int * 32 - 31, 32) AND serial = a"
    " UNION ALL SELECT 3, NULL FROM live"
    " WHERE root_id = substr(?4::bytea, place::int * 32 - 31, 32) AND serial = a OFFSET 0) AS hit"
    " UNION ALL SELECT 4, place, 0, NULL"
    " FROM unnest(convert_from(?5, 'UTF8')::bigint[]) WITH ORDINALITY AS k (a, place),"
    " LATERAL (SELECT 1 FROM spent_nonce"
    " WHERE made = a AND hiding = substr(?6::bytea, place::int * 32 - 31, 32) OFFSET 0) AS hit";
enum FoundIn : std::int64_t { in_asked = 1, in_serial = 2, in_live = 3, in_spent_nonce = 4 };

template <typename Map, typename NumberOf>
std::string array_of_keys(const Map& map, NumberOf number_of) {
  std::string text = "{";
  for (const auto& entry : map) {
    if (text.size() > 1) text += ',';
    text += std::to_string(number_of(entry.first));
  }
  return text + '}';
}

template <typename Map, typename IdOf>
Bytes row_of_keys(const Map& map, IdOf id_of) {
  Bytes ids;
  for (const auto& entry : map) append(ids, id_of(entry.first));
  return ids;
}

// The values of a map by the places of their keys.
template <typename Map>
class ByPlace {
 public:
  using Value = typename Map::mapped_type;
  explicit ByPlace(Map& map) {
    for (auto& entry : map) values_.push_back(&entry.second);
  }
  Result<Value*> at(std::int64_t place) const {
    if (place < 1 || place > std::ssize(values_))
      return fail(Code::io, "the database answered for a key that was not asked for");
    return values_[static_cast<std::size_t>(place - 1)];
  }

 private:
  std::vector<Value*> values_;
};

}  // namespace

Status Verdicts::read_ahead(const Ahead& ahead) {
  if (database_.server() == nullptr) return Done{};
  Known known;
  Serials::Known serials;
  for (const auto& [not_after, request_id] : ahead.requests)
    known.leaves.try_emplace(Asked{as_time(not_after), short_id(request_id)});
  for (const auto& key : ahead.serials) serials.try_emplace(key);
  for (const auto& [made_s, hiding] : ahead.nonces)
    known.is_spent.try_emplace(Nonce{as_time(made_s), hiding}, false);
  if (known.leaves.empty() && serials.empty() && known.is_spent.empty()) return Done{};

  // Nothing is remembered of a reading that failed halfway.
  QUORATE_CHECK(database_.dialect() == Dialect::postgres ? read_at_once(known, serials)
                                                         : read_one_by_one(known, serials));
  known_.get().leaves.merge(known.leaves);
  known_.get().is_spent.merge(known.is_spent);
  serials_.known_.get().merge(serials);
  return Done{};
}

void Verdicts::forget_turn() {
  known_.forget();
  serials_.known_.forget();
}

Status Verdicts::read_at_once(Known& known, Serials::Known& serials) {
  const auto first = [](const auto& key) { return key.first; };
  const auto second = [](const auto& key) { return key.second; };
  QUORATE_TRY(Query query, database_.query(keys_of_batch));
  query.bind(1, array_of_keys(known.leaves, first)).bind(2, array_of_keys(known.leaves, second));
  query.bind(3, array_of_keys(serials, [](const auto& key) { return as_bits(key.second); }));
  query.bind(4, row_of_keys(serials, first));
  query.bind(5, array_of_keys(known.is_spent, first)).bind(6, row_of_keys(known.is_spent, second));

  const ByPlace leaves_at(known.leaves);
  const ByPlace taken_at(serials);
  const ByPlace spent_at(known.is_spent);
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) break;
    const std::int64_t table = query.integer(0);
    const std::int64_t place = query.integer(1);
    if (table == in_asked) {
      QUORATE_TRY(auto* const leaves, leaves_at.at(place));
      leaves->push_back(static_cast<std::uint64_t>(query.integer(2)));
    } else if (table == in_serial) {
      QUORATE_TRY(auto* const taken, taken_at.at(place));
      QUORATE_TRY(taken->for_ever_by, exactly<32>(query.view(3)));
    } else if (table == in_live) {
      QUORATE_TRY(auto* const taken, taken_at.at(place));
      taken->is_live = true;
    } else if (table == in_spent_nonce) {
      QUORATE_TRY(bool* const is_spent, spent_at.at(place));
      *is_spent = true;
    }
  }
  for (auto& [key, leaves] : known.leaves) std::sort(leaves.begin(), leaves.end());
  return Done{};
}

// A shared database in SQLite's dialect is the simulator's, where a statement costs no round trip.
Status Verdicts::read_one_by_one(Known& known, Serials::Known& serials) {
  for (auto& [key, leaves] : known.leaves) {
    QUORATE_TRY(leaves, query_leaves(key));
  }
  for (auto& [key, taken] : serials) {
    QUORATE_TRY(taken, serials_.look_up(key.first, key.second));
  }
  QUORATE_TRY(Query query,
              database_.query("SELECT 1 FROM spent_nonce WHERE made = ?1 AND hiding = ?2"));
  for (auto& [key, is_spent] : known.is_spent) {
    QUORATE_TRY(is_spent, query.bind(1, key.first).bind(2, key.second).step());
    query.reset();
  }
  return Done{};
}

}  // namespace quorate::store
