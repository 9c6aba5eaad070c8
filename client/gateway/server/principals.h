// `quorate-gateway sshd-principals`: what sshd calls as AuthorizedPrincipalsCommand, for every
// login and several times. So it starts nothing, and asks the gateway that runs on this machine.
//
// sshd believes what this prints, and compares the certificate with nothing else: who could answer
// in the gateway's place would be every user of the machine. So it asks on a Unix socket alone,
// where only the gateway can listen, and passes on one answer alone, the user's own name.

#pragma once

#include <filesystem>
#include <string>

#include "crypto/base/result.h"

namespace quorate::gateway {

struct SshdQuestion {
  std::filesystem::path socket;  // as gateway.toml names it
  std::string user;              // %u
  std::string type;              // %t
  std::string certificate;       // %k
};

// The line for sshd: the user's name, or nothing. An error too means that nobody gets in.
[[nodiscard]] Result<std::string> principals(const SshdQuestion& question);

}  // namespace quorate::gateway
