#include "node/custody/locked_memory.h"

#include <sodium.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <sstream>
#include <utility>

#include "crypto/base/invariant.h"
#include "platform/os/open_file.h"

namespace quorate::custody {
namespace {

// A child of fork() finds zeroes here. Where the kernel does not know the advice (before 4.14)
// nothing is lost: we never fork.
void forget_in_children(std::uint8_t* data, std::size_t size) {
  const auto page = static_cast<std::uintptr_t>(::sysconf(_SC_PAGESIZE));
  const auto first = reinterpret_cast<std::uintptr_t>(data) / page * page;
  const auto end = (reinterpret_cast<std::uintptr_t>(data) + size + page - 1) / page * page;
  const std::size_t offset = reinterpret_cast<std::uintptr_t>(data) - first;
  // NOLINTNEXTLINE(bugprone-unused-return-value): see above
  (void)::madvise(data - offset, end - first, MADV_WIPEONFORK);
}

Unexpected<Error> refused(const std::string& what) {
  return fail(Code::internal,
              "the kernel refuses " + what + " (errno " + std::to_string(errno) + ")");
}

// Locked memory of this process in KiB, from /proc/self/status; -1 where that can't be read.
long locked_kib() {
  std::istringstream status(read_path("/proc/self/status", 1 << 20, Pipes::refused).value_or(""));
  std::string word;
  while (status >> word) {
    long kib = -1;
    if (word == "VmLck:" && status >> kib) return kib;
  }
  return -1;
}

}  // namespace

GuardedMemory::GuardedMemory(std::size_t size) : size_(size) {
  QUORATE_INVARIANT(size > 0);
  data_ = static_cast<std::uint8_t*>(sodium_malloc(size));
  QUORATE_INVARIANT(data_ != nullptr);
  sodium_memzero(data_, size);
  forget_in_children(data_, size);
}

GuardedMemory::GuardedMemory(GuardedMemory&& other) noexcept
    : data_(std::exchange(other.data_, nullptr)), size_(std::exchange(other.size_, 0)) {}

GuardedMemory& GuardedMemory::operator=(GuardedMemory&& other) noexcept {
  std::swap(data_, other.data_);
  std::swap(size_, other.size_);
  return *this;
}

GuardedMemory::~GuardedMemory() { sodium_free(data_); }  // wipes, and takes a null pointer

void GuardedMemory::hide() { QUORATE_INVARIANT(sodium_mprotect_noaccess(data_) == 0); }

void GuardedMemory::reveal() { QUORATE_INVARIANT(sodium_mprotect_readwrite(data_) == 0); }

void GuardedMemory::shrink(std::size_t size) {
  QUORATE_INVARIANT(size <= size_);
  size_ = size;
}

Status lock_down_process() {
  if (::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) != 0) return refused("PR_SET_DUMPABLE");
  const rlimit no_core{0, 0};
  if (::setrlimit(RLIMIT_CORE, &no_core) != 0) return refused("RLIMIT_CORE");
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return refused("PR_SET_NO_NEW_PRIVS");
  return Done{};
}

Status check_memory_lock() {
  const auto page = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  void* probe = ::mmap(nullptr, page, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (probe == MAP_FAILED) return refused("a page of memory");
  const long before = locked_kib();
  const bool locked = sodium_mlock(probe, page) == 0;
  const long after = locked_kib();
  if (locked) sodium_munlock(probe, page);
  ::munmap(probe, page);
  if (!locked || (before >= 0 && after <= before)) {
    return fail(Code::configuration,
                "memory not locked, so secrets may reach the swap: raise LimitMEMLOCK "
                "(ulimit -l) to 64 MiB");
  }
  return Done{};
}

}  // namespace quorate::custody
