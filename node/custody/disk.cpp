#include "node/custody/disk.h"

#include <cerrno>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "platform/os/durable.h"
#include "platform/os/open_file.h"

namespace quorate::custody::file {
namespace {

using std::filesystem::path;

}  // namespace

Status write_file_once(const path& target, ByteView content, const std::string& unique) {
  const path beside = target.string() + "." + unique;
  Status written = write_new(beside, content, 0600);
  // Unlike rename(), link() replaces nothing, on a network's file system too.
  if (written && ::link(beside.c_str(), target.c_str()) != 0 && errno != EEXIST) {
    written = cannot("create", target);
  }
  const Status removed = remove_file(beside);  // which syncs the folder
  return written ? removed : written;
}

Status remove_unfinished(const path& target) {
  const std::string prefix = target.filename().string() + ".";
  std::error_code error;
  for (std::filesystem::directory_iterator entry(target.parent_path(), error), end;
       !error && entry != end; entry.increment(error)) {
    if (!entry->path().filename().string().starts_with(prefix)) continue;
    if (::unlink(entry->path().c_str()) != 0 && errno != ENOENT)
      return cannot("remove", entry->path());
  }
  if (!error) return Done{};
  return fail(Code::io, "can't list " + target.parent_path().string() + ": " + error.message());
}

Result<Bytes> read_file(const path& source, std::size_t limit) {
  const OpenFile file(::open(source.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.number() < 0) {
    if (errno == ENOENT) return fail(Code::key_missing, "there is no " + source.string());
    return cannot("open", source);
  }
  Bytes content(limit + 1);
  std::size_t size = 0;
  while (size < content.size()) {
    const ssize_t got = ::read(file.number(), content.data() + size, content.size() - size);
    if (got < 0) return cannot("read", source);
    if (got == 0) break;
    size += static_cast<std::size_t>(got);
  }
  if (size > limit) return fail(Code::io, source.string() + " is larger than it may be");
  content.resize(size);
  return content;
}

Status remove_file(const path& target) {
  if (::unlink(target.c_str()) != 0 && errno != ENOENT) return cannot("remove", target);
  return sync_folder(target.parent_path());
}

Status make_folder(const path& folder) {
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST) return cannot("create", folder);
  return sync_folder(folder.parent_path());
}

}  // namespace quorate::custody::file
