// Sorts more data than fits in memory. `Sorted` is the interface for typed values. It packs them
// into rows of bytes for `Sorter`, which spills sorted runs to a `ScratchFile`.

#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <type_traits>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/invariant.h"
#include "crypto/base/result.h"
#include "platform/os/open_file.h"

namespace quorate::containers {

// Where things go that don't fit in memory.
struct Capacity {
  // It should be on a disk. Where it can't be written to, /var/tmp stands in. Without a folder
  // everything stays in memory, and there is no I/O.
  std::string folder = {};
  std::size_t memory = std::size_t{32} << 20;  // in bytes, for each user of this room

  // For the lesser of several users.
  Capacity quarter() const { return {folder, memory / 4}; }
};

// An append-only sequence of bytes that can be read at any offset. The bytes stay in memory while
// they are few, and then move to a file. The file has no name, so the system frees it however the
// process ends.
class ScratchFile {
 public:
  explicit ScratchFile(Capacity capacity = {}) : capacity_(std::move(capacity)) {}

  // Both fail with `io`, in words that name the folder.
  Status append(ByteView bytes);
  // Fills `out`, which must not reach beyond size().
  Status read(std::uint64_t offset, std::span<std::uint8_t> out) const;

  std::uint64_t size() const { return written_ + newest_.size(); }

 private:
  Status create();

  Capacity capacity_;
  OpenFile file_;
  std::uint64_t written_ = 0;
  Bytes newest_;  // what follows the file's bytes
};

// Sorts rows of bytes in `memcmp()` order. Rows that exceed `Capacity::memory` go to a scratch file
// in sorted runs, which are merged whenever the rows are read.
class Sorter {
 public:
  explicit Sorter(Capacity capacity = {});

  // After a failure it drops rows, and status() and each() report that failure.
  void add(ByteView row);
  Status status() const;
  std::uint64_t size() const { return size_; }

  // Calls `callback` with every row in order, until it fails. The rows may be read more than once.
  // A row is valid only during its callback, which must not add to this sorter. Fails with `io`.
  Status each(const std::function<Status(ByteView row)>& callback) const;

 private:
  struct Position {
    std::uint64_t prefix;  // the row's first bytes, which decide most comparisons
    std::size_t offset;
    std::size_t size;
  };
  // Reading sorts and writes out, which changes none of the rows.
  struct State {
    ScratchFile file;
    std::vector<std::uint64_t> ends = {};  // of the runs in the file
    Bytes rows = {};                       // that are in no run yet
    std::vector<Position> positions = {};
    std::optional<Error> failure = {};
  };

  ByteView row_at(const Position& position) const;
  void sort_rows() const;
  void write_run() const;
  Status merge(const std::function<Status(ByteView row)>& callback) const;

  Capacity capacity_;
  mutable State state_;
  std::uint64_t size_ = 0;
};

namespace packing {

template <typename T>
concept Number = std::is_integral_v<T> || std::is_enum_v<T>;
template <typename T>
concept Optional = requires(T value) { value.has_value(); };
template <typename T>
concept Array = requires { std::tuple_size<T>::value; };
template <typename T>
concept Range = requires(T value) { value.begin(); };

template <typename T>
void pack(Bytes& out, const T& value) {
  if constexpr (Number<T>) {
    ByteArray<sizeof(T)> bytes;
    for (std::size_t i = 0; i < sizeof(T); ++i)
      bytes[sizeof(T) - 1 - i] =
          static_cast<std::uint8_t>(static_cast<std::uint64_t>(value) >> (8 * i));
    append(out, bytes);
  } else if constexpr (Optional<T>) {
    pack(out, value.has_value());
    if (value) pack(out, *value);
  } else if constexpr (Array<T>) {
    append(out, value);
  } else if constexpr (Range<T>) {
    pack(out, static_cast<std::uint32_t>(value.size()));
    if constexpr (std::is_same_v<T, std::string>) {
      append(out, bytes_of(value));
    } else {
      for (const auto& item : value) pack(out, item);
    }
  } else {
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): the fields are only read
    const auto fields = spilled_fields(const_cast<T&>(value));
    std::apply([&](const auto&... field) { (pack(out, field), ...); }, fields);
  }
}

inline ByteView cut(ByteView& in, std::size_t size) {
  QUORATE_INVARIANT(size <= in.size());
  const ByteView first = in.first(size);
  in = in.subspan(size);
  return first;
}

// `value` is empty.
template <typename T>
void unpack(ByteView& in, T& value) {
  if constexpr (Number<T>) {
    std::uint64_t number = 0;
    for (const std::uint8_t byte : cut(in, sizeof(T))) number = number << 8U | byte;
    value = static_cast<T>(number);
  } else if constexpr (Optional<T>) {
    if (cut(in, 1).front() == 0) return;
    value = typename T::value_type{};
    unpack(in, *value);
  } else if constexpr (Array<T>) {
    // g++ 12 would copy a span byte by byte.
    std::copy_n(cut(in, value.size()).data(), value.size(), value.data());
  } else if constexpr (Range<T>) {
    std::uint32_t count = 0;
    unpack(in, count);
    if constexpr (std::is_same_v<T, std::string>) {
      value = text_of(cut(in, count));
    } else {
      for (; count > 0; --count) {
        typename T::value_type item{};
        unpack(in, item);
        value.insert(value.end(), std::move(item));
      }
    }
  } else {
    std::apply([&](auto&... field) { (unpack(in, field), ...); }, spilled_fields(value));
  }
}

}  // namespace packing

