#include "platform/text/address.h"

#include <arpa/inet.h>

#include "platform/text/strings.h"

namespace quorate::settings {
namespace {

constexpr std::size_t max_host_length = 255;
constexpr std::string_view scheme = "tcp://";
constexpr const char* expected = "expected HOST:PORT, as in 127.0.0.1:7201 or [::1]:7201";

// Without the interface that may stand behind it: `fe80::1%eth0`.
template <int family, typename Binary>
bool is_ip(std::string_view host, Binary& binary) {
  const std::string address(host.substr(0, host.find('%')));
  return ::inet_pton(family, address.c_str(), &binary) == 1;
}

bool is_name(std::string_view host) { return is_made_of(host, Letters::any_case, ".-_"); }

bool is_host(std::string_view host) {
  if (host.empty() || host.size() > max_host_length) return false;
  in6_addr binary{};
  const std::size_t percent = host.find('%');
  const bool has_interface = percent != std::string_view::npos;
  if (has_interface && !is_name(host.substr(percent + 1))) return false;
  return is_ip<AF_INET6>(host, binary) || (!has_interface && is_name(host));
}

}  // namespace

std::string Address::text() const {
  const bool has_colon = host.find(':') != std::string::npos;
  return (has_colon ? '[' + host + ']' : host) + ':' + std::to_string(port);
}

bool Address::is_every_address() const {
  in_addr four{};
  if (is_ip<AF_INET>(host, four)) return four.s_addr == INADDR_ANY;
  in6_addr six{};
  return is_ip<AF_INET6>(host, six) && IN6_IS_ADDR_UNSPECIFIED(&six);
}

Result<Address> parse_address(std::string_view text, Brackets brackets) {
  if (text.starts_with(scheme)) {
    text.remove_prefix(scheme.size());
    if (text.ends_with('/')) text.remove_suffix(1);
  }
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return fail(Code::malformed, expected);
  std::string_view host = text.substr(0, colon);
  const std::string_view digits = text.substr(colon + 1);
  if (host.size() >= 2 && host.front() == '[' && host.back() == ']') {
    host = host.substr(1, host.size() - 2);
  } else if (brackets == Brackets::needed && host.find(':') != std::string_view::npos) {
    return fail(Code::malformed, expected);
  }
  if (!is_host(host)) return fail(Code::malformed, expected);
  const std::uint16_t port = whole_number<std::uint16_t>(digits).value_or(0);
  if (port == 0) {
    return fail(Code::malformed, "expected a port from 1 to 65535");
  }
  return Address{std::string(host), port};
}

}  // namespace quorate::settings
