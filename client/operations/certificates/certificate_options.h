// Parses the options of an SSH certificate, in the words of ssh-keygen's -O:
//
//   clear                               none of OpenSSH's permissions, which are there by default
//   permit-X11-forwarding, no-pty, ...  one of the five, added or taken away
//   no-touch-required                   a FIDO key need not be touched
//   force-command=COMMAND               these three are critical: a server that does not know one
//   source-address=10.0.0.0/8,10.1.2.3  refuses the login
//   verify-required
//   extension:NAME[=VALUE]              any other, such as extension:login@github.com=alice
//   critical:NAME[=VALUE]

#pragma once

#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "proto/ssh/ssh_certificate.h"

namespace quorate::operations {

struct CertificateOptions {
  std::vector<ssh::Option> critical;    // ascending by name
  std::vector<std::string> extensions;  // ascending by name: NAME, or NAME=VALUE
};

// Applies the words in order. As in ssh-keygen, `clear` removes only OpenSSH's own permissions that
// come before it. A host has none by default. Refuses with `usage`.
[[nodiscard]] Result<CertificateOptions> parse_options(
    const std::vector<std::string>& words, ssh::CertificateType type = ssh::CertificateType::user);

}  // namespace quorate::operations
