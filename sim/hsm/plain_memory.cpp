// node/custody's guarded memory without its guards: a simulated node opens its share thousands of
// times a second, and there is nobody to hide it from. Loose objects, as those of sim/group are.

#include <cstdlib>
#include <utility>

#include <malloc.h>

#include "crypto/base/invariant.h"
#include "node/custody/guarded.h"

namespace quorate::custody {

namespace {

// A pool of nonces is large, and a simulated one uses little of it. So it shall always come from
// the kernel, which has zeroes at hand, and not from the heap, where calloc() writes them. Another
// allocator, a sanitizer's say, may not know the wish: then it takes longer, and that is all.
void* zeroed(std::size_t size) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the simulator has one thread
  [[maybe_unused]] static const int is_set = ::mallopt(M_MMAP_THRESHOLD, 1 << 18);
  return std::calloc(1, size);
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

GuardedMemory::~GuardedMemory() { std::free(data_); }

void GuardedMemory::hide() {}

void GuardedMemory::reveal() {}

void GuardedMemory::shrink(std::size_t size) {
  QUORATE_INVARIANT(size <= size_);
  size_ = size;
}

}  // namespace quorate::custody
