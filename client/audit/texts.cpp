#include "client/audit/texts.h"

#include <algorithm>
#include <utility>

#include "proto/statement/statement.h"

namespace quorate::audit {
namespace {

// Nothing is veiled without a salt: records have such a text's own hash. A profile is JSON.
Hash hash_of(const Text& text) {
  if (text.salt != record::Salt{}) return record::veil(text.salt, text.text);
  const bool is_json = !text.text.empty() && text.text.front() == '{';
  return is_json ? record::profile_hash(text.text) : statement::request_id(text.text);
}

}  // namespace

Result<Texts> Texts::open(const Replica& replica) {
  Texts texts;
  QUORATE_CHECK(replica.read_texts([&](const Text& text, std::uint64_t offset) {
    texts.places_.push_back({hash_of(text), offset, text.text.size()});
  }));
  if (texts.places_.empty()) return texts;
  QUORATE_TRY(texts.file_, home::FileReader::open(replica.texts_file(), 0));
  std::ranges::sort(texts.places_, {}, &Place::hash);
  return texts;
}

void Texts::add(const std::vector<Text>& texts) {
  for (const Text& text : texts) added_.insert_or_assign(hash_of(text), text.text);
}

const Bytes* Texts::find(const Hash& veil) const {
  if (const auto found = added_.find(veil); found != added_.end()) return &found->second;
  if (const auto found = read_.find(veil); found != read_.end()) return &found->second;
  const auto place = std::ranges::lower_bound(places_, veil, {}, &Place::hash);
  if (place == places_.end() || place->hash != veil) return nullptr;
  Result<Bytes> text = file_->read_at(place->offset, place->size);
  if (text) return &read_.emplace(veil, *std::move(text)).first->second;
  failure_ = text.error();
  return nullptr;
}

Status Texts::release() {
  read_.clear();
  if (!failure_) return Done{};
  return tl::unexpected(*std::exchange(failure_, std::nullopt));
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
