#include "proto/ledger/packed.h"

#include <algorithm>
#include <limits>
#include <type_traits>

#include "crypto/base/invariant.h"

namespace quorate::ledger {
namespace {

// Not with encoding::Reader and Writer: this runs several times for each record of a pull, a pack
// is cut and used again, and a stretch of a file may well end in the middle of an item.
constexpr std::size_t length_size = 4;

template <typename Item>
constexpr bool has_salt = std::is_same_v<Item, TextView>;

template <typename Item>
constexpr std::size_t head_size = (has_salt<Item> ? sizeof(Salt) : 0) + length_size;

void append_with_length(Bytes& out, ByteView bytes) {
  QUORATE_INVARIANT(bytes.size() <= std::numeric_limits<std::uint32_t>::max());
  for (std::size_t shift = 8 * length_size; shift > 0; shift -= 8)
    out.push_back(static_cast<std::uint8_t>(bytes.size() >> (shift - 8)));
  append(out, bytes);
}

}  // namespace

template <typename Item>
std::optional<Item> Packed<Item>::take_first(ByteView& rest) {
  if (rest.size() < head_size<Item>) return std::nullopt;
  const ByteView head = rest.first(head_size<Item>);
  std::size_t length = 0;
  for (const std::uint8_t byte : head.last(length_size)) length = length << 8U | byte;
  if (length > rest.size() - head.size()) return std::nullopt;
  const ByteView body = rest.subspan(head.size(), length);
  rest = rest.subspan(head.size() + length);
  if constexpr (has_salt<Item>) {
    TextView text{{}, body};
    std::ranges::copy(head.first(sizeof(Salt)), text.salt.begin());
    return text;
  } else {
    return body;
  }
}

template <typename Item>
void Packed<Item>::add(Item item) {
  if constexpr (has_salt<Item>) {
    append(bytes_, item.salt);
    append_with_length(bytes_, item.text);
  } else {
    append_with_length(bytes_, item);
  }
  ++size_;
}

template <typename Item>
void Packed<Item>::add_all(const Packed& more) {
  append(bytes_, more.bytes_);
  size_ += more.size_;
}

template <typename Item>
Status Packed<Item>::add_encoded(ByteView encoded) {
  ByteView rest = encoded;
  std::size_t count = 0;
  while (take_first(rest)) ++count;
  if (!rest.empty()) {
    return fail(Code::malformed, has_salt<Item> ? "the last of the packed texts is cut short"
                                                : "the last of the packed leaves is cut short");
  }
  append(bytes_, encoded);
  size_ += count;
  return Done{};
}

template <typename Item>
void Packed<Item>::keep_first(std::size_t count) {
  if (count >= size_) return;
  ByteView rest = bytes_;
  for (std::size_t i = 0; i < count; ++i) take_first(rest);
  bytes_.resize(bytes_.size() - rest.size());
  size_ = count;
}

template class Packed<ByteView>;
template class Packed<TextView>;

std::vector<Bytes> unpacked(const PackedLeaves& leaves) {
  std::vector<Bytes> all;
  all.reserve(leaves.size());
  for (const ByteView leaf : leaves) all.emplace_back(leaf.begin(), leaf.end());
  return all;
}

std::vector<Text> unpacked(const PackedTexts& texts) {
  std::vector<Text> all;
  all.reserve(texts.size());
  for (const TextView text : texts)
    all.push_back({text.salt, Bytes(text.text.begin(), text.text.end())});
  return all;
}

}  // namespace quorate::ledger
