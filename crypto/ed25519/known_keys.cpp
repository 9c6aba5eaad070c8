#include "crypto/ed25519/known_keys.h"

#include <algorithm>

#include "crypto/base/hash_table.h"

namespace quorate::ed25519 {

namespace {

// These limits bound the cache to about 36 MiB per thread. It reaches that size only if this many
// keys are used repeatedly.
constexpr std::size_t max_known_keys = 4096;
constexpr std::size_t max_large_tables = 128;
// Break-even points: building a table costs as much as it saves in this many verifications.
constexpr unsigned uses_before_small_table = 3;
constexpr unsigned uses_before_large_table = 63;

struct KnownKey {
  vartime::Decoded negative;
  unsigned uses = 0;  // recent uses, capped at `uses_before_large_table` + 1
  bool has_large_table = false;
  std::shared_ptr<const vartime::Table> table{};
};

std::optional<vartime::Decoded> decode_usable(const vartime::Encoding& key) {
  const std::optional<vartime::Decoded> point = vartime::fastest_curve().decode(key);
  if (!point || vartime::fastest_curve().has_small_order(*point)) return std::nullopt;
  return point;
}

class KnownKeys {
 public:
  // Returns the key's cache entry, or null if the key is unusable. Counts the use, and builds a
  // table once the key has been used often enough.
  const KnownKey* use(const vartime::Encoding& key) {
    KnownKey* known = keys_.find(key);
    if (known == nullptr) {
      std::optional<vartime::Decoded> point = decode_usable(key);
      if (!point) return nullptr;
      // Flipping the sign bit negates the point. Verification needs -A.
      point->encoding[31] ^= 0x80;
      if (keys_.size() == max_known_keys) forget_rare_ones();
      known = keys_.add(key, {*point});
    }
    known->uses = std::min(known->uses, uses_before_large_table) + 1;
    const vartime::Curve& curve = vartime::fastest_curve();
    if (known->uses > uses_before_large_table && !known->has_large_table &&
        large_tables_ < max_large_tables) {
      known->table = curve.table_of(known->negative, vartime::TableSize::large);
      known->has_large_table = true;
      ++large_tables_;
    } else if (known->uses > uses_before_small_table && !known->table) {
      known->table = curve.table_of(known->negative, vartime::TableSize::small);
    }
    return known;
  }

  // Validates a key without adding it to `keys_`. Most such keys are certificate subjects that
  // never recur after issuance. They get a small separate cache, so that they cannot evict keys
  // that verify signatures.
  bool is_usable(const vartime::Encoding& key) {
    std::optional<vartime::Encoding>& slot = usable_[key[0]];
    if (slot == key || keys_.find(key) != nullptr) return true;
    if (!decode_usable(key)) return false;
    slot = key;
    return true;
  }

 private:
  // Halves all use counts and evicts the keys that reach zero, until a quarter of the cache is
  // free. A flood of single-use keys therefore does not evict keys that are in frequent use.
  void forget_rare_ones() {
    while (keys_.size() > max_known_keys / 4 * 3) {
      keys_.erase_if([this](KnownKey& known) {
        known.uses /= 2;
        if (known.uses == 0 && known.has_large_table) --large_tables_;
        return known.uses == 0;
      });
    }
  }

  HashTable<vartime::Encoding, KnownKey> keys_;
  std::size_t large_tables_ = 0;
  std::vector<std::optional<vartime::Encoding>> usable_ =  // indexed by the key's first byte
      std::vector<std::optional<vartime::Encoding>>(256);
};

KnownKeys& keys_of_this_thread() {
  thread_local KnownKeys keys;
  return keys;
}

}  // namespace

vartime::Term base_term(const ByteArray<32>& scalar) {
  static const vartime::Decoded base = [] {
    vartime::Encoding four_fifths;
    four_fifths.fill(0x66);
    four_fifths[0] = 0x58;
    return *vartime::fastest_curve().decode(four_fifths);
  }();
  static const auto table = vartime::fastest_curve().table_of(base, vartime::TableSize::large);
  return {scalar, base, table.get()};
}

std::optional<vartime::Term> minus_key_term(const ByteArray<32>& scalar,
                                            const vartime::Encoding& key) {
  const KnownKey* const known = keys_of_this_thread().use(key);
  if (known == nullptr) return std::nullopt;
  return vartime::Term{scalar, known->negative, known->table.get()};
}

bool is_known_as_usable(const vartime::Encoding& key) {
  return keys_of_this_thread().is_usable(key);
}

}  // namespace quorate::ed25519
