#include "platform/containers/external_sort.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

namespace quorate::containers {
namespace {

constexpr std::size_t largest_buffer = std::size_t{256} * 1024;

using RowSize = std::uint32_t;  // stands before each row of a run

std::uint64_t prefix_of(ByteView row) {
  std::uint64_t prefix = 0;
  for (std::size_t i = 0; i < sizeof(prefix); ++i)
    prefix = prefix << 8U | (i < row.size() ? row[i] : 0U);
  return prefix;
}

bool is_before(ByteView left, ByteView right) { return text_of(left) < text_of(right); }

class RunReader {
 public:
  RunReader(const ScratchFile& file, std::pair<std::uint64_t, std::uint64_t> range,
            std::size_t buffer_size)
      : file_(&file), next_(range.first), end_(range.second), buffer_size_(buffer_size) {}

  ByteView row() const { return ByteView(buffer_).subspan(used_ - row_size_, row_size_); }

  // False at the end of the run.
  Result<bool> advance() {
    if (used_ == buffer_.size() && next_ == end_) return false;
    QUORATE_CHECK(have(sizeof(RowSize)));
    std::memcpy(&row_size_, buffer_.data() + used_, sizeof(RowSize));
    used_ += sizeof(RowSize);
    QUORATE_CHECK(have(row_size_));
    used_ += row_size_;
    return true;
  }

 private:
  Status have(std::size_t size) {
    const std::size_t buffered = buffer_.size() - used_;
    if (buffered >= size) return Done{};
    const std::size_t more =
        std::min<std::uint64_t>(std::max(size, buffer_size_) - buffered, end_ - next_);
    if (buffered + more < size)
      return fail(Code::io,
                  "a temporary file used for sorting is damaged: a record in it is truncated");
    buffer_.erase(buffer_.begin(), buffer_.begin() + static_cast<std::ptrdiff_t>(used_));
    used_ = 0;
    buffer_.resize(buffered + more);
    next_ += more;
    return file_->read(next_ - more, std::span(buffer_).subspan(buffered));
  }

  const ScratchFile* file_;
  std::uint64_t next_;
  std::uint64_t end_;
  std::size_t buffer_size_;
  Bytes buffer_;
  std::size_t used_ = 0;
  RowSize row_size_ = 0;
};

}  // namespace

Sorter::Sorter(Capacity capacity)
    : capacity_(std::move(capacity)),
      state_{ScratchFile(Capacity{capacity_.folder, std::min(capacity_.memory, largest_buffer)})} {}

void Sorter::add(ByteView row) {
  ++size_;
  const std::size_t used = state_.rows.size() + state_.positions.size() * sizeof(Position);
  if (!capacity_.folder.empty() && used + row.size() > capacity_.memory) write_run();
  if (state_.failure) return;
  state_.positions.push_back({prefix_of(row), state_.rows.size(), row.size()});
  state_.rows.insert(state_.rows.end(), row.begin(), row.end());
}

Status Sorter::status() const {
  if (state_.failure) return Unexpected<Error>(*state_.failure);
  return Done{};
}

ByteView Sorter::row_at(const Position& position) const {
  return ByteView(state_.rows).subspan(position.offset, position.size);
}

void Sorter::sort_rows() const {
  std::sort(state_.positions.begin(), state_.positions.end(),
            [&](const Position& a, const Position& b) {
              return a.prefix != b.prefix ? a.prefix < b.prefix : is_before(row_at(a), row_at(b));
            });
}

void Sorter::write_run() const {
  if (state_.positions.empty()) return;
  sort_rows();
  for (const Position& position : state_.positions) {
    const auto size = static_cast<RowSize>(position.size);
    ByteArray<sizeof(RowSize)> head;
    std::memcpy(head.data(), &size, head.size());
    Status written = state_.file.append(head);
    if (written) written = state_.file.append(row_at(position));
    if (written) continue;
    state_.failure = written.error();
    break;
  }
  state_.ends.push_back(state_.file.size());
  state_.rows.clear();
  state_.positions.clear();
}

Status Sorter::merge(const std::function<Status(ByteView row)>& callback) const {
  const std::size_t buffer_size =
      std::clamp<std::size_t>(capacity_.memory / state_.ends.size(), 64, largest_buffer);
  std::vector<RunReader> runs;
  runs.reserve(state_.ends.size());
  std::vector<RunReader*> heap;
  std::uint64_t begin = 0;
  for (const std::uint64_t end : state_.ends) {
    RunReader& run = runs.emplace_back(state_.file, std::pair(begin, end), buffer_size);
    begin = end;
    QUORATE_TRY(const bool has_row, run.advance());
    if (has_row) heap.push_back(&run);
  }
  const auto is_later = [](const RunReader* left, const RunReader* right) {
    return is_before(right->row(), left->row());
  };
  std::ranges::make_heap(heap, is_later);
  while (!heap.empty()) {
    std::ranges::pop_heap(heap, is_later);
    QUORATE_CHECK(callback(heap.back()->row()));
    QUORATE_TRY(const bool has_more, heap.back()->advance());
    if (has_more) {
      std::ranges::push_heap(heap, is_later);
    } else {
      heap.pop_back();
    }
  }
  return Done{};
}

Status Sorter::each(const std::function<Status(ByteView row)>& callback) const {
  if (state_.ends.empty()) {
    sort_rows();
    for (const Position& position : state_.positions) QUORATE_CHECK(callback(row_at(position)));
    return Done{};
  }
  write_run();
  if (state_.failure) return status();
  state_.rows = Bytes();  // the runs' buffers take their memory
  state_.positions = std::vector<Position>();
  return merge(callback);
}

Status ScratchFile::create() {
  file_ = nameless_file(capacity_.folder);
  if (file_.number() < 0 && (errno == EACCES || errno == EROFS)) {
    capacity_.folder = "/var/tmp";
    file_ = nameless_file(capacity_.folder);
  }
  if (file_.number() < 0) return cannot("make a temporary file in", capacity_.folder);
  return Done{};
}

Status ScratchFile::append(ByteView bytes) {
  newest_.insert(newest_.end(), bytes.begin(), bytes.end());
  if (capacity_.folder.empty() || newest_.size() <= capacity_.memory) return Done{};
  if (file_.number() < 0) QUORATE_CHECK(create());
  if (!write_all(file_.number(), newest_))
    return cannot("write a temporary file in", capacity_.folder);
  written_ += newest_.size();
  newest_.clear();
  return Done{};
}

Status ScratchFile::read(std::uint64_t offset, std::span<std::uint8_t> out) const {
  QUORATE_INVARIANT(offset + out.size() <= size());
  while (!out.empty() && offset < written_) {
    const std::size_t wanted = std::min<std::uint64_t>(out.size(), written_ - offset);
    const ssize_t bytes_read =
        ::pread(file_.number(), out.data(), wanted, static_cast<off_t>(offset));
    if (bytes_read < 0 && errno == EINTR) continue;
    if (bytes_read == 0) errno = EIO;
    if (bytes_read <= 0) return cannot("read a temporary file in", capacity_.folder);
    offset += static_cast<std::uint64_t>(bytes_read);
    out = out.subspan(static_cast<std::size_t>(bytes_read));
  }
  if (!out.empty())
    std::ranges::copy(ByteView(newest_).subspan(offset - written_, out.size()), out.begin());
  return Done{};
}

}  // namespace quorate::containers
