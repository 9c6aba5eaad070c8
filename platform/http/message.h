// A request and its answer, without a socket: what a Service of platform/net is given and gives
// back, so that whoever decides can be a core.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::http {

// What a Request calls its peer when it came over a Unix socket: whoever the file let in.
inline constexpr std::string_view local_peer = "local";

struct Request {
  std::string method;  // as it came: any token, in any case
  std::string path;    // percent-decoded; see message.h for what is refused before it gets here
  std::string query;   // after the question mark, as it came
  std::string target;  // path and query as they came
  // Names in lower case. A header that came twice has no entry and stands in `repeated`.
  std::map<std::string, std::string, std::less<>> headers;
  std::set<std::string, std::less<>> repeated;
  std::string body;
  std::string peer;  // the address at the other end: 127.0.0.1, ::1; or local_peer

  std::optional<std::string_view> header(std::string_view lower_case_name) const;
  bool is_repeated(std::string_view lower_case_name) const;
  // A browser that goes to a page, and neither a program nor a page's script: those can do nothing
  // with a login.
  bool is_for_a_person() const;
};

struct Answer {
  unsigned status = 200;
  std::string type = "text/plain; charset=utf-8";  // empty: no Content-Type
  std::string body = {};
  std::vector<std::pair<std::string, std::string>> headers = {};  // printable ASCII
};

// Names and values inside of requests: queries, forms, cookies.

using Fields = std::map<std::string, std::string, std::less<>>;

// application/x-www-form-urlencoded, as queries and forms have it: "a=b&c=d%20e+f". `malformed`: a
// broken escape, a control character, no UTF-8, or a name that is there twice.
Result<Fields> parse_form(std::string_view text);

// One text for it: everything but letters, digits and -._~ is escaped.
std::string percent_encode(std::string_view text);
// `malformed` for a broken escape. Any bytes may come out.
Result<std::string> percent_decode(std::string_view text);

// The value of a cookie. None where it is absent, and where it is there twice: then nobody knows
// which of the two is ours.
std::optional<std::string> cookie(const Request& request, std::string_view name);

// Where a request goes: "/a/b?c=d", with one reading. What a gateway lets through must be what the
// program behind it serves, and those disagree about `//`, `/../`, `%2F`, `;` and backslashes: a
// path with any of them is refused, not repaired. Only `%2F`, which some programs want in names
// ("/projects/group%2Fname"), may be kept for whoever considers both readings.

inline constexpr std::size_t target_limit = 8192;

// How it stands in a path that is decoded but for that. No other path has it.
inline constexpr std::string_view escaped_slash = "%2F";
enum class EscapedSlash { refused, kept };
// As percent_decode(), but escaped slashes stay.
Result<std::string> decode_but_slashes(std::string_view raw);

struct Target {
  std::string path;   // percent-decoded UTF-8, begins with a slash
  std::string query;  // after the question mark, as it came

  friend bool operator==(const Target&, const Target&) = default;
};

// `malformed` says which part has two readings; `too_large`.
Result<Target> parse_target(std::string_view text, EscapedSlash slash = EscapedSlash::refused);

}  // namespace quorate::http
