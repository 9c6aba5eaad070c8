// Whether what a server answered is the proof, for each method. All fail with `proof_absent`, and
// repeat nothing of the answer. `from` is the address that answered, `owner` the records' name.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/result.h"
#include "node/acme/challenge_validation.h"
#include "proto/acme/probe.h"
#include "proto/x509/name_constraints.h"

namespace quorate::validation {

// RFC 8555 section 8.3.
Status check_page(const Task& task, const prober::Page& page, const std::string& from);
// RFC 8555 section 8.4, and `dns-persist-01`.
Status check_texts(const Task& task, const prober::Texts& texts, const std::string& owner);
// RFC 8737 section 3, and RFC 8738 section 6.
Status check_presented(const Task& task, const prober::Presented& presented,
                       const std::string& from);

// Where a redirect of `http-01` leads, and whether a validation may follow it.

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
Result<Target> follow(const Task& task, const Target& from, std::string_view location);

}  // namespace quorate::validation
