#include "tests/node/replication/memory_disk.h"

#include <algorithm>

namespace quorate::testing {

class MemoryDisk::OpenFile final : public sql::File {
 public:
  OpenFile(MemoryDisk& disk, std::shared_ptr<Content> content)
      : disk_(disk), content_(std::move(content)) {}

  std::uint64_t size() const override { return content_->seen.size(); }

  Status read_at(std::uint64_t offset, std::span<std::uint8_t> out) override {
    if (offset + out.size() > size()) return fail(Code::io, "it ends early");
    std::ranges::copy(ByteView(content_->seen).subspan(offset, out.size()), out.begin());
    return Done{};
  }

  Status write_at(std::uint64_t offset, ByteView bytes) override {
    Status written = disk_.step();
    if (!written) bytes = bytes.first(bytes.size() / 2);
    Bytes& seen = content_->seen;
    seen.resize(std::max(seen.size(), offset + bytes.size()));
    std::ranges::copy(bytes, std::span(seen).subspan(offset).begin());
    return written;
  }

  Status sync() override { return disk_.sync(*content_); }

 private:
  MemoryDisk& disk_;
  std::shared_ptr<Content> content_;
};

void MemoryDisk::fail_steps(int good, int bad) {
  good_ = good;
  bad_ = bad;
}

Status MemoryDisk::step() {
  ++steps_;
  if (good_ > 0) {
    --good_;
  } else if (bad_ > 0) {
    --bad_;
    ++failures_;
    return fail(Code::io, "the disk has failed");
  }
  return Done{};
}

Status MemoryDisk::sync(Content& content) {
  Status synced = step();
  if (!synced) content.has_failed = true;
  if (!content.has_failed) content.durable = content.seen;
  return synced;
}

void MemoryDisk::cut_power(Unsynced fate) {
  if (fate != Unsynced::kept) names_ = durable_names_;
  for (const auto& [name, content] : names_) {
    Bytes left = fate == Unsynced::lost ? content->durable : content->seen;
    for (std::size_t i = 0; fate == Unsynced::garbled && i < left.size(); ++i) {
      if (i >= content->durable.size() || left[i] != content->durable[i]) left[i] ^= 0x55;
    }
    *content = {left, left, false};
  }
  durable_names_ = names_;
  heal();
}

void MemoryDisk::put(const std::string& name, const Bytes& content) {
  durable_names_[name] = names_[name] = std::make_shared<Content>(Content{content, content, false});
}

std::vector<std::string> MemoryDisk::names_in(const std::filesystem::path& /*folder*/) {
  std::vector<std::string> names;
  if (are_names_hidden_) return names;
  for (const auto& [name, content] : names_) names.push_back(name);
  return names;
}

Status MemoryDisk::create_private(const std::filesystem::path& file) {
  QUORATE_CHECK(step());
  names_.try_emplace(file.filename().string(), std::make_shared<Content>());
  return Done{};
}

Status MemoryDisk::name_durably(const std::filesystem::path& written,
                                const std::filesystem::path& file) {
  const std::shared_ptr<Content> content = names_.at(written.filename().string());
  QUORATE_CHECK(sync(*content));
  QUORATE_CHECK(step());
  names_.erase(written.filename().string());
  names_[file.filename().string()] = content;
  QUORATE_CHECK(step());
  durable_names_ = names_;
  return Done{};
}

void MemoryDisk::remove(const std::filesystem::path& file) {
  if (step()) names_.erase(file.filename().string());
}

Result<std::unique_ptr<sql::File>> MemoryDisk::open(const std::filesystem::path& file,
                                                    Access /*access*/) {
  const auto found = names_.find(file.filename().string());
  if (found == names_.end()) return fail(Code::io, "there is no " + file.string());
  return std::unique_ptr<sql::File>(std::make_unique<OpenFile>(*this, found->second));
}

}  // namespace quorate::testing
