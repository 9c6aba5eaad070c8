// node/custody's guarded memory without its guards: a simulated node opens its share thousands of
// times a second, and there is nobody to hide it from. Loose objects, as those of sim/crypto are.

#include <cstdlib>
#include <utility>

#include <sys/mman.h>

#include "crypto/base/invariant.h"
#include "node/custody/guarded.h"

namespace quorate::custody {

namespace {

// A pool of nonces is large, and a simulated one uses little of it. So it comes from the kernel,
// which has zeroes at hand, and not from the heap, where calloc() writes them.
bool is_mapped(std::size_t size) { return size >= std::size_t{1} << 18; }

void* zeroed(std::size_t size) {
  if (!is_mapped(size)) return std::calloc(1, size);
  void* data = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return data == MAP_FAILED ? nullptr : data;
}

}  // namespace

GuardedMemory::GuardedMemory(std::size_t size)
    : data_(static_cast<std::uint8_t*>(zeroed(size))), size_(size) {
  QUORATE_INVARIANT(data_ != nullptr);
}

GuardedMemory::GuardedMemory(GuardedMemory&& other) noexcept
    : data_(std::exchange(other.data_, nullptr)), size_(std::exchange(other.size_, 0)) {}

GuardedMemory& GuardedMemory::operator=(GuardedMemory&& other) noexcept {
  std::swap(data_, other.data_);
  std::swap(size_, other.size_);
  return *this;
}

GuardedMemory::~GuardedMemory() {
  if (is_mapped(size_)) {
    (void)::munmap(data_, size_);
  } else {
    std::free(data_);
  }
}

void GuardedMemory::hide() {}

void GuardedMemory::reveal() {}

void GuardedMemory::shrink(std::size_t size) {
  QUORATE_INVARIANT(size <= size_ && !is_mapped(size_));  // only a PIN shrinks
  size_ = size;
}

}  // namespace quorate::custody
