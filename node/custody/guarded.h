// Secrets on the ordinary heap can leak through swap, core dumps, forked children and overruns of
// neighbouring buffers. `GuardedMemory` gives a secret its own pages, which are locked into RAM,
// surrounded by guard pages, excluded from core dumps and forked children, and wiped on
// destruction.

#pragma once

#include <cstddef>
#include <span>

#include "crypto/base/bytes.h"

namespace quorate::custody {

// A fixed-size buffer of guarded memory. Each buffer costs at least four pages of address space and
// about 30 µs, so use a few large buffers rather than, say, one per nonce.
class GuardedMemory {
 public:
  // Allocates `size` zeroed bytes, and aborts the process if the allocation fails. A failure to
  // lock the pages is not detected here; `check_memory_lock()` (memory.h) tests for that at
  // startup.
  explicit GuardedMemory(std::size_t size);
  GuardedMemory(GuardedMemory&& other) noexcept;
  GuardedMemory& operator=(GuardedMemory&& other) noexcept;
  GuardedMemory(const GuardedMemory&) = delete;
  GuardedMemory& operator=(const GuardedMemory&) = delete;
  ~GuardedMemory();

  std::span<std::uint8_t> writable() { return {data_, size_}; }
  ByteView expose() const { return {data_, size_}; }
  std::size_t size() const { return size_; }
  // `hide()` makes the pages inaccessible, so that any read or write by this process faults until
  // `reveal()` is called. A new buffer is accessible.
  void hide();
  void reveal();
  // Reduces the reported size. The bytes beyond it stay in memory until the destructor wipes them.
  void shrink(std::size_t size);

 private:
  std::uint8_t* data_ = nullptr;
  std::size_t size_ = 0;
};

}  // namespace quorate::custody
