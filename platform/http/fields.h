// Names and values inside of requests: queries, forms, cookies.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/base/result.h"
#include "platform/http/message.h"

namespace quorate::http {

using Fields = std::map<std::string, std::string, std::less<>>;

// application/x-www-form-urlencoded, as queries and forms have it: "a=b&c=d%20e+f". `malformed`: a
// broken escape, a control character, no UTF-8, or a name that is there twice.
[[nodiscard]] Result<Fields> parse_form(std::string_view text);

// One text for it: everything but letters, digits and -._~ is escaped.
std::string percent_encode(std::string_view text);
// `malformed` for a broken escape. Any bytes may come out.
[[nodiscard]] Result<std::string> percent_decode(std::string_view text);

// The value of a cookie. None where it is absent, and where it is there twice: then nobody knows
// which of the two is ours.
std::optional<std::string> cookie(const Request& request, std::string_view name);

}  // namespace quorate::http