// Stores any number of values and returns them in the order of their keys. Values with equal keys
// keep the order in which they were added.
//
//   Sorted<Song> songs(capacity);
//   songs.add(song, song.year, song.id);  // the key has zero or more parts
//   QUORATE_CHECK(songs.each([](Song song) { ... }));
//
// The parts of a key are unsigned numbers, enums and byte arrays, and must have the same types for
// all values. A value may consist of those types, bools, strings, vectors, sets, optionals, and
// structs for which a function like this is declared:
//
//   inline auto spilled_fields(Song& song) { return std::tie(song.year, song.id, song.title); }
//
// The packed bytes are private to this process. They are not a stable format.
template <typename Value>
class Sorted {
 public:
  Sorted() = default;
  explicit Sorted(Capacity capacity) : sorter_(std::move(capacity)) {}

  // A failure shows in status() and each().
  template <typename... Parts>
  void add(const Value& value, const Parts&... key) {
    pack_row(value, key...);
    sorter_.add(row_);
  }

  // Replaces `add()`, for all values, if the key's parts are also the first of `spilled_fields()`,
  // in the same order. They are then stored only once. Any other key breaks an invariant.
  template <typename... Parts>
  void add_by_first(const Value& value, const Parts&... key) {
    pack_row(value, key...);
    shared_size_ = key_size_ - sizeof(std::uint64_t);
    QUORATE_INVARIANT(key_size_ + shared_size_ <= row_.size());
    const auto again = std::span(row_).subspan(key_size_, shared_size_);
    QUORATE_INVARIANT(std::ranges::equal(again, std::span(row_).first(shared_size_)));
    const auto at = row_.begin() + static_cast<std::ptrdiff_t>(key_size_);
    row_.erase(at, at + std::ssize(again));
    sorter_.add(row_);
  }

  Status status() const { return sorter_.status(); }
  std::uint64_t size() const { return sorter_.size(); }
  bool empty() const { return size() == 0; }

  // As Sorter::each(). `callback` returns nothing or a Status.
  template <typename Take>
  Status each(const Take& callback) const {
    Bytes whole;
    return sorter_.each([&](ByteView row) -> Status {
      const ByteView shared = row.first(shared_size_);
      row = row.subspan(key_size_);
      if (!shared.empty()) {
        whole.assign(shared.begin(), shared.end());
        append(whole, row);
        row = whole;
      }
      Value value{};
      packing::unpack(row, value);
      if constexpr (std::is_void_v<std::invoke_result_t<const Take&, Value>>) {
        callback(std::move(value));
        return Done{};
      } else {
        return callback(std::move(value));
      }
    });
  }

 private:
  template <typename... Parts>
  void pack_row(const Value& value, const Parts&... key) {
    row_.clear();
    (packing::pack(row_, key), ...);
    packing::pack(row_, sorter_.size());
    key_size_ = row_.size();
    packing::pack(row_, value);
  }

  Sorter sorter_;
  Bytes row_;
  std::size_t key_size_ = 0;
  std::size_t shared_size_ = 0;  // the key's first bytes, which are also the value's
};

}  // namespace quorate::containers
