#include "client/home/files.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <system_error>

#include "platform/os/durable.h"
#include "platform/text/display.h"

namespace quorate::home {
namespace {

// Under a name of its own until it is complete. `usage` where the final name is taken.
Status put_in_place(const Path& temporary, const Path& path, Existing existing) {
  if (existing == Existing::replace) {
    std::error_code ignored;
    const auto status = std::filesystem::status(path, ignored);
    if (std::filesystem::exists(status) && !std::filesystem::is_regular_file(status)) {
      return fail(Code::usage, display(path) + " is not a regular file; name another");
    }
    if (::rename(temporary.c_str(), path.c_str()) != 0) return cannot("write", path);
    return Done{};
  }
  if (::link(temporary.c_str(), path.c_str()) != 0) {
    if (errno == EEXIST) return fail(Code::usage, display(path) + " exists already");
    return cannot("write", path);
  }
  ::unlink(temporary.c_str());
  return Done{};
}

constexpr std::size_t buffer_size = std::size_t{256} * 1024;

}  // namespace

bool is_there(const Path& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored);
}

Status make_folder(const Path& folder) {
  if (folder.empty() || ::access(folder.c_str(), F_OK) == 0) return Done{};
  QUORATE_CHECK(make_folder(folder.parent_path()));
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST) {
    return cannot("create the folder", folder);
  }
  return Done{};
}

Result<std::string> read_file(const Path& path, std::size_t limit) {
  if (path != "-") return read_path(path, limit, Pipes::read);
  return read_all(OpenFile(::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)), "standard input", limit);
}

Status write_file(const Path& path, std::string_view content, mode_t mode, Existing existing) {
  return write_parts(path, {content}, mode, existing);
}

Status write_parts(const Path& path, std::initializer_list<std::string_view> parts, mode_t mode,
                   Existing existing, const MappedFile* source) {
  QUORATE_CHECK(make_folder(path.parent_path()));
  std::string temporary = path.string() + ".new-XXXXXX";
  const OpenFile file(::mkostemp(temporary.data(), O_CLOEXEC));
  if (file.number() < 0) return cannot("write", path);
  Status status = Done{};
  constexpr std::size_t slice = std::size_t{4} * 1024 * 1024;
  for (const std::string_view part : parts) {
    for (std::size_t at = 0; status && at < part.size(); at += slice) {
      if (!write_all(file.number(), bytes_of(part.substr(at, slice))))
        status = cannot("write", path);
      if (source != nullptr) source->release_pages();
    }
  }
  if (status && (::fchmod(file.number(), mode) != 0 || !sync_file(file)))
    status = cannot("write", path);
  if (status) status = put_in_place(temporary, path, existing);
  if (!status) {
    ::unlink(temporary.c_str());
    return status;
  }
  return sync_folder(path.parent_path());
}

Result<AppendFile> AppendFile::open(const Path& path, std::uint64_t size, IfShorter shorter) {
  QUORATE_CHECK(make_folder(path.parent_path()));
  OpenFile file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  if (file.number() < 0) return cannot("open", path);
  struct stat status{};
  if (::fstat(file.number(), &status) != 0) return cannot("look at", path);
  const auto found = static_cast<std::uint64_t>(status.st_size);
  if (found < size && shorter == IfShorter::refuse) {
    return fail(Code::io, display(path) + " has only " + std::to_string(found) + " of the " +
                              std::to_string(size) +
                              " bytes that were written to it: the file was truncated");
  }
  const std::uint64_t used = std::min(found, size);
  if (::ftruncate(file.number(), static_cast<off_t>(used)) != 0 ||
      ::lseek(file.number(), static_cast<off_t>(used), SEEK_SET) < 0) {
    return cannot("cut", path);
  }
  return AppendFile(std::move(file), path, used);
}

Status AppendFile::append(ByteView bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(file_.number(), bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return cannot("write", path_);
    bytes = bytes.subspan(static_cast<std::size_t>(written));
    size_ += static_cast<std::uint64_t>(written);
  }
  return Done{};
}

Status AppendFile::sync() {
  if (!sync_file(file_)) return cannot("sync", path_);
  return Done{};
}

void AppendFile::begin_writing() const { begin_sync(file_); }

Result<FileReader> FileReader::open(const Path& path, std::uint64_t limit) {
  OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.number() < 0) return cannot("read", path);
  return FileReader(std::move(file), path, limit);
}

Status FileReader::begin_at(std::uint64_t offset) {
  if (offset > left_)
    return fail(Code::io, display(path_) + " ends too early: the file is truncated or damaged");
  if (::lseek(file_.number(), static_cast<off_t>(offset), SEEK_SET) < 0)
    return cannot("read", path_);
  left_ -= offset;
  return Done{};
}

Status FileReader::fill() {
  buffer_.erase(buffer_.begin(), buffer_.begin() + static_cast<std::ptrdiff_t>(used_));
  used_ = 0;
  const std::size_t old_size = buffer_.size();
  buffer_.resize(old_size + buffer_size);
  ssize_t bytes_read = -1;
  do {
    bytes_read = ::read(file_.number(), buffer_.data() + old_size, buffer_size);
  } while (bytes_read < 0 && errno == EINTR);
  buffer_.resize(old_size + static_cast<std::size_t>(std::max<ssize_t>(bytes_read, 0)));
  if (bytes_read < 0) return cannot("read", path_);
  if (bytes_read == 0)
    return fail(Code::io, display(path_) + " ends too early: the file is truncated or damaged");
  return Done{};
}

Result<ByteView> FileReader::read(std::size_t size) {
  if (size > left_)
    return fail(Code::io, display(path_) + " ends too early: the file is truncated or damaged");
  while (buffer_.size() - used_ < size) QUORATE_CHECK(fill());
  const ByteView bytes = ByteView(buffer_).subspan(used_, size);
  used_ += size;
  left_ -= size;
  return bytes;
}

Result<Bytes> FileReader::read_at(std::uint64_t offset, std::size_t size) const {
  Bytes bytes(size);
  for (std::size_t done = 0; done < size;) {
    const ssize_t bytes_read = ::pread(file_.number(), bytes.data() + done, size - done,
                                       static_cast<off_t>(offset + done));
    if (bytes_read < 0 && errno == EINTR) continue;
    if (bytes_read < 0) return cannot("read", path_);
    if (bytes_read == 0)
      return fail(Code::io, display(path_) + " ends too early: the file is truncated or damaged");
    done += static_cast<std::size_t>(bytes_read);
  }
  return bytes;
}

Result<ByteView> FileReader::read_blob(std::size_t limit) {
  QUORATE_TRY(const ByteView length, read(4));
  const std::size_t size = std::size_t{length[0]} << 24 | std::size_t{length[1]} << 16 |
                           std::size_t{length[2]} << 8 | std::size_t{length[3]};
  if (size > limit) {
    return fail(Code::malformed, display(path_) + " is damaged: it holds an entry of " +
                                     std::to_string(size) + " bytes, and the limit is " +
                                     std::to_string(limit));
  }
  return read(size);
}

Result<OpenFile> lock_folder(const Path& folder) {
  QUORATE_CHECK(make_folder(folder));
  const Path path = folder / ".lock";
  OpenFile file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (file.number() < 0 || !lock_file(file, IfLocked::wait)) return cannot("lock", path);
  return file;
}

Result<MappedFile> MappedFile::open(const Path& path) {
  const OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat about{};
  if (file.number() < 0 || ::fstat(file.number(), &about) != 0) return cannot("read", path);
  if (!S_ISREG(about.st_mode)) return fail(Code::io, display(path) + " is not a regular file");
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
