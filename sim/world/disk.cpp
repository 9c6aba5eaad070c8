#include "sim/world/disk.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "crypto/base/invariant.h"

namespace quorate::sim {
namespace {

// What a drive that ignores flushes keeps of one file.
constexpr std::size_t drive_cache = std::size_t{1} << 20;

Unexpected<Error> failed(const std::string& file) {
  return fail(Code::io, file + ": the simulated disk failed");
}

constexpr std::size_t piece_size = 512;

constexpr std::array<std::string_view, 5> cut_names = {"drop", "keep", "subset", "torn", "sector"};

Bytes garbage(std::size_t size, Stream& stream) {
  Bytes bytes(size);
  std::uint64_t word = 0;
  for (std::size_t i = 0; i < size; ++i) {
    if (i % 8 == 0) word = stream.next();
    bytes[i] = static_cast<std::uint8_t>(word >> (8 * (i % 8)));
  }
  return bytes;
}

enum class Fate { kept, lost, garbled };

Fate draw(Cut cut, Stream& stream) {
  const std::uint64_t drawn = stream.below(4);
  if (drawn < 2) return Fate::kept;
  const bool garbles = cut == Cut::torn || cut == Cut::sector;
  return drawn == 3 && garbles ? Fate::garbled : Fate::lost;
}

// One piece of what was being written.
void settle_piece(Content& durable, std::uint64_t offset, ByteView data, Cut cut, Stream& stream) {
  switch (draw(cut, stream)) {
    case Fate::kept: durable.write(offset, data); return;
    case Fate::lost: return;
    case Fate::garbled: break;
  }
  if (cut == Cut::torn) {
    durable.write(offset, garbage(data.size(), stream));
    return;
  }
  const std::uint64_t begin = offset / sector_size * sector_size;
  const std::uint64_t end =
      std::min(begin + sector_size, std::max(durable.size(), offset + data.size()));
  durable.write(begin, garbage(static_cast<std::size_t>(end - begin), stream));
}

constexpr ByteArray<Content::page_size> page_of_zeros{};

}  // namespace

Stream Disk::stream(std::string_view purpose, std::uint64_t number) const {
  return {seed_, "disk/" + label_ + "/" + std::string(purpose) + "/" + std::to_string(number)};
}

// --- crashes

bool Disk::begin_operation() {
  if (is_down_) return false;
  ++operations_;
  if (operations_ == crash_at_) is_down_ = true;
  return !is_down_;
}

void Disk::become(std::unique_ptr<State> state) {
  state_ = std::move(state);
  ++boots_;
  is_down_ = false;
  crash_at_ = 0;
  failing_syncs_ = 0;
  failing_reads_ = 0;
}

void Disk::power_cut(Cut cut) {
  auto after = std::make_unique<State>(*state_);
  Stream drawn = stream("cut", operations_);
  after->lose(cut, drawn);
  become(std::move(after));
}

Disk::Snapshot Disk::snapshot() const {
  Snapshot snapshot;
  snapshot.state_ = std::make_shared<State>(*state_);
  snapshot.operations_ = operations_;
  return snapshot;
}

void Disk::restore(const Snapshot& snapshot) {
  QUORATE_INVARIANT(snapshot.state_ != nullptr);
  become(std::make_unique<State>(*snapshot.state_));
  operations_ = snapshot.operations_;
}

std::unique_ptr<Disk> Disk::durable_copy() const {
  auto copy = std::make_unique<Disk>("durable", seed_);
  *copy->state_ = state_->after_cut();
  return copy;
}

bool Disk::is_settled() const {
  if (!state_->unsynced.empty() || state_->names != state_->durable_names) return false;
  constexpr std::size_t frame_size = 24 + 4096;
  return std::all_of(state_->names.begin(), state_->names.end(), [&](const auto& entry) {
    const State::File& file = state_->files.at(entry.second);
    if (file.shows_lost && !(file.visible == file.durable)) return false;
    return file.unsynced.empty() ||
           (entry.first.ends_with("-wal") && file.data.size() < frame_size);
  });
}

// --- the model

std::optional<Disk::Inode> Disk::find(const std::string& file) const {
  const auto found = state_->names.find(file);
  if (found == state_->names.end()) return std::nullopt;
  return found->second;
}

Disk::Inode Disk::create_unnamed() {
  const Inode inode = ++state_->last;
  state_->files[inode] = {};
  return inode;
}

std::optional<Disk::Inode> Disk::create(const std::string& file) {
  if (!begin_operation()) return std::nullopt;
  const Inode inode = create_unnamed();
  state_->names[file] = inode;
  state_->unsynced.push_back({"", file, inode});
  return inode;
}

std::uint64_t Disk::size_of(Inode inode) const { return state_->files.at(inode).visible.size(); }

std::uint64_t Disk::used() const {
  std::uint64_t bytes = 0;
  for (const auto& [inode, file] : state_->files) bytes += file.visible.size();
  return bytes;
}

Disk::Outcome Disk::write_at(Inode inode, std::uint64_t offset, ByteView data) {
  if (!begin_operation()) return Outcome::failed;
  State::File& file = state_->files.at(inode);
  const std::uint64_t end = offset + data.size();
  if (capacity_ && end > file.visible.size() && used() + (end - file.visible.size()) > *capacity_) {
    return Outcome::full;
  }
  for (const auto& [of, witness] : observers_) {
    if (!witness) continue;
    std::string_view known_as;
    for (const auto& [name, named] : state_->names) {
      if (named == inode) known_as = name;
    }
    witness(known_as, data);
  }
  file.visible.write(offset, data);
  file.unsynced.push_back({State::Operation::Kind::write, offset, file.data.size(), data.size()});
  append(file.data, data);
  return Outcome::well;
}

Disk::Outcome Disk::truncate(Inode inode, std::uint64_t size) {
  if (!begin_operation()) return Outcome::failed;
  State::File& file = state_->files.at(inode);
  file.visible.resize(size);
  file.unsynced.push_back({State::Operation::Kind::truncate, size, 0, 0});
  return Outcome::well;
}

std::optional<std::size_t> Disk::read_at(Inode inode, std::uint64_t offset,
                                         std::span<std::uint8_t> out) {
  if (is_down_) return std::nullopt;
  if (failing_reads_ > 0) {
    --failing_reads_;
    return std::nullopt;
  }
  return state_->files.at(inode).visible.read(offset, out);
}

Disk::Outcome Disk::sync_inode(Inode inode) {
  if (!begin_operation()) return Outcome::failed;
  latency_ += sync_time_;
  State::File& file = state_->files.at(inode);
  if (failing_syncs_ > 0) {
    --failing_syncs_;
    Stream drawn = stream("sync", operations_);
    // Often nothing of it has arrived.
    if (drawn.chance(one_in(2))) file.settle_some(Cut::subset, drawn);
    file.forget_unsynced();
    file.shows_lost = true;
    return Outcome::failed;
  }
  if (ignores_flushes_ && file.data.size() <= drive_cache) return Outcome::well;
  // A page that was touched is written as it is shown: also what an earlier sync of it lost.
  bool is_truncated = false;
  for (const State::Operation& operation : file.unsynced) {
    is_truncated = is_truncated || operation.kind == State::Operation::Kind::truncate;
  }
  if (is_truncated) {
    file.durable = file.visible;
    file.shows_lost = false;
  } else {
    file.durable.resize(file.visible.size());
    for (const State::Operation& operation : file.unsynced) {
      const std::uint64_t end = operation.offset + operation.length;
      for (std::uint64_t page = operation.offset / Content::page_size;
           page * Content::page_size < end; ++page) {
        file.durable.share_page(static_cast<std::size_t>(page), file.visible);
      }
    }
  }
  file.forget_unsynced();
  return Outcome::well;
}

Disk::Outcome Disk::sync_names() {
  if (!begin_operation()) return Outcome::failed;
  latency_ += sync_time_;
  if (failing_syncs_ > 0) {
    --failing_syncs_;
    return Outcome::failed;
  }
  if (ignores_flushes_) return Outcome::well;
  for (const State::Naming& naming : state_->unsynced) state_->make_durable(naming);
  state_->unsynced.clear();
  forget_unreachable();
  return Outcome::well;
}

Disk::Outcome Disk::unlink(const std::string& file) {
  const std::optional<Inode> inode = find(file);
  if (!inode) return Outcome::well;
  if (!begin_operation()) return Outcome::failed;
  state_->names.erase(file);
  state_->unsynced.push_back({file, "", *inode});
  return Outcome::well;
}

// --- faults

void Disk::lose(const std::string& file) {
  state_->names.erase(file);
  state_->durable_names.erase(file);
  std::erase_if(state_->unsynced,
                [&](const auto& naming) { return naming.to == file || naming.from == file; });
  forget_unreachable();
}

// --- plain files

std::vector<std::string> Disk::names() const {
  std::vector<std::string> names;
  for (const auto& [name, inode] : state_->names) names.push_back(name);
  return names;
}

Result<Bytes> Disk::read(const std::string& file) {
  const std::optional<Inode> inode = find(file);
  if (!inode || is_down_) return failed(file);
  Bytes bytes(static_cast<std::size_t>(size_of(*inode)));
  if (!read_at(*inode, 0, bytes)) return failed(file);
  return bytes;
}

Status Disk::write(const std::string& file, ByteView bytes) {
  std::optional<Inode> inode = find(file);
  if (!inode) inode = create(file);
  if (!inode) return failed(file);
  if (size_of(*inode) > 0 && truncate(*inode, 0) != Outcome::well) return failed(file);
  if (write_at(*inode, 0, bytes) != Outcome::well) return failed(file);
  return Done{};
}

Status Disk::sync(const std::string& file) {
  const std::optional<Inode> inode = find(file);
  if (!inode || sync_inode(*inode) != Outcome::well) return failed(file);
  return Done{};
}

Status Disk::rename(const std::string& from, const std::string& to) {
  const std::optional<Inode> inode = find(from);
  if (!inode || !begin_operation()) return failed(from);
  state_->names.erase(from);
  state_->names[to] = *inode;
  state_->unsynced.push_back({from, to, *inode});
  return Done{};
}

Status Disk::sync_folder() {
  if (sync_names() != Outcome::well) return failed("/");
  return Done{};
}

// --- sql::Files

std::vector<std::string> Disk::names_in(const std::filesystem::path& folder) {
  std::vector<std::string> names;
  if (is_down_) return names;
  for (const auto& [name, inode] : state_->names) {
    const std::filesystem::path path(name);
    if (path.parent_path() == folder) names.push_back(path.filename().string());
  }
  return names;
}

Status Disk::create_private(const std::filesystem::path& file) {
  if (is_down_) return failed(file.string());
  if (find(file.string())) return Done{};
  if (!create(file.string())) return failed(file.string());
  return Done{};
}

Status Disk::name_durably(const std::filesystem::path& written, const std::filesystem::path& file) {
  QUORATE_CHECK(sync(written.string()));
  QUORATE_CHECK(rename(written.string(), file.string()));
  return sync_folder();
}

void Disk::remove(const std::filesystem::path& file) { (void)unlink(file.string()); }

// It is dead once its name is gone or the machine has started again.
class Disk::PlainFile final : public sql::File {
 public:
  PlainFile(Disk& disk, std::string name, Inode inode)
      : disk_(disk),
        name_(std::move(name)),
        inode_(inode),
        boot_(disk.boots_),
        size_(disk.size_of(inode)) {}

