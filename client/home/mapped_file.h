// A file of any size as bytes, of which only those are read that are looked at.

#pragma once

#include <memory>

#include "client/home/file.h"
#include "crypto/base/bytes.h"

namespace quorate::home {

class MappedFile {
 public:
  // `io` unless it is a regular file that can be read.
  [[nodiscard]] static Result<MappedFile> open(const Path& path);
  ByteView bytes() const { return {static_cast<const std::uint8_t*>(start_.get()), size_}; }
  // Gives back the memory of what was looked at. The bytes stay as they are.
  void release_pages() const;

 private:
  std::shared_ptr<void> start_;
  std::size_t size_ = 0;
};

}  // namespace quorate::home
