// The profiles that turn ACME on.

#pragma once

#include <string>
#include <vector>

namespace quorate::policy {

struct AcmeSettings {
  std::string name;  // of the front end, of its group, and of the profile for its own certificate
  std::string host;  // in its URL
  std::string root = "tls";
  std::string profile = "acme";  // for orders
  std::vector<std::string> dns =
      {};                     // what may be ordered; empty: all names in the domain of `host`
  std::string identity = {};  // the CA's name in DNS records; may be empty
};

std::string front_end_profile(const AcmeSettings& acme);
std::string orders_profile(const AcmeSettings& acme);

// The timers' profile, under which they also revoke what the subscribers at these URLs ask for.
std::string renewal_profile(const std::string& root, const std::vector<std::string>& front_ends);
// The URLs that a policy names in that way.
std::vector<std::string> front_ends_in(std::string_view policy);

}  // namespace quorate::policy
