// The certificate that a server's or a client's file is there for, and that file with another in its place.

#pragma once

#include <string>
#include <vector>

#include "proto/x509/read.h"

namespace quorate::x509 {

struct Installed {
  Bytes der;
  Certificate certificate;
  bool is_der = false;
  // What a file in PEM holds around it. `after` begins with the end of the armour's last line.
  std::string before = {};
  std::string after = {};
};

// The first certificate; but the leaf where a CA stands first, as in an .ovpn. Fails with `usage`, also
// if there are several leaves behind that CA.
[[nodiscard]] Result<Installed> find_installed(std::string_view file);

// The whole file, in its encoding. `behind` and `root` are as for with_chain(); DER has no room for them.
// Where OpenSSL has described the old certificate above its PEM, the new one is described there.
[[nodiscard]] Result<std::string> with_successor(const Installed& old, ByteView der,
                                                 const std::vector<Bytes>& behind,
                                                 const ssh::PublicKey& root);

}  // namespace quorate::x509
