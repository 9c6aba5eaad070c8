// Leaves or texts, one behind the other in one buffer. So they travel in a packed answer to
// `history` (docs/protocol/wire.md, "Packed histories") and stand in an auditor's files, and so a
// node stores the texts of a leaf. Many pass from one place to the next without an object for each.
//
//   leaves   u32 length ‖ leaf, for each
//   texts    raw16 salt ‖ u32 length ‖ text, for each

#pragma once

#include <cstddef>
#include <iterator>
#include <optional>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/ledger/salted_hash.h"

namespace quorate::ledger {

struct TextView {
  Salt salt;
  ByteView text;
};

// What stands behind a salted hash. Where the record has the text's own hash, the salt is zeros.
struct Text {
  Salt salt{};
  Bytes text;

  // NOLINTNEXTLINE(google-explicit-constructor): as Bytes become a ByteView
  operator TextView() const { return {salt, text}; }
  friend bool operator==(const Text&, const Text&) = default;
};

// Always of whole items. An `Item` is a view, and valid until the pack is changed.
template <typename Item>
class Packed {
 public:
  class Iterator {
   public:
    using iterator_category = std::input_iterator_tag;
    using value_type = Item;
    using difference_type = std::ptrdiff_t;
    using pointer = void;
    using reference = Item;

    Iterator() = default;
    Item operator*() const { return *item_; }
    Iterator& operator++() {
      item_ = take_first(rest_);
      return *this;
    }
    Iterator operator++(int) {
      const Iterator before = *this;
      ++*this;
      return before;
    }
    friend bool operator==(const Iterator& left, const Iterator& right) {
      return left.item_.has_value() == right.item_.has_value() &&
             left.rest_.size() == right.rest_.size();
    }

   private:
    friend class Packed;
    explicit Iterator(ByteView all) : rest_(all), item_(take_first(rest_)) {}
    ByteView rest_;             // behind the item
    std::optional<Item> item_;  // none at the end
  };

  // Moves `rest` behind its first item. Nothing, and `rest` stays, if that is not there in whole.
  static std::optional<Item> take_first(ByteView& rest);

  Packed() = default;
  // Of Bytes, or of Text.
  template <typename Items>
  static Packed of(const Items& items) {
    Packed packed;
    for (const auto& item : items) packed.add(item);
    return packed;
  }

  // None of these takes a view into this very pack.
  void add(Item item);
  void add_all(const Packed& more);
  // What bytes() gave. Fails with `malformed`, and adds nothing, if the last item is cut short.
  Status add_encoded(ByteView encoded);
  // Drops the items behind so many.
  void keep_first(std::size_t count);
  void reserve(std::size_t bytes) { bytes_.reserve(bytes); }

  const Bytes& bytes() const { return bytes_; }
  std::size_t size() const { return size_; }  // in items
  bool empty() const { return size_ == 0; }
  Iterator begin() const { return Iterator(bytes_); }
  Iterator end() const { return {}; }

  friend bool operator==(const Packed&, const Packed&) = default;

 private:
  Bytes bytes_;
  std::size_t size_ = 0;
};

using PackedLeaves = Packed<ByteView>;
using PackedTexts = Packed<TextView>;
extern template class Packed<ByteView>;
extern template class Packed<TextView>;

// Copies, an object for each.
std::vector<Bytes> unpacked(const PackedLeaves& leaves);
std::vector<Text> unpacked(const PackedTexts& texts);

}  // namespace quorate::ledger
