// A hash table for keys that strangers choose. It hashes by SipHash under a key of the process,
// so nobody can aim at one bucket. Its order differs from run to run, and so it can't be walked: a core
// may use it.

#pragma once

#include <unordered_map>
#include <utility>

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"

namespace quorate {

// First in main(), while no table has anything in it and no other thread runs. A program whose tables
// no stranger fills need not call it: the key is then zeros.
void draw_key_of_hash_tables(Entropy& entropy);

struct KeyedHash {
  std::size_t operator()(ByteView bytes) const;
  std::size_t operator()(std::string_view text) const { return (*this)(bytes_of(text)); }
};

// Key is made of bytes or characters. A value stays where it is until it is erased.
template <typename Key, typename Value>
class HashTable {
 public:
  // Null where there is none.
  Value* find(const Key& key) {
    const auto found = all_.find(key);
    return found == all_.end() ? nullptr : &found->second;
  }
  const Value* find(const Key& key) const {
    const auto found = all_.find(key);
    return found == all_.end() ? nullptr : &found->second;
  }
  // Null, and nothing changes, where the key is there already.
  Value* add(const Key& key, Value value) {
    const auto [entry, is_new] = all_.emplace(key, std::move(value));
    return is_new ? &entry->second : nullptr;
  }
  void erase(const Key& key) { all_.erase(key); }
  // `goes` may change the value that it is given, and nothing by which its order of calls would show.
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
