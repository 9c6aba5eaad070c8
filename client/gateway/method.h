// Methods of HTTP, whose case counts (RFC 9110, section 9.1). Inside client/gateway only.

#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

namespace quorate::gateway {

// RFC 9110, RFC 5789, RFC 4918 and its kin, and what caches take.
inline const std::vector<std::string_view>& known_methods() {
  static const std::vector<std::string_view> methods = {
      "GET",      "HEAD",      "POST",  "PUT",   "DELETE", "CONNECT", "OPTIONS",
      "TRACE",    "PATCH",     "COPY",  "LOCK",  "MKCOL",  "MOVE",    "MKCALENDAR",
      "PROPFIND", "PROPPATCH", "PURGE", "QUERY", "REPORT", "SEARCH",  "UNLOCK"};
  return methods;
}

inline bool is_known_method(std::string_view method) {
  const std::vector<std::string_view>& known = known_methods();
  return std::find(known.begin(), known.end(), method) != known.end();
}

}  // namespace quorate::gateway