  std::uint64_t size() const override { return size_; }
  Status read_at(std::uint64_t offset, std::span<std::uint8_t> out) override {
    return as_status(is_alive() && disk_.read_at(inode_, offset, out) == out.size());
  }
  Status write_at(std::uint64_t offset, ByteView bytes) override {
    return as_status(is_alive() && disk_.write_at(inode_, offset, bytes) == Outcome::well);
  }
  Status sync() override {
    return as_status(is_alive() && disk_.sync_inode(inode_) == Outcome::well);
  }

 private:
  bool is_alive() const { return boot_ == disk_.boots_ && disk_.find(name_) == inode_; }
  Status as_status(bool went_well) const {
    if (!went_well) return failed(name_);
    return Done{};
  }

  Disk& disk_;
  std::string name_;
  Inode inode_;
  std::uint64_t boot_;
  std::uint64_t size_;
};

Result<std::unique_ptr<sql::File>> Disk::open(const std::filesystem::path& file,
                                              Access /*access*/) {
  const std::optional<Inode> inode = find(file.string());
  if (!inode || is_down_) return failed(file.string());
  return std::unique_ptr<sql::File>(std::make_unique<PlainFile>(*this, file.string(), *inode));
}

Status Disk::settle_folder(const std::filesystem::path& /*folder*/) { return sync_folder(); }

// What a power cut leaves.

std::string_view name(Cut cut) { return cut_names[static_cast<std::size_t>(cut)]; }

std::optional<Cut> cut_named(std::string_view name) {
  const auto* found = std::find(cut_names.begin(), cut_names.end(), name);
  if (found == cut_names.end()) return std::nullopt;
  return static_cast<Cut>(found - cut_names.begin());
}

void Disk::State::File::settle_some(Cut cut, Stream& stream) {
  for (const Operation& operation : unsynced) {
    if (operation.kind == Operation::Kind::truncate) {
      if (draw(Cut::subset, stream) == Fate::kept) durable.resize(operation.offset);
      continue;
    }
    ByteView rest = data_of(operation);
    std::uint64_t offset = operation.offset;
    while (!rest.empty()) {
      const std::size_t to_boundary = piece_size - static_cast<std::size_t>(offset % piece_size);
      const std::size_t length = std::min(rest.size(), to_boundary);
      settle_piece(durable, offset, rest.first(length), cut, stream);
      offset += length;
      rest = rest.subspan(length);
    }
  }
}

void Disk::State::make_durable(const Naming& naming) {
  if (!naming.from.empty()) durable_names.erase(naming.from);
  if (!naming.to.empty()) durable_names[naming.to] = naming.inode;
}

void Disk::State::lose(Cut cut, Stream& stream) {
  std::size_t kept = 0;
  if (cut == Cut::keep) {
    kept = unsynced.size();
  } else if (cut != Cut::drop) {
    kept = static_cast<std::size_t>(stream.below(unsynced.size() + 1));
  }
  for (std::size_t i = 0; i < kept; ++i) make_durable(unsynced[i]);
  for (auto& [inode, file] : files) {
    if (cut == Cut::keep) {
      file.durable = file.visible;
    } else if (cut != Cut::drop) {
      file.settle_some(cut, stream);
    }
  }
  *this = after_cut();
}

Disk::State Disk::State::after_cut() const {
  State after;
  after.last = last;
  after.names = durable_names;
  after.durable_names = durable_names;
  for (const auto& [name, inode] : durable_names) {
    const Content& content = files.at(inode).durable;
    after.files[inode] = File{content, content, {}, {}, false};
  }
  return after;
}

// Not memcpy(): g++ knows that a length is at most a page, and then puts in its
// place an instruction that is slower for the log's unaligned frames.
std::size_t Content::read(std::uint64_t offset, std::span<std::uint8_t> out) const {
  const std::size_t bytes_read =
      offset >= size_
          ? 0
          : static_cast<std::size_t>(std::min<std::uint64_t>(out.size(), size_ - offset));
  std::size_t done = 0;
  while (done < bytes_read) {
    const std::size_t index = static_cast<std::size_t>((offset + done) / page_size);
    const std::size_t within = static_cast<std::size_t>((offset + done) % page_size);
    const std::size_t length = std::min(bytes_read - done, page_size - within);
    const Page& page = pages_[index] == nullptr ? page_of_zeros : *pages_[index];
    std::memmove(out.data() + done, page.data() + within, length);
    done += length;
  }
  std::fill(out.begin() + static_cast<std::ptrdiff_t>(bytes_read), out.end(), std::uint8_t{0});
  return bytes_read;
}

Content::Page& Content::writable(std::size_t index) {
  std::shared_ptr<Page>& page = pages_[index];
  if (page == nullptr) {
    page = std::make_shared<Page>();
  } else if (page.use_count() > 1) {
    page = std::make_shared<Page>(*page);
  }
  return *page;
}

void Content::write(std::uint64_t offset, ByteView data) {
  if (offset + data.size() > size_) resize(offset + data.size());
  while (!data.empty()) {
    const std::size_t index = static_cast<std::size_t>(offset / page_size);
    const std::size_t within = static_cast<std::size_t>(offset % page_size);
    const std::size_t length = std::min(data.size(), page_size - within);
    if (length == page_size && pages_[index].use_count() > 1) pages_[index] = nullptr;
    std::memmove(writable(index).data() + within, data.data(), length);
    offset += length;
    data = data.subspan(length);
  }
}

void Content::resize(std::uint64_t size) {
  const std::size_t within = static_cast<std::size_t>(size % page_size);
  pages_.resize(static_cast<std::size_t>((size + page_size - 1) / page_size));
  if (size < size_ && within > 0 && pages_.back() != nullptr) {
    Page& last = writable(pages_.size() - 1);
    std::fill(last.begin() + static_cast<std::ptrdiff_t>(within), last.end(), std::uint8_t{0});
  }
  size_ = size;
}

void Content::share_page(std::size_t index, const Content& other) {
  if (index < pages_.size() && index < other.pages_.size()) pages_[index] = other.pages_[index];
}

Bytes Content::all() const {
  Bytes bytes(static_cast<std::size_t>(size_));
  read(0, bytes);
  return bytes;
}

bool operator==(const Content& a, const Content& b) {
  if (a.size_ != b.size_) return false;
  for (std::size_t i = 0; i < a.pages_.size(); ++i) {
    if (a.pages_[i] == b.pages_[i]) continue;
    const Content::Page& left = a.pages_[i] == nullptr ? page_of_zeros : *a.pages_[i];
    const Content::Page& right = b.pages_[i] == nullptr ? page_of_zeros : *b.pages_[i];
    if (left != right) return false;
  }
  return true;
}

}  // namespace quorate::sim
