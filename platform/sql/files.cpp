#include "platform/sql/files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "platform/text/strings.h"

namespace quorate::sql {
namespace {

namespace fs = std::filesystem;

// Describes the system call that has just failed, from `errno`.
Unexpected<Error> failed_on(const fs::path& path, std::string_view action = "") {
  const std::string cause = std::generic_category().message(errno);
  return fail(Code::io, std::string(action) + path.string() + ": " + cause);
}

Status sync(const fs::path& path, int flags) {
  const int descriptor = ::open(path.c_str(), flags | O_CLOEXEC);
  if (descriptor < 0) return failed_on(path, "can't open ");
  Status synced = ::fsync(descriptor) == 0 ? Status(Done{}) : failed_on(path, "can't sync ");
  (void)::close(descriptor);
  return synced;
}

class RealFile final : public File {
 public:
  RealFile(fs::path path, int descriptor) : path_(std::move(path)), descriptor_(descriptor) {}
  RealFile(const RealFile&) = delete;
  RealFile& operator=(const RealFile&) = delete;
  ~RealFile() override { (void)::close(descriptor_); }

  Status measure() {
    struct stat about{};
    if (::fstat(descriptor_, &about) != 0) return failed_on(path_);
    if (!S_ISREG(about.st_mode)) return fail(Code::io, path_.string() + ": not a plain file");
    size_ = static_cast<std::uint64_t>(about.st_size);
    return Done{};
  }

  std::uint64_t size() const override { return size_; }

  Status read_at(std::uint64_t offset, std::span<std::uint8_t> out) override {
    while (!out.empty()) {
      const ssize_t bytes_read =
          ::pread(descriptor_, out.data(), out.size(), static_cast<off_t>(offset));
      if (bytes_read < 0 && errno == EINTR) continue;
      if (bytes_read < 0) return failed_on(path_);
      if (bytes_read == 0)
        return fail(Code::io,
                    path_.string() +
                        ": unexpected end of file; it is damaged, or was truncated while it was "
                        "read. Never restore a node's database or proof file from a backup");
      offset += static_cast<std::uint64_t>(bytes_read);
      out = out.subspan(static_cast<std::size_t>(bytes_read));
    }
    return Done{};
  }

  Status write_at(std::uint64_t offset, ByteView bytes) override {
    while (!bytes.empty()) {
      const ssize_t put =
          ::pwrite(descriptor_, bytes.data(), bytes.size(), static_cast<off_t>(offset));
      if (put < 0 && errno == EINTR) continue;
      if (put <= 0) return failed_on(path_);
      offset += static_cast<std::uint64_t>(put);
      bytes = bytes.subspan(static_cast<std::size_t>(put));
    }
    return Done{};
  }

  Status sync() override {
    if (::fsync(descriptor_) != 0) return failed_on(path_, "can't sync ");
    return Done{};
  }

 private:
  fs::path path_;
  int descriptor_;
  std::uint64_t size_ = 0;
};

class RealFiles final : public Files {
 public:
  std::vector<std::string> names_in(const fs::path& folder) override {
    std::vector<std::string> names;
    std::error_code ignored;
    for (const auto& entry : fs::directory_iterator(folder, ignored)) {
      names.push_back(entry.path().filename().string());
    }
    return names;
  }

  Status create_private(const fs::path& file) override {
    const int descriptor = ::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (descriptor < 0) return failed_on(file, "can't create or write ");
    (void)::close(descriptor);
    return Done{};
  }

  Status name_durably(const fs::path& written, const fs::path& file) override {
    QUORATE_CHECK(sync(written, O_RDWR));
    std::error_code error;
    fs::rename(written, file, error);
    if (error) return fail(Code::io, file.string() + ": " + error.message());
    return sync(fs::absolute(file).parent_path(), O_RDONLY | O_DIRECTORY);
  }

  void remove(const fs::path& file) override {
    std::error_code ignored;
    fs::remove(file, ignored);
  }

  Result<std::unique_ptr<File>> open(const fs::path& file, Access access) override {
    // A pipe in its place must not make us wait.
    const int flags = (access == Access::read ? O_RDONLY : O_RDWR) | O_CLOEXEC | O_NONBLOCK;
    const int descriptor = ::open(file.c_str(), flags);
    if (descriptor < 0) return failed_on(file);
    auto opened = std::make_unique<RealFile>(file, descriptor);
    QUORATE_CHECK(opened->measure());
    return std::unique_ptr<File>(std::move(opened));
  }

  Status settle_folder(const fs::path& folder) override {
    if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST) return failed_on(folder);
    QUORATE_CHECK(sync(folder, O_RDONLY | O_DIRECTORY));
    return sync(folder.has_parent_path() ? folder.parent_path() : ".", O_RDONLY | O_DIRECTORY);
  }

  Status check_capacity(const fs::path& folder, std::uintmax_t bytes) override {
    struct statvfs disk{};
    // Some file systems have no size.
    if (::statvfs(folder.c_str(), &disk) != 0 || disk.f_blocks == 0) return Done{};
    if ((disk.f_flag & ST_RDONLY) != 0) return fail(Code::io, "its disk is read-only");
    const std::uintmax_t blocks = ::geteuid() == 0 ? disk.f_bfree : disk.f_bavail;
    if (blocks * disk.f_frsize < bytes) return fail(Code::io, "its disk is full");
    return Done{};
  }

  const char* sqlite_vfs() const override { return nullptr; }
};

constexpr std::string_view mark = ".moved-";
constexpr unsigned first_generation = 1;  // the file's own name

}  // namespace

Files& real_files() {
  static RealFiles files;
  return files;
}

namespace fs = std::filesystem;

namespace {

fs::path generation(const fs::path& file, unsigned number) {
  if (number == first_generation) return file;
  return file.string() + std::string(mark) + std::to_string(number);
}

// Which generation of `file` this name is; 0 for none.
unsigned number_of(const fs::path& file, const std::string& name) {
  const std::string own = file.filename().string();
  if (name == own) return first_generation;
  const std::string prefix = own + std::string(mark);
  if (!name.starts_with(prefix)) return 0;
  const unsigned number = whole_number<unsigned>(name.substr(prefix.size())).value_or(0);
  const bool is_ours = number > first_generation && name == generation(own, number).string();
  return is_ours ? number : 0;
}

unsigned newest_number(const fs::path& file, Files& files) {
  unsigned newest = first_generation;
  for (const std::string& name : files.names_in(fs::absolute(file).parent_path())) {
    newest = std::max(newest, number_of(file, name));
  }
  return newest;
}

}  // namespace

fs::path newest_generation(const fs::path& file, Files& files) {
  return generation(file, newest_number(file, files));
}

fs::path next_generation(const fs::path& file, Files& files) {
  return generation(file, newest_number(file, files) + 1);
}

std::vector<fs::path> older_generations(const fs::path& file, Files& files) {
  std::vector<fs::path> older;
  const unsigned newest = newest_number(file, files);
  for (unsigned number = first_generation; number < newest; ++number) {
    const fs::path name = generation(file, number);
    older.push_back(name);
    older.emplace_back(name.string() + "-wal");
  }
  return older;
}

}  // namespace quorate::sql
