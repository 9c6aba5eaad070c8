#include "platform/containers/scratch_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>

#include "crypto/base/invariant.h"

namespace quorate::spill {
namespace {

int open_nameless(const std::string& folder) {
  const int nameless = ::open(folder.c_str(), O_TMPFILE | O_RDWR | O_EXCL | O_CLOEXEC, 0600);
  if (nameless >= 0) return nameless;
  // Not every file system has those. A kill between these calls leaves an empty file.
  std::string name = folder + "/.scratch-XXXXXX";
  const int named = ::mkostemp(name.data(), O_CLOEXEC);
  if (named >= 0) ::unlink(name.c_str());
  return named;
}

}  // namespace

Status ScratchFile::create() {
  int number = open_nameless(room_.folder);
  if (number < 0 && (errno == EACCES || errno == EROFS)) {
    room_.folder = "/var/tmp";
    number = open_nameless(room_.folder);
  }
  if (number < 0) return cannot("make a temporary file in", room_.folder);
  file_ = OpenFile(number);
  return Done{};
}

Status ScratchFile::append(ByteView bytes) {
  newest_.insert(newest_.end(), bytes.begin(), bytes.end());
  if (room_.folder.empty() || newest_.size() <= room_.memory) return Done{};
  if (file_.number() < 0) QUORATE_CHECK(create());
  if (!write_all(file_.number(), newest_)) return cannot("write a temporary file in", room_.folder);
  written_ += newest_.size();
  newest_.clear();
  return Done{};
}

Status ScratchFile::read(std::uint64_t offset, std::span<std::uint8_t> out) const {
  QUORATE_INVARIANT(offset + out.size() <= size());
  while (!out.empty() && offset < written_) {
    const std::size_t wanted = std::min<std::uint64_t>(out.size(), written_ - offset);
    const ssize_t got = ::pread(file_.number(), out.data(), wanted, static_cast<off_t>(offset));
    if (got < 0 && errno == EINTR) continue;
    if (got == 0) errno = EIO;
    if (got <= 0) return cannot("read a temporary file in", room_.folder);
    offset += static_cast<std::uint64_t>(got);
    out = out.subspan(static_cast<std::size_t>(got));
  }
  if (!out.empty())
    std::ranges::copy(ByteView(newest_).subspan(offset - written_, out.size()), out.begin());
  return Done{};
}

}  // namespace quorate::spill
