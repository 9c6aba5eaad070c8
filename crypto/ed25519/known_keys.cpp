#include "crypto/ed25519/known_keys.h"

#include <map>
#include <string>

namespace quorate::ed25519 {

namespace {

// At most 8 MiB a thread. Beyond, all are forgotten: those in use are soon back.
constexpr std::size_t most_known_keys = 256;
// A table costs what it saves in so many verifications.
constexpr unsigned uses_before_table = 4;

struct KnownKey {
  vartime::Decoded negative;
  unsigned uses = 0;
  std::shared_ptr<const vartime::Table> table{};
};

KnownKey* known_key(const vartime::Encoding& key) {
  thread_local std::map<std::string, KnownKey, std::less<>> known;
  if (const auto found = known.find(text_of(key)); found != known.end()) return &found->second;
  std::optional<vartime::Decoded> point = vartime::fastest_curve().decode(key);
  if (!point || vartime::fastest_curve().has_small_order(*point)) return nullptr;
  point->encoding[31] ^= 0x80;
  if (known.size() == most_known_keys) known.clear();
  return &known.emplace(text_of(key), KnownKey{*point}).first->second;
}

}  // namespace

vartime::Term base_term(const ByteArray<32>& scalar) {
  static const vartime::Decoded base = [] {
    vartime::Encoding four_fifths;
    four_fifths.fill(0x66);
    four_fifths[0] = 0x58;
    return *vartime::fastest_curve().decode(four_fifths);
  }();
  static const auto table = vartime::fastest_curve().table_of(base);
  return {scalar, base, table.get()};
}

std::optional<vartime::Term> minus_key_term(const ByteArray<32>& scalar,
                                            const vartime::Encoding& key) {
  KnownKey* const known = known_key(key);
  if (known == nullptr) return std::nullopt;
  if (!known->table && ++known->uses > uses_before_table)
    known->table = vartime::fastest_curve().table_of(known->negative);
  return vartime::Term{scalar, known->negative, known->table.get()};
}

bool is_known_as_usable(const vartime::Encoding& key) { return known_key(key) != nullptr; }

}  // namespace quorate::ed25519
