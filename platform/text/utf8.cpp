#include "platform/text/utf8.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <utility>

#include "crypto/base/bytes.h"
#include "crypto/base/printable.h"

namespace quorate::utf8 {
namespace {

// Unicode's controls, line separators and default ignorable code points, which include the marks of
// direction.
constexpr auto unseen = std::to_array<std::pair<char32_t, char32_t>>(
    {{0x0, 0x1f},      {0x7f, 0x9f},       {0xad, 0xad},       {0x34f, 0x34f},
     {0x61c, 0x61c},   {0x115f, 0x1160},   {0x17b4, 0x17b5},   {0x180b, 0x180f},
     {0x200b, 0x200f}, {0x2028, 0x202e},   {0x2060, 0x206f},   {0x3164, 0x3164},
     {0xfe00, 0xfe0f}, {0xfeff, 0xfeff},   {0xffa0, 0xffa0},   {0xfff0, 0xfffb},
     {0xfffe, 0xffff}, {0x1bca0, 0x1bca3}, {0x1d173, 0x1d17a}, {0xe0000, 0xe0fff}});

// Takes the first character off a text that is not empty; where that is not valid, one byte.
std::optional<char32_t> take_character(std::string_view& text) {
  const auto lead = static_cast<std::uint8_t>(text.front());
  text.remove_prefix(1);
  if (lead < 0x80) return lead;
  const std::size_t following = lead >= 0xf0 ? 3 : lead >= 0xe0 ? 2 : 1;
  if (lead < 0xc0 || lead > 0xf4 || text.size() < following) return std::nullopt;
  char32_t point = lead & (0x3fU >> following);
  for (const char c : text.substr(0, following)) {
    const auto byte = static_cast<std::uint8_t>(c);
    if ((byte & 0xc0) != 0x80) return std::nullopt;
    point = point << 6 | (byte & 0x3fU);
  }
  constexpr std::array<char32_t, 4> min_code_point{0, 0x80, 0x800, 0x10000};
  if (point < min_code_point[following] || point > 0x10ffff || (point >= 0xd800 && point <= 0xdfff))
    return std::nullopt;
  text.remove_prefix(following);
  return point;
}

bool is_seen(std::optional<char32_t> point) {
  return point && std::none_of(unseen.begin(), unseen.end(), [&](const auto& range) {
           return *point >= range.first && *point <= range.second;
         });
}

}  // namespace

bool is_valid(std::string_view text) {
  while (!text.empty()) {
    if (!take_character(text)) return false;
  }
  return true;
}

bool is_printable(std::string_view text) {
  while (!text.empty()) {
    if (!is_seen(take_character(text))) return false;
  }
  return true;
}

std::string printable(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::string_view before = text;
    const bool seen = is_seen(take_character(text));
    const std::string_view bytes = before.substr(0, before.size() - text.size());
    out += seen ? std::string(bytes) : quorate::printable(bytes);
  }
  return out;
}

std::string with_plain_blanks(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::string_view before = text;
    const char32_t point = take_character(text).value_or(U'?');
    const bool is_blank = point == 0xa0 || point == 0x1680 ||
                          (point >= 0x2000 && point <= 0x200a) || point == 0x202f ||
                          point == 0x205f || point == 0x3000;
    out += is_blank ? std::string_view(" ") : before.substr(0, before.size() - text.size());
  }
  return out;
}

std::size_t length(std::string_view text) {
  return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), [](char c) {
    return (static_cast<std::uint8_t>(c) & 0xc0) != 0x80;
  }));
}

}  // namespace quorate::utf8

namespace quorate::text {
namespace {

constexpr std::string_view mark = "\xef\xbb\xbf";

struct Spelling {
  std::string_view written;
  std::string_view meant;
};

constexpr std::array spellings = {
    Spelling{"\r\n", "\n"},         // Windows
    Spelling{"\r", "\n"},           // what was a Macintosh
    Spelling{"\t", " "},            //
    Spelling{"\v", " "},            //
    Spelling{"\f", " "},            //
    Spelling{"\xc2\xa0", " "},      // no-break space: web pages, word processors
    Spelling{"\xe2\x80\xaf", " "},  // narrow no-break space
    Spelling{"\xe2\x80\x8b", ""},   // zero width space: chat programs break long words with it
    Spelling{"\xe2\x81\xa0", ""},   // word joiner
    Spelling{"\xc2\xad", ""},       // soft hyphen
    Spelling{mark, ""},
};

// Of a character that has another meaning than itself, what it is written as; else none.
const Spelling* spelling_at(std::string_view text) {
  const char first = text.front();
  if (first >= ' ' && first <= '~') return nullptr;
  for (const Spelling& spelling : spellings) {
    if (*spelling.written.data() == first && text.starts_with(spelling.written)) return &spelling;
  }
  return nullptr;
}

// No text of ours holds a NUL; in UTF-16 every second byte of ASCII is one.
bool is_utf16(std::string_view text) {
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")) return true;
  return text.size() >= 2 && (text[0] == '\0') != (text[1] == '\0');
}

}  // namespace

Status check_encoding(std::string_view text) {
  if (!is_utf16(text)) return Done{};
  return fail(Code::malformed,
              "the text is saved as UTF-16, as PowerShell's > and some editors do: save it as "
              "UTF-8, or convert it with `iconv -f UTF-16 -t UTF-8`");
}

std::string narrowed(std::string_view text) {
  if (!is_utf16(text)) return std::string(text);
  const std::size_t low = text[0] == '\xfe' || text[0] == '\0' ? 1 : 0;
  std::string out;
  for (ByteView rest = bytes_of(text); rest.size() >= 2; rest = rest.subspan(2)) {
    const int unit = rest[1 - low] << 8 | rest[low];
    if (unit == 0xfeff) continue;
    out += static_cast<char>(unit < 0x80 ? unit : unit == 0xa0 ? ' ' : '?');
  }
  return out;
}

std::string_view without_bom(std::string_view text) {
  if (text.starts_with(mark)) text.remove_prefix(mark.size());
  return text;
}

Result<std::string> tidied(std::string_view text) {
  QUORATE_CHECK(check_encoding(text));
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    if (const Spelling* const found = spelling_at(text)) {
      out += found->meant;
      text.remove_prefix(found->written.size());
    } else {
      out += text.front();
      text.remove_prefix(1);
    }
  }
  return out;
}

}  // namespace quorate::text
