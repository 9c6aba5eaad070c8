#include "client/audit/erasable_texts.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "crypto/base/printable.h"
#include "proto/encoding/layout.h"
#include "proto/statement/statement.h"

namespace quorate::audit {
namespace {

// No erasable text lacks a salt: records have such a text's own hash. A profile is JSON.
Hash hash_of(const ledger::Salt& salt, ByteView text) {
  if (salt != ledger::Salt{}) return ledger::salted_hash(salt, text);
  const bool is_json = !text.empty() && text.front() == '{';
  return is_json ? ledger::profile_hash(text) : statement::request_id(text);
}

std::uint64_t hash_prefix(const Hash& hash) {
  return std::bit_cast<std::array<std::uint64_t, 4>>(hash)[0];
}

struct TextHead {
  ledger::Salt salt;
  std::size_t size;
};

Result<TextHead> head_of(ByteView entry) {
  encoding::Reader in(entry);
  QUORATE_TRY(const ledger::Salt salt, in.array<sizeof(ledger::Salt)>("a text's salt"));
  QUORATE_TRY(const std::uint32_t size, in.u32("a text's length"));
  return TextHead{salt, size};
}

// Calls `on_text` with the hash and the bytes of each text that is there in whole. Returns where
// the last of them ends.
template <typename Take>
std::size_t hash_whole_texts(ByteView stretch, const Take& on_text) {
  ByteView rest = stretch;
  while (const auto entry = ledger::PackedTexts::take_first(rest))
    on_text(hash_of(entry->salt, entry->text), entry->text);
  return stretch.size() - rest.size();
}

}  // namespace

Result<Texts> Texts::open_in_order(const LedgerCopy& ledger_copy, std::uint64_t offset) {
  Texts texts;
  texts.size_ = ledger_copy.texts_size();
  if (texts.size_ <= offset) return texts;
  texts.begin_ = texts.window_.end = offset;
  texts.unindexed_ = &ledger_copy;
  QUORATE_TRY(texts.file_, home::FileReader::open(ledger_copy.texts_file(), 0));
  return texts;
}

Result<Texts> Texts::open(const LedgerCopy& ledger_copy, const containers::Capacity& capacity) {
  QUORATE_TRY(Texts texts, open_in_order(ledger_copy, 0));
  if (texts.unindexed_ != nullptr) QUORATE_CHECK(texts.make_index(capacity));
  return texts;
}

Status Texts::make_index(const containers::Capacity& capacity) const {
  containers::Sorter rows(capacity);
  const auto add_row = [&](const StoredText& text) {
    ByteArray<row_size> row;
    const Hash hash = hash_of(text.salt, text.text);
    std::copy_n(hash.begin(), sizeof(Key), row.begin());
    for (std::size_t i = 0; i < sizeof(text.offset); ++i)
      row[row_size - 1 - i] = static_cast<std::uint8_t>(text.offset >> (8 * i));
    rows.add(row);
  };
  QUORATE_CHECK(std::exchange(unindexed_, nullptr)->read_texts(add_row, begin_));
  index_ = containers::ScratchFile(capacity.quarter().quarter());
  std::optional<Key> last;
  return rows.each([&](ByteView row) -> Status {
    Key key;
    std::ranges::copy(row.first(key.size()), key.begin());
    if (std::exchange(last, key) == key) return Done{};  // a profile comes with every page
    if (index_.size() % (rows_per_page * row_size) == 0) first_keys_.push_back(key);
    return index_.append(row);
  });
}

bool Texts::is_damaged(const LedgerCopy& ledger_copy) {
  return !ledger_copy.read_texts([](const StoredText&) {});
}

bool Texts::add_stored(ByteView stretch) {
  const auto keep = [&](const Hash& hash, ByteView text) {
    added_.try_emplace(hash, text.begin(), text.end());
  };
  return hash_whole_texts(stretch, keep) == stretch.size();
}

void Texts::add(const std::vector<Text>& texts) {
  for (const Text& text : texts) added_.insert_or_assign(hash_of(text.salt, text.text), text.text);
}

Result<std::optional<std::uint64_t>> Texts::offset_of(const Hash& salted_hash) const {
  Key key;
  std::copy_n(salted_hash.begin(), sizeof(Key), key.begin());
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
    encoding::Reader in(page.subspan(at + sizeof(Key)));
    QUORATE_TRY(const std::uint64_t offset, in.u64("an offset"));
    return std::optional(offset);
  }
  return std::optional<std::uint64_t>();
}

