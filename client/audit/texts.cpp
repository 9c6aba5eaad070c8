#include "client/audit/texts.h"

#include <algorithm>
#include <utility>

#include "platform/containers/sorter.h"
#include "proto/encoding/reader.h"
#include "proto/statement/statement.h"

namespace quorate::audit {
namespace {

// Nothing is veiled without a salt: records have such a text's own hash. A profile is JSON.
Hash hash_of(const record::Salt& salt, ByteView text) {
  if (salt != record::Salt{}) return record::veil(salt, text);
  const bool is_json = !text.empty() && text.front() == '{';
  return is_json ? record::profile_hash(text) : statement::request_id(text);
}

struct TextHead {
  record::Salt salt;
  std::size_t size;
};

Result<TextHead> head_of(ByteView entry) {
  layout::Reader in(entry);
  QUORATE_TRY(const record::Salt salt, in.array<sizeof(record::Salt)>("a text's salt"));
  QUORATE_TRY(const std::uint32_t size, in.u32("a text's length"));
  return TextHead{salt, size};
}

// Calls `take` with the hash and the bytes of each text that is there in whole. Returns where the
// last of them ends.
template <typename Take>
std::size_t hash_whole_texts(ByteView stretch, const Take& take) {
  ByteView rest = stretch;
  while (const auto one = record::PackedTexts::take_first(rest))
    take(hash_of(one->salt, one->text), one->text);
  return stretch.size() - rest.size();
}

}  // namespace

Result<Texts> Texts::open(const Replica& replica, const spill::Room& room) {
  Texts texts;
  spill::Sorter rows(room);
  QUORATE_CHECK(replica.read_texts([&](const StoredText& one) {
    ByteArray<row_size> row;
    const Hash hash = hash_of(one.salt, one.text);
    std::copy_n(hash.begin(), sizeof(Key), row.begin());
    for (std::size_t i = 0; i < sizeof(one.offset); ++i)
      row[row_size - 1 - i] = static_cast<std::uint8_t>(one.offset >> (8 * i));
    rows.add(row);
    texts.size_ = one.offset + StoredText::head_size + one.text.size();
  }));
  if (rows.size() == 0) return texts;
  texts.index_ = spill::ScratchFile(room.quarter().quarter());
  std::optional<Key> last;
  QUORATE_CHECK(rows.each([&](ByteView row) -> Status {
    Key key;
    std::ranges::copy(row.first(key.size()), key.begin());
    if (std::exchange(last, key) == key) return Done{};  // a profile comes with every page
    if (texts.index_.size() % (rows_per_page * row_size) == 0) texts.first_keys_.push_back(key);
    return texts.index_.append(row);
  }));
  QUORATE_TRY(texts.file_, home::FileReader::open(replica.texts_file(), 0));
  return texts;
}

bool Texts::is_damaged(const Replica& replica) {
  return !replica.read_texts([](const StoredText&) {});
}

Result<Texts> Texts::pick(const Replica& replica, const std::set<Hash>& wanted) {
  Texts texts;
  if (wanted.empty()) return texts;
  QUORATE_CHECK(replica.read_texts([&](const StoredText& one) {
    if (texts.added_.size() == wanted.size()) return;
    const Hash hash = hash_of(one.salt, one.text);
    if (wanted.contains(hash)) texts.added_.try_emplace(hash, one.text.begin(), one.text.end());
  }));
  return texts;
}

bool Texts::catch_up(const Replica& replica) {
  constexpr std::uint64_t most_in_memory = std::uint64_t{4} << 20;
  const std::uint64_t size = replica.mark().texts_bytes;
  if (!file_ || size < size_ || size - size_ > most_in_memory) return false;
  if (size == size_) return true;
  const Result<Bytes> read = file_->read_at(size_, size - size_);
  if (!read) return false;
  const auto keep = [&](const Hash& hash, ByteView text) {
    added_.try_emplace(hash, text.begin(), text.end());
  };
  return hash_whole_texts(*read, keep) == read->size();
}

void Texts::add(const std::vector<Text>& texts) {
  for (const Text& text : texts) added_.insert_or_assign(hash_of(text.salt, text.text), text.text);
}

Result<std::optional<std::uint64_t>> Texts::offset_of(const Hash& veil) const {
  Key key;
  std::copy_n(veil.begin(), sizeof(Key), key.begin());
  const auto behind = std::ranges::upper_bound(first_keys_, key);
  if (behind == first_keys_.begin()) return std::optional<std::uint64_t>();
  ByteArray<rows_per_page * row_size> buffer;
  const std::uint64_t begin =
      static_cast<std::uint64_t>(behind - first_keys_.begin() - 1) * buffer.size();
  const std::span<std::uint8_t> page =
      std::span(buffer).first(std::min<std::uint64_t>(buffer.size(), index_.size() - begin));
  QUORATE_CHECK(index_.read(begin, page));
  for (std::size_t at = 0; at < page.size(); at += row_size) {
    if (page[at + sizeof(Key) - 1] != key.back()) continue;  // those of a page begin alike
    if (!std::ranges::equal(page.subspan(at, sizeof(Key)), key)) continue;
    layout::Reader in(page.subspan(at + sizeof(Key)));
    QUORATE_TRY(const std::uint64_t offset, in.u64("an offset"));
    return std::optional(offset);
  }
  return std::optional<std::uint64_t>();
}

Status Texts::move_window(std::uint64_t offset) const {
  constexpr std::uint64_t window_size = std::uint64_t{128} * 1024;
  window_.places.clear();
  QUORATE_TRY(window_.bytes, file_->read_at(offset, std::min(window_size, size_ - offset)));
  const auto note = [&](const Hash& hash, ByteView text) {
    const auto begin = static_cast<std::size_t>(text.data() - window_.bytes.data());
    window_.places.push_back({hash, begin, text.size()});
  };
  window_.end = offset + hash_whole_texts(window_.bytes, note);
  std::ranges::sort(window_.places, {}, &Window::Place::hash);
  return Done{};
}

std::optional<Bytes> Texts::in_window(const Hash& veil) const {
  const auto place = std::ranges::lower_bound(window_.places, veil, {}, &Window::Place::hash);
  if (place == window_.places.end() || place->hash != veil) return std::nullopt;
  const ByteView text = ByteView(window_.bytes).subspan(place->offset, place->size);
  return Bytes(text.begin(), text.end());
}

Result<std::optional<Bytes>> Texts::read(const Hash& veil) const {
  if (std::optional<Bytes> near = in_window(veil)) return near;
  QUORATE_TRY(const std::optional<std::uint64_t> offset, offset_of(veil));
  if (!offset) return std::optional<Bytes>();
  if (*offset >= window_.end) {
    QUORATE_CHECK(move_window(*offset));
    if (std::optional<Bytes> ahead = in_window(veil)) return ahead;
  }
  QUORATE_TRY(const Bytes entry, file_->read_at(*offset, StoredText::head_size));
  QUORATE_TRY(const TextHead head, head_of(entry));
  const std::uint64_t begin = *offset + StoredText::head_size;
  if (head.size > size_ - begin) return fail(Code::io, "a ledger's texts changed while being read");
  QUORATE_TRY(Bytes text, file_->read_at(begin, head.size));
  if (hash_of(head.salt, text) != veil) return std::optional<Bytes>();
  return std::optional(std::move(text));
}

const Bytes* Texts::find(const Hash& veil) const {
  if (const auto found = added_.find(veil); found != added_.end()) return &found->second;
  if (const auto found = read_.find(veil); found != read_.end()) return &found->second;
  if (!file_) return nullptr;
  Result<std::optional<Bytes>> text = read(veil);
  if (!text) failure_ = text.error();
  if (!text || !*text) return nullptr;
  return &read_.emplace(veil, **std::move(text)).first->second;
}

Status Texts::release() {
  read_.clear();
  if (!failure_) return Done{};
  return Unexpected(*std::exchange(failure_, std::nullopt));
}

std::string name_behind(const Texts& texts, const Hash& veil) {
  const Bytes* const text = texts.find(veil);
  if (text == nullptr) return "erased";
  std::string out;
  for (const std::uint8_t byte : *text)
    out += byte >= 0x20 && byte <= 0x7e ? static_cast<char>(byte) : '?';
  return out;
}

}  // namespace quorate::audit
