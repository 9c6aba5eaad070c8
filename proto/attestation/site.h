// A place that a gateway protects. Its URL has one spelling, since audiences are compared exactly.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate::attestation {

struct Site {
  std::string url;   // https://HOST[:PORT], the same with http on loopback, or ssh://HOST
  std::string host;  // HOST[:PORT]

  bool is_ssh() const { return url.starts_with("ssh:"); }
  bool has_tls() const { return !url.starts_with("http:"); }
  std::string host_name() const;  // without the port
  // Where its gateway is reached.
  std::string web_url() const { return is_ssh() ? "https://" + host : url; }
  // Whether the header `Host` of a request names it.
  bool is_at(std::string_view header) const;
  // To be registered at the identity provider.
  std::string redirect_uri() const { return url + "/quorate/callback"; }

  friend bool operator==(const Site&, const Site&) = default;
};

// Drops capitals, a default port and a final slash (RFC 9110, section 4.2.3). Fails with `usage`.
Result<Site> parse_site(std::string_view url);

// Of "wiki.example:8443" and "[::1]:8443", what stands before the port.
std::string_view without_port(std::string_view host);

}  // namespace quorate::attestation
