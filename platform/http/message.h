// A request and its answer, without a socket: what a Service of platform/net is given and gives back,
// so that whoever decides can be a core.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace quorate::http {

// What a Request calls its peer when it came over a Unix socket: whoever the file let in.
inline constexpr std::string_view local_peer = "local";

struct Request {
  std::string method;  // as it came: any token, in any case
  std::string path;    // percent-decoded; see target.h for what is refused before it gets here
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

}  // namespace quorate::http
