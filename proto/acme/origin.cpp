#include "proto/acme/origin.h"

#include "platform/text/address.h"
#include "platform/text/strings.h"
#include "proto/x509/name_constraints.h"

namespace quorate::acme {

Result<Origin> parse_origin(std::string_view text) {
  const auto error =
      fail(Code::malformed, "an address without a path, as in https://acme.corp.example");
  std::string url = in_lower_case(text);
  if (url.ends_with('/')) url.pop_back();
  const bool is_https = url.starts_with("https://");
  if (!is_https && !url.starts_with("http://")) return error;
  std::string authority = url.substr(is_https ? 8 : 7);
  if (authority.find('/') != std::string::npos) return error;
  if (authority.ends_with(']') || authority.find(':') == std::string::npos) {
    authority += is_https ? ":443" : ":80";
  }
  const Result<settings::Address> address = settings::parse_address(authority);
  if (!address) return error;
  const Result<x509::Name> name = x509::parse_name(address->host);
  if (!x509::is_host(address->host) && !(name && name->type == x509::NameType::address)) {
    return error;
  }
  return Origin{std::move(url), address->host, address->port};
}

}  // namespace quorate::acme
