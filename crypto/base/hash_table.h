// A hash table for keys that an attacker may choose. It resists hash flooding by using SipHash
// under a per-process key. That makes the order of entries differ between runs, so the table offers
// no iteration, and deterministic cores can safely use it.

#pragma once

#include <unordered_map>
#include <utility>

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"

namespace quorate {

// Draws the process's SipHash key. Call it at the start of `main()`, while all tables are empty and
// no other thread runs. Without this call the key is all zeros, which is acceptable only if no
// untrusted party fills the program's tables.
void draw_key_of_hash_tables(Entropy& entropy);

struct KeyedHash {
  std::size_t operator()(ByteView bytes) const;
  std::size_t operator()(std::string_view text) const { return (*this)(bytes_of(text)); }
};

// `Key` must be a sequence of bytes or characters. A pointer to a value remains valid until that
// value is erased.
template <typename Key, typename Value>
class HashTable {
 public:
  // Returns null if the key is absent.
  Value* find(const Key& key) {
    const auto found = all_.find(key);
    return found == all_.end() ? nullptr : &found->second;
  }
  const Value* find(const Key& key) const {
    const auto found = all_.find(key);
    return found == all_.end() ? nullptr : &found->second;
  }
  // Inserts the value and returns its address. If the key exists, returns null and changes nothing.
  Value* add(const Key& key, Value value) {
    const auto [entry, is_new] = all_.emplace(key, std::move(value));
    return is_new ? &entry->second : nullptr;
  }
  void erase(const Key& key) { all_.erase(key); }
  // Erases the values for which `should_erase` returns true. The predicate may modify its argument,
  // but must have no effect that depends on the order in which values are visited.
  template <typename Condition>
  void erase_if(Condition should_erase) {
    for (auto entry = all_.begin(); entry != all_.end();)
      entry = should_erase(entry->second) ? all_.erase(entry) : std::next(entry);
  }
  std::size_t size() const { return all_.size(); }

 private:
  std::unordered_map<Key, Value, KeyedHash> all_;
};

}  // namespace quorate
