#include "client/index/index_file.h"

#include <sodium.h>

#include <numeric>

namespace quorate::audit {
namespace {

using Offset = std::uint32_t;
using Checksum = std::uint64_t;
constexpr std::size_t offsets_begin = sizeof(IndexHead) + sizeof(Checksum);

template <typename T>
ByteView as_stored(const T& value) {
  static_assert(std::has_unique_object_representations_v<T>);
  return {reinterpret_cast<const std::uint8_t*>(&value), sizeof(T)};
}

std::uint64_t count_buckets(const IndexHead& head) { return head.rows / 16 + 1; }
std::uint64_t bucket_of(std::uint32_t tag, const IndexHead& head) {
  return (tag >> 4U) * count_buckets(head) >> 28U;
}

Unexpected<Error> damaged_index() { return fail(Code::malformed, "its index is damaged"); }

}  // namespace

std::uint64_t keyed_hash(const IndexKey& key, ByteView bytes) {
  ByteArray<crypto_shorthash_BYTES> hash;
  crypto_shorthash(hash.data(), bytes.data(), bytes.size(), key.data());
  return stored_at<std::uint64_t>(hash, 0);
}

ByteView IndexRow::bytes() const { return as_stored(*this); }

Result<IndexFile> IndexFile::write(const home::Path& path, const IndexKey& key, IndexHead head,
                                   const std::vector<IndexRow>& rows) {
  head.rows = rows.size();
  const Checksum head_checksum = keyed_hash(key, as_stored(head));
  std::vector<Offset> offsets(count_buckets(head) + 1, sizeof(Checksum));
  offsets.front() = static_cast<Offset>(offsets_begin + offsets.size() * sizeof(Offset));
  for (const IndexRow& row : rows) offsets[bucket_of(row.tag, head) + 1] += sizeof(IndexRow);
  std::partial_sum(offsets.begin(), offsets.end(), offsets.begin());
  Bytes out(offsets.back());
  const auto put = [&out](std::size_t offset, const auto& value) {
    std::memcpy(&out[offset], &value, sizeof value);
  };
  put(0, head);
  put(sizeof head, head_checksum);
  std::memcpy(&out[offsets_begin], offsets.data(), offsets.size() * sizeof(Offset));
  std::vector<Offset> ends = offsets;
  for (const IndexRow& row : rows) {
    Offset& end = ends[bucket_of(row.tag, head)];
    put(end, row);
    end += sizeof row;
  }
  for (std::size_t bucket = 0; bucket < count_buckets(head); ++bucket) {
    const ByteView its = ByteView(out).subspan(offsets[bucket], ends[bucket] - offsets[bucket]);
    put(ends[bucket], keyed_hash(key, its) + head_checksum + bucket);
  }
  QUORATE_CHECK(home::write_file(path, text_of(out), 0600, home::Existing::replace));
  QUORATE_TRY(IndexFile file, open(path, key));
  if (file.head_ != head) return fail(Code::io, "another command has replaced " + path.string());
  return file;
}

Result<IndexFile> IndexFile::open(const home::Path& path, const IndexKey& key) {
  QUORATE_TRY(home::FileReader reader, home::FileReader::open(path, 0));
  IndexFile file(std::move(reader), key);
  QUORATE_TRY(const Bytes first, file.file_.read_at(0, offsets_begin));
  file.head_ = stored_at<IndexHead>(first, 0);
  file.head_checksum_ = stored_at<Checksum>(first, sizeof(IndexHead));
  if (file.head_checksum_ != keyed_hash(key, as_stored(file.head_))) return damaged_index();
  return file;
}

Status IndexFile::read_bucket(std::uint32_t tag, const TakeRow& take) const {
  return read_buckets(bucket_of(tag, head_), 1, take);
}

Status IndexFile::read_all(const TakeRow& take) const {
  return read_buckets(0, count_buckets(head_), take);
}

Status IndexFile::read_buckets(std::uint64_t first, std::uint64_t count,
                               const TakeRow& take) const {
  QUORATE_TRY(const Bytes offsets,
              file_.read_at(offsets_begin + first * sizeof(Offset), (count + 1) * sizeof(Offset)));
  const auto offset = [&](std::size_t i) { return stored_at<Offset>(offsets, i * sizeof(Offset)); };
  const Offset size = offset(count) - offset(0);
  if (size > head_.rows * sizeof(IndexRow) + count * sizeof(Checksum)) return damaged_index();
  QUORATE_TRY(const Bytes all, file_.read_at(offset(0), size));
  ByteView rest = all;
  for (std::size_t i = 0; i < count; ++i) {
    const Offset length = offset(i + 1) - offset(i);
    if (length > rest.size() || length % sizeof(IndexRow) != sizeof(Checksum))
      return damaged_index();
    const ByteView rows = rest.first(length - sizeof(Checksum));
    if (stored_at<Checksum>(rest, rows.size()) !=
        keyed_hash(key_, rows) + head_checksum_ + first + i)
      return damaged_index();
    for (std::size_t at = 0; at < rows.size(); at += sizeof(IndexRow))
      take(stored_at<IndexRow>(rows, at));
    rest = rest.subspan(length);
  }
  return Done{};
}

}  // namespace quorate::audit
