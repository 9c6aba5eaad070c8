#include "proto/attestation/site.h"

#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::attestation {

std::string_view without_port(std::string_view host) {
  return host.substr(0, host.find(':', host.starts_with('[') ? host.find(']') : 0));
}

std::string Site::host_name() const { return std::string(without_port(host)); }

bool Site::is_at(std::string_view header) const {
  if (header == host) return true;
  const Result<Site> named = parse_site(url.substr(0, url.size() - host.size()).append(header));
  return named && *named == *this;
}

Result<Site> parse_site(std::string_view url) {
  const auto refuse = [&] {
    return fail(Code::usage, "`" + printable(url) +
                                 "` is not a site: expected https://HOST, https://HOST:PORT or "
                                 "ssh://HOST, in ASCII and without a path (http only on loopback)");
  };
  const std::string text = in_lower_case(url);
  std::string_view rest = text;
  const std::string scheme(take_until(rest, ':'));
  if (rest.ends_with('/')) rest.remove_suffix(1);
  if (!rest.starts_with("//")) return refuse();
  rest.remove_prefix(2);
  std::string host(without_port(rest));
  rest.remove_prefix(std::min(host.size() + 1, rest.size()));

  const bool is_name = !host.empty() && host.front() != '-' && host.front() != '.' &&
                       is_made_of(host, Letters::lower_case, "._-");
  const bool is_ipv6 = host.starts_with('[') && host.ends_with(']') &&
                       host.find_first_not_of("0123456789abcdef:.", 1) == host.size() - 1;
  const bool is_loopback = host == "127.0.0.1" || host == "localhost" || host == "[::1]";
  const bool is_known = (scheme == "https" && (is_name || is_ipv6)) ||
                        (scheme == "http" && is_loopback) ||
                        (scheme == "ssh" && is_name && rest.empty());
  if (!is_known || host.size() > 253) return refuse();
  if (!rest.empty()) {
    const std::uint16_t port = whole_number<std::uint16_t>(rest).value_or(0);
    if (port == 0) return refuse();
    if (port != (scheme == "https" ? 443 : 80)) host += ":" + std::to_string(port);
  }
  return Site{scheme + "://" + host, host};
}

}  // namespace quorate::attestation
