#include "proto/release/lines.h"

#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"

namespace quorate::release {

Unexpected<Error> wrong_line(std::size_t index, const std::string& problem) {
  return fail(Code::malformed, "line " + std::to_string(index + 1) + " " + problem);
}

Result<std::vector<std::string_view>> printable_lines(std::string_view text) {
  if (text.empty()) return fail(Code::malformed, "the file to be signed or verified is empty");
  QUORATE_CHECK(text::check_encoding(text));
  if (text::without_bom(text).size() != text.size())
    return wrong_line(0, "begins with a byte-order mark: save it without one");
  std::vector<std::string_view> lines = split(text, '\n');
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (i + 1 < lines.size() && lines[i].ends_with('\r')) lines[i].remove_suffix(1);
    for (const std::string_view part : split(lines[i], '\t')) {
      if (utf8::is_printable(part)) continue;
      return wrong_line(i, (utf8::is_valid(part) ? "has a control character or a hidden one: "
                                                 : "is not UTF-8: ") +
                               printable(lines[i].substr(0, 160)));
    }
  }
  if (lines.back().empty()) lines.pop_back();
  return lines;
}

bool is_narrow_text(std::string_view text) {
  return text.ends_with('\n') && !text.starts_with('\n') &&
         text.find("\n\n") == std::string_view::npos &&
         std::all_of(text.begin(), text.end(), [](char c) { return c == '\n' || is_printable(c); });
}

std::string_view without_blanks(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

bool skip(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

bool is_word(std::string_view text, std::size_t limit, std::string_view others) {
  return !text.empty() && text.size() <= limit && is_made_of(text, Letters::any_case, others);
}

bool is_path(std::string_view text, std::string_view others) {
  return is_word(text.substr(0, 1), 1, "_") && is_word(text, 255, others);
}

bool is_hex(std::string_view text, std::size_t digits) {
  return text.size() == digits &&
         text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::optional<std::uint64_t> decimal(std::string_view text) { return whole_number(text); }

}  // namespace quorate::release
