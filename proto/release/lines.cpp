#include "proto/release/lines.h"

#include "crypto/base/printable.h"
#include "platform/text/characters.h"
#include "platform/text/saved.h"
#include "platform/text/split.h"
#include "platform/text/whole_number.h"

namespace quorate::release {

tl::unexpected<Error> wrong_line(std::size_t index, const std::string& what) {
  return fail(Code::malformed, "line " + std::to_string(index + 1) + " " + what);
}

Result<std::vector<std::string_view>> ascii_lines(std::string_view text) {
  if (text.empty()) return fail(Code::malformed, "the text is empty");
  QUORATE_CHECK(saved::check_encoding(text));
  if (saved::without_mark(text).size() != text.size())
    return wrong_line(0, "begins with a byte-order mark: save it without one");
  std::vector<std::string_view> lines = split(text, '\n');
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (lines[i].find('\r') != std::string_view::npos)
      return wrong_line(i, "has a carriage return: save it with the line ends of Unix");
    if (!is_printable(lines[i]))
      return wrong_line(
          i, "has a character that is not printable ASCII: " + printable(lines[i].substr(0, 160)));
  }
  if (!lines.back().empty()) return wrong_line(lines.size() - 1, "lacks its line feed");
  lines.pop_back();
  return lines;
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
