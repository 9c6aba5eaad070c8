#include "platform/http/message.h"

#include <algorithm>
#include <cstdint>

#include "platform/text/strings.h"
#include "platform/text/utf8.h"

namespace quorate::http {

std::optional<std::string_view> Request::header(std::string_view lower_case_name) const {
  const auto found = headers.find(lower_case_name);
  if (found == headers.end()) return std::nullopt;
  return found->second;
}

bool Request::is_repeated(std::string_view lower_case_name) const {
  return repeated.contains(lower_case_name);
}

bool Request::is_for_a_person() const {
  const std::string_view accept = header("accept").value_or("");
  const std::string_view mode = header("sec-fetch-mode").value_or("navigate");
  // A service worker that copies a navigation changes its mode, and keeps its `Accept`.
  if (mode == "same-origin") return accept.starts_with("text/html,application/xhtml+xml");
  return mode == "navigate" && accept.find("text/html") != std::string_view::npos;
}

namespace {

constexpr std::string_view digits = "0123456789ABCDEF";

// C0, DEL: what ends lines and texts, and is never typed.
bool has_control(std::string_view text) {
  return std::any_of(text.begin(), text.end(), [](char c) {
    const auto byte = static_cast<std::uint8_t>(c);
    return byte < 0x20 || byte == 0x7f;
  });
}

Result<std::string> decode_part(std::string_view part) {
  std::string spaced(part);
  std::replace(spaced.begin(), spaced.end(), '+', ' ');
  QUORATE_TRY(std::string text, percent_decode(spaced));
  // Line ends are typed into forms; what is shown or sent on is checked where it is.
  std::string without_lines = text;
  std::erase_if(without_lines, [](char c) { return c == '\r' || c == '\n' || c == '\t'; });
  if (has_control(without_lines) || !utf8::is_valid(text)) {
    return fail(Code::malformed, "the HTTP query or form has a value that is not text");
  }
  return text;
}

std::string_view trimmed(std::string_view text) {
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  return text;
}

Unexpected<Error> refused(std::string_view reason) {
  return fail(Code::malformed, "the path of a request " + std::string(reason));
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
    if (segment == "." || segment == "..") return refused("has a `.` or `..` segment");
    if (segment.empty() && end != path.size()) return refused("has an empty part (`//`)");
    begin = end + 1;
  }
  return Done{};
}

// An escape begins wherever there is a `%`, so none is found inside of another.
std::size_t find_escaped_slash(std::string_view raw) {
  return std::min(raw.find("%2F"), raw.find("%2f"));
}

}  // namespace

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
    if (high < 0 || low < 0)
      return fail(Code::malformed, "invalid percent-encoding: a % without two hex digits");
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
      return fail(Code::malformed, "the HTTP query or form has a duplicate field");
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
    return refused("has a semicolon or a backslash, which programs interpret differently");
  }
  QUORATE_TRY(std::string path, percent_decode(raw));
  const bool has_slash = find_escaped_slash(raw) != raw.npos;
  if ((has_slash && slash == EscapedSlash::refused) || path.find_first_of(";\\") != path.npos ||
      has_escape(path)) {
    return refused("has an escaped slash, semicolon, backslash or escape");
  }
  if (has_control(path) || !utf8::is_valid(path))
    return refused("is not UTF-8, or has control characters");
  QUORATE_CHECK(check_segments(path));  // as whoever decodes the slashes reads it
  if (has_slash) {
    QUORATE_TRY(path, decode_but_slashes(raw));
  }
  return Target{std::move(path),
                std::string(question == text.npos ? "" : text.substr(question + 1))};
}

}  // namespace quorate::http
