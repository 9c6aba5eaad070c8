// Preloaded into a program, this counts its allocations in the first eight bytes of the file that
// $QUORATE_TEST_ALLOCATIONS names. Another process can read the count at any time. It needs glibc.

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <cstdlib>

namespace {

std::atomic<std::uint64_t>* shared_count = nullptr;

[[gnu::constructor]] void map_count() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): there is only one thread before main()
  const char* const path = std::getenv("QUORATE_TEST_ALLOCATIONS");
  const int file = path == nullptr ? -1 : ::open(path, O_RDWR | O_CLOEXEC);
  void* const page = ::mmap(nullptr, 8, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (page == MAP_FAILED) std::abort();
  (void)::close(file);
  shared_count = static_cast<std::atomic<std::uint64_t>*>(page);
}

void* counted(void* block) {
  if (shared_count != nullptr) shared_count->fetch_add(1, std::memory_order_relaxed);
  return block;
}

}  // namespace

// NOLINTBEGIN(*-reserved-identifier,cert-dcl*,readability-*): glibc's own names and forms
extern "C" {
void* __libc_malloc(std::size_t size);
void* __libc_calloc(std::size_t count, std::size_t size);
void* __libc_realloc(void* block, std::size_t size);

void* malloc(std::size_t size) noexcept { return counted(__libc_malloc(size)); }
void* calloc(std::size_t count, std::size_t size) noexcept {
  return counted(__libc_calloc(count, size));
}
void* realloc(void* block, std::size_t size) noexcept {
  return counted(__libc_realloc(block, size));
}
}
// NOLINTEND(*-reserved-identifier,cert-dcl*,readability-*)
