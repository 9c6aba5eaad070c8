#include "platform/http/fields.h"

#include <algorithm>

#include "platform/http/text.h"
#include "platform/text/characters.h"
#include "platform/text/split.h"
#include "platform/text/utf8.h"

namespace quorate::http {
namespace {

constexpr std::string_view digits = "0123456789ABCDEF";

Result<std::string> decode_part(std::string_view part) {
  std::string spaced(part);
  std::replace(spaced.begin(), spaced.end(), '+', ' ');
  QUORATE_TRY(std::string text, percent_decode(spaced));
  // Line ends are typed into forms; what is shown or sent on is checked where it is.
  std::string without_lines = text;
  std::erase_if(without_lines, [](char c) { return c == '\r' || c == '\n' || c == '\t'; });
  if (has_control(without_lines) || !utf8::is_valid(text)) {
    return fail(Code::malformed, "a form has a value that is not text");
  }
  return text;
}

std::string_view trimmed(std::string_view text) {
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  return text;
}

}  // namespace

Result<std::string> percent_decode(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '%') {
      out += text[at];
      continue;
    }
    const int high = at + 2 < text.size() ? hex_value(text[at + 1]) : -1;
    const int low = at + 2 < text.size() ? hex_value(text[at + 2]) : -1;
    if (high < 0 || low < 0) return fail(Code::malformed, "a % without two hex digits");
    out += static_cast<char>(high * 16 + low);
    at += 2;
  }
  return out;
}

std::string percent_encode(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (is_made_of({&c, 1}, Letters::any_case, "-._~")) {
      out += c;
    } else {
      out += {'%', digits[byte >> 4], digits[byte & 15]};
    }
  }
  return out;
}

Result<Fields> parse_form(std::string_view text) {
  Fields fields;
  while (!text.empty()) {
    const std::string_view pair = take_until(text, '&');
    if (pair.empty()) continue;
    const std::size_t equals = std::min(pair.find('='), pair.size());
    QUORATE_TRY(std::string name, decode_part(pair.substr(0, equals)));
    QUORATE_TRY(std::string value,
                decode_part(equals == pair.size() ? "" : pair.substr(equals + 1)));
    if (!fields.try_emplace(name, std::move(value)).second) {
      return fail(Code::malformed, "a form has a name twice");
    }
  }
  return fields;
}

std::optional<std::string> cookie(const Request& request, std::string_view name) {
  const auto header = request.header("cookie");
  if (!header) return std::nullopt;
  std::optional<std::string> found;
  for (std::string_view rest = *header; !rest.empty();) {
    const std::string_view pair = trimmed(take_until(rest, ';'));
    const std::size_t equals = pair.find('=');
    if (equals == pair.npos || pair.substr(0, equals) != name) continue;
    if (found) return std::nullopt;
    found = pair.substr(equals + 1);
  }
  return found;
}

}  // namespace quorate::http
