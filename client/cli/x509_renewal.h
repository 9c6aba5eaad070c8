// x509-cert --renew-in: the first certificate in a file gives way to one with the same key and names.
//
// The key stays, so that one rename is all: wherever the process dies, key and certificate fit. FILE.then-due is there from before
// that rename until the command of --then has succeeded, and has the next run give it again.

#pragma once

#include "client/cli/x509_cert.h"

namespace quorate::cli {

struct X509Renewal {
  std::optional<Path> file;
  std::string before;  // empty: when a third of its life is left
  std::string then;
};

// Asks no node while nothing is due.
[[nodiscard]] CommandResult<Exit> renew_x509(Client& client, const X509Asking& asking,
                                             const X509Renewal& renewal);

}  // namespace quorate::cli
