// Sorts rows of bytes as memcmp() orders them. What exceeds the room's memory goes to a scratch file
// in sorted runs, which are merged whenever the rows are read. sorted.h is the same for values.

#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "platform/containers/scratch_file.h"

namespace quorate::spill {

class Sorter {
 public:
  explicit Sorter(Room room = {});

  // After a failure it drops rows, and status() and each() report that failure.
  void add(ByteView row);
  [[nodiscard]] Status status() const;
  std::uint64_t size() const { return size_; }

  // Calls `take` with every row in order, until it fails. It may be called again. A row is valid
  // during its call, in which nothing may be added to this sorter. Fails with `io`.
  [[nodiscard]] Status each(const std::function<Status(ByteView row)>& take) const;

 private:
  struct Place {
    std::uint64_t prefix;  // the row's first bytes, which decide most comparisons
    std::size_t offset;
    std::size_t size;
  };
  // Reading sorts and writes out, which changes none of the rows.
  struct State {
    ScratchFile file;
    std::vector<std::uint64_t> ends = {};  // of the runs in the file
    Bytes rows = {};                       // that are in no run yet
    std::vector<Place> places = {};
    std::optional<Error> failure = {};
  };

  ByteView row_at(const Place& place) const;
  void sort_rows() const;
  void write_run() const;
  [[nodiscard]] Status merge(const std::function<Status(ByteView row)>& take) const;

  Room room_;
  mutable State state_;
  std::uint64_t size_ = 0;
};

}  // namespace quorate::spill
