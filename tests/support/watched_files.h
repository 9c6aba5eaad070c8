// The real files, with hooks for a test.

#pragma once

#include <functional>

#include "platform/sql/files.h"

namespace quorate::testing {

class WatchedFiles final : public sql::Files {
 public:
  using Path = std::filesystem::path;
  std::function<void()> before_call = [] {};  // runs before each call that lists or changes names
  std::uintmax_t free_bytes = UINTMAX_MAX;    // only check_capacity() goes by it

  std::vector<std::string> names_in(const Path& folder) override { return next().names_in(folder); }
  Status create_private(const Path& file) override { return next().create_private(file); }
  Status name_durably(const Path& written, const Path& file) override {
    return next().name_durably(written, file);
  }
  void remove(const Path& file) override { next().remove(file); }
  Result<std::unique_ptr<sql::File>> open(const Path& file, Access access) override {
    return sql::real_files().open(file, access);
  }
  Status settle_folder(const Path& folder) override {
    return sql::real_files().settle_folder(folder);
  }
  Status check_capacity(const Path& /*folder*/, std::uintmax_t bytes) override {
    if (bytes > free_bytes) return fail(Code::io, "its disk is full");
    return Done{};
  }
  const char* sqlite_vfs() const override { return nullptr; }

 private:
  sql::Files& next() const {
    before_call();
    return sql::real_files();
  }
};

}  // namespace quorate::testing
