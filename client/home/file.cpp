#include "client/home/file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>

#include "client/home/mapped_file.h"
#include "platform/os/open_file.h"

namespace quorate::home {

namespace {

// Under a name of its own until it is complete. `usage` where the final name is taken.
Status put_in_place(const Path& temporary, const Path& path, Existing existing) {
  if (existing == Existing::replace) {
    std::error_code ignored;
    const auto status = std::filesystem::status(path, ignored);
    if (std::filesystem::exists(status) && !std::filesystem::is_regular_file(status)) {
      return fail(Code::usage, path.string() + " is not a regular file; name another");
    }
    if (::rename(temporary.c_str(), path.c_str()) != 0) return cannot("write", path);
    return Done{};
  }
  if (::link(temporary.c_str(), path.c_str()) != 0) {
    if (errno == EEXIST) return fail(Code::usage, path.string() + " exists already");
    return cannot("write", path);
  }
  ::unlink(temporary.c_str());
  return Done{};
}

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
  if (status && (::fchmod(file.number(), mode) != 0 || ::fsync(file.number()) != 0))
    status = cannot("write", path);
  if (status) status = put_in_place(temporary, path, existing);
  if (!status) {
    ::unlink(temporary.c_str());
    return status;
  }
  // The name is as durable as the content only when the folder is.
  const Path parent = path.has_parent_path() ? path.parent_path() : Path(".");
  const OpenFile folder(::open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder.number() < 0 || ::fsync(folder.number()) != 0) return cannot("sync", parent);
  return Done{};
}

}  // namespace quorate::home
