// The disk of one replica: it knows what is durable, fails when a test says so, and loses power.

#pragma once

#include <limits>
#include <map>
#include <memory>
#include <string>

#include "platform/sql/files.h"

namespace quorate::testing {

// It has one folder, and knows a file by its last name.
class MemoryDisk final : public sql::Files {
 public:
  // Each call that changes the disk is a step. After `good` more of them, the next `bad` fail. A
  // write that fails is half done, and a sync that fails never writes that file's data, as on
  // Linux.
  static constexpr int for_good = std::numeric_limits<int>::max();
  void fail_steps(int good, int bad = for_good);
  void heal() { fail_steps(0, 0); }
  int steps() const { return steps_; }
  int failures() const { return failures_; }

  // What becomes of bytes that were written and not synced. The disk works again afterwards.
  enum class Unsynced { lost, kept, garbled };
  void cut_power(Unsynced fate);

  void hide_names() { are_names_hidden_ = true; }
  Bytes content(const std::string& name) const { return names_.at(name)->seen; }
  // Durably.
  void put(const std::string& name, const Bytes& content);

  std::vector<std::string> names_in(const std::filesystem::path& folder) override;
  Status create_private(const std::filesystem::path& file) override;
  Status name_durably(const std::filesystem::path& written,
                      const std::filesystem::path& file) override;
  void remove(const std::filesystem::path& file) override;
  Result<std::unique_ptr<sql::File>> open(const std::filesystem::path& file,
                                          Access access) override;
  Status settle_folder(const std::filesystem::path& /*folder*/) override { return Done{}; }
  const char* sqlite_vfs() const override { return nullptr; }

 private:
  struct Content {
    Bytes seen;
    Bytes durable;
    bool has_failed = false;  // later syncs say yes, and write nothing
  };
  class OpenFile;
  using Names = std::map<std::string, std::shared_ptr<Content>>;

  Status step();
  Status sync(Content& content);

  Names names_;
  Names durable_names_;
  int steps_ = 0;
  int failures_ = 0;
  int good_ = 0;
  int bad_ = 0;
  bool are_names_hidden_ = false;
};

}  // namespace quorate::testing
