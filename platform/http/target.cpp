#include "platform/http/target.h"

#include <algorithm>

#include "platform/http/fields.h"
#include "platform/http/text.h"
#include "platform/text/characters.h"
#include "platform/text/utf8.h"

namespace quorate::http {
namespace {

Unexpected<Error> refused(std::string_view why) {
  return fail(Code::malformed, "the path of a request " + std::string(why));
}

// What a careless program behind us would decode once more.
bool has_escape(std::string_view text) {
  for (std::size_t at = text.find('%'); at != text.npos; at = text.find('%', at + 1)) {
    if (at + 2 < text.size() && hex_value(text[at + 1]) >= 0 && hex_value(text[at + 2]) >= 0)
      return true;
  }
  return false;
}

Status check_segments(std::string_view path) {
  for (std::size_t begin = 1; begin <= path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    const std::string_view segment = path.substr(begin, end - begin);
    if (segment == "." || segment == "..") return refused("goes up or nowhere (`.`, `..`)");
    if (segment.empty() && end != path.size()) return refused("has an empty part (`//`)");
    begin = end + 1;
  }
  return Done{};
}

// An escape begins wherever there is a `%`, so none is found inside of another.
std::size_t find_escaped_slash(std::string_view raw) {
  return std::min(raw.find("%2F"), raw.find("%2f"));
}

Result<std::string> decode_but_slashes(std::string_view raw) {
  std::string out;
  for (std::size_t at = find_escaped_slash(raw); at != raw.npos; at = find_escaped_slash(raw)) {
    QUORATE_TRY(const std::string part, percent_decode(raw.substr(0, at)));
    out.append(part).append(escaped_slash);
    raw.remove_prefix(at + escaped_slash.size());
  }
  QUORATE_TRY(const std::string rest, percent_decode(raw));
  return out + rest;
}

}  // namespace

Result<Target> parse_target(std::string_view text, EscapedSlash slash) {
  if (text.size() > target_limit) {
    return fail(Code::too_large, "the path of a request is longer than 8,192 characters");
  }
  if (text.empty() || text.front() != '/') return refused("does not begin with a slash");
  if (!std::all_of(text.begin(), text.end(), [](char c) { return c > 0x20 && c < 0x7f; })) {
    return refused("is not printable ASCII");
  }
  if (text.find('#') != text.npos) return refused("has a fragment");
  const std::size_t question = text.find('?');
  const std::string_view raw = text.substr(0, question);
  if (raw.find_first_of(";\\") != raw.npos) {
    return refused("has a semicolon or a backslash, which not all programs take for the same");
  }
  QUORATE_TRY(std::string path, percent_decode(raw));
  const bool has_slash = find_escaped_slash(raw) != raw.npos;
  if ((has_slash && slash == EscapedSlash::refused) || path.find_first_of(";\\") != path.npos ||
      has_escape(path)) {
    return refused("has an escaped slash, semicolon, backslash or escape");
  }
  if (has_control(path) || !utf8::is_valid(path)) return refused("is not UTF-8 without controls");
  QUORATE_CHECK(check_segments(path));  // as whoever decodes the slashes reads it
  if (has_slash) {
    QUORATE_TRY(path, decode_but_slashes(raw));
  }
  return Target{std::move(path),
                std::string(question == text.npos ? "" : text.substr(question + 1))};
}

}  // namespace quorate::http
