// Where a redirect of `http-01` leads, and whether a look may follow it.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/result.h"
#include "node/acme/look.h"
#include "proto/x509/name.h"

namespace quorate::validation {

inline constexpr unsigned redirects_limit = 5;

// What is fetched next.
struct Target {
  x509::Name host;  // a host or an address
  bool is_tls;
  std::string path;
  std::optional<std::uint16_t> port{};  // none: the scheme's usual one
};

bool is_redirect(std::uint16_t status);

// `address_not_allowed`. Its message goes on from "ADDRESS redirected ", and repeats nothing of the
// location.
[[nodiscard]] Result<Target> follow(const Task& task, const Target& from,
                                    std::string_view location);

}  // namespace quorate::validation
