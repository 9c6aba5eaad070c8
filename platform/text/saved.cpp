#include "platform/text/saved.h"
#include "crypto/base/bytes.h"

#include <algorithm>
#include <array>

namespace quorate::saved {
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
  for (const Spelling& one : spellings) {
    if (*one.written.data() == first && text.starts_with(one.written)) return &one;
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

std::string_view without_mark(std::string_view text) {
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

}  // namespace quorate::saved
