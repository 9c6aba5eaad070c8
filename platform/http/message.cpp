#include "platform/http/message.h"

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
  return header("accept").value_or("").find("text/html") != std::string_view::npos &&
         header("sec-fetch-mode").value_or("navigate") == "navigate";
}

}  // namespace quorate::http