Status Texts::move_window(std::uint64_t offset) const {
  constexpr std::uint64_t window_size = std::uint64_t{128} * 1024;
  window_.positions.clear();
  QUORATE_TRY(const Bytes entry, file_->read_at(offset, StoredText::head_size));
  QUORATE_TRY(const TextHead first, head_of(entry));
  const std::uint64_t size = window_size + std::min(first.size, StoredText::text_limit);
  QUORATE_TRY(window_.bytes, file_->read_at(offset, std::min(size, size_ - offset)));
  window_.begin = offset;
  const auto note = [&](const Hash& hash, ByteView text) {
    const auto begin = static_cast<std::size_t>(text.data() - window_.bytes.data());
    window_.positions.push_back({hash_prefix(hash), hash, begin, text.size()});
  };
  window_.end = offset + hash_whole_texts(window_.bytes, note);
  std::ranges::sort(window_.positions, {}, &Window::Position::prefix);
  return Done{};
}

std::optional<Texts::Found> Texts::in_window(const Hash& salted_hash) const {
  const std::uint64_t prefix = hash_prefix(salted_hash);
  const auto end = window_.positions.end();
  auto position =
      std::ranges::lower_bound(window_.positions, prefix, {}, &Window::Position::prefix);
  while (position != end && position->prefix == prefix && position->hash != salted_hash) ++position;
  if (position == end || position->prefix != prefix) return std::nullopt;
  const ByteView text = ByteView(window_.bytes).subspan(position->offset, position->size);
  return Found{{text.begin(), text.end()},
               window_.begin + position->offset - StoredText::head_size};
}

Result<std::optional<Texts::Found>> Texts::read(const Hash& salted_hash) const {
  if (std::optional<Found> near = in_window(salted_hash)) return near;
  if (unindexed_ != nullptr) {
    if (window_.end < size_) QUORATE_CHECK(move_window(window_.end));
    if (std::optional<Found> next = in_window(salted_hash)) return next;
    QUORATE_CHECK(make_index(unindexed_->spill_capacity()));
  }
  QUORATE_TRY(const std::optional<std::uint64_t> offset, offset_of(salted_hash));
  if (!offset) return std::optional<Found>();
  if (*offset >= window_.end) {
    QUORATE_CHECK(move_window(*offset));
    if (std::optional<Found> ahead = in_window(salted_hash)) return ahead;
  }
  QUORATE_TRY(const Bytes entry, file_->read_at(*offset, StoredText::head_size));
  QUORATE_TRY(const TextHead head, head_of(entry));
  const std::uint64_t begin = *offset + StoredText::head_size;
  if (head.size > size_ - begin) return fail(Code::io, "a ledger's texts changed while being read");
  QUORATE_TRY(Bytes text, file_->read_at(begin, head.size));
  if (hash_of(head.salt, text) != salted_hash) return std::optional<Found>();
  return std::optional(Found{std::move(text), *offset});
}

const Bytes* Texts::find(const Hash& salted_hash) const {
  if (const auto found = added_.find(salted_hash); found != added_.end()) return &found->second;
  if (const auto found = read_.find(salted_hash); found != read_.end()) return &found->second.text;
  if (!file_) return nullptr;
  Result<std::optional<Found>> found = read(salted_hash);
  if (!found) failure_ = found.error();
  if (!found || !*found) return nullptr;
  return &read_.emplace(salted_hash, **std::move(found)).first->second.text;
}

std::vector<Texts::ByteRange> Texts::stretches_found() const {
  std::vector<ByteRange> all;
  all.reserve(read_.size());
  for (const auto& [salted_hash, found] : read_)
    all.push_back({found.offset, StoredText::head_size + found.text.size()});
  std::ranges::sort(all, {}, &ByteRange::offset);
  std::vector<ByteRange> joined;
  for (const ByteRange& stretch : all) {
    if (joined.empty() || joined.back().offset + joined.back().size != stretch.offset)
      joined.push_back({stretch.offset, 0});
    joined.back().size += stretch.size;
  }
  return joined;
}

Status Texts::release() {
  read_.clear();
  if (!failure_) return Done{};
  return Unexpected(*std::exchange(failure_, std::nullopt));
}

std::string name_behind(const Texts& texts, const Hash& salted_hash) {
  const Bytes* const text = texts.find(salted_hash);
  if (text == nullptr) return "erased";
  std::string out(text->begin(), text->end());
  for (char& c : out) c = is_printable(c) ? c : '?';
  return out;
}

}  // namespace quorate::audit
