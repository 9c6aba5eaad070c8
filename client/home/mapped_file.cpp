#include "client/home/mapped_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "platform/os/open_file.h"

namespace quorate::home {

Result<MappedFile> MappedFile::open(const Path& path) {
  const OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat about {};
  if (file.number() < 0 || ::fstat(file.number(), &about) != 0) return cannot("read", path);
  if (!S_ISREG(about.st_mode)) return fail(Code::io, path.string() + " is not a regular file");
  MappedFile out;
  out.size_ = static_cast<std::size_t>(about.st_size);
  if (out.size_ == 0) return out;
  void* const start = ::mmap(nullptr, out.size_, PROT_READ, MAP_PRIVATE, file.number(), 0);
  if (start == MAP_FAILED) return cannot("read", path);
  out.start_.reset(start, [size = out.size_](void* mapped) { ::munmap(mapped, size); });
  return out;
}

void MappedFile::release_pages() const {
  if (start_) ::madvise(start_.get(), size_, MADV_DONTNEED);
}

}  // namespace quorate::home
