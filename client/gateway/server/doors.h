// Which ways into this machine lead past the gateway, by what sshd itself says of its
// configuration. Several settings of a site's own do that without a word: whoever stands in an
// `AuthorizedPrincipalsFile` gets in before the gateway's command is asked (sshd's auth2-pubkey.c),
// and the keys that an `AuthorizedKeysCommand` names count beside `AuthorizedKeysFile none`. Text
// in, findings out.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::gateway {

// `sshd -T -ddd`
struct SshdReport {
  std::string settings;   // its standard output: each thing, and the value that counts
  std::string debugging;  // its standard error: the `Match` blocks, in their order
  // `-C` said who comes from where. Else no `Match` fits but `all`, and what the others may say is
  // a finding by itself.
  enum class About { anybody, one_connection } about = About::anybody;
};

// The command that sshd is to run, `PROGRAM sshd-principals SOCKET %u %t %k`.
struct SshdCommand {
  std::filesystem::path program;  // where this one is; sshd may name it elsewhere
  std::filesystem::path socket;   // empty: not known, and any absolute path will do
};

struct OpenDoor {
  std::string what;                // who gets in without the gateway
  std::vector<std::string> close;  // the lines of sshd_config that end it
};

struct SshdFindings {
  std::vector<OpenDoor> doors;     // none: the gateway is asked about whoever gets in
  bool takes_certificates = true;  // else nobody gets to the gateway's question at all
};

// `malformed`: this is no report of sshd.
[[nodiscard]] Result<SshdFindings> open_doors(const SshdReport& report, const SshdCommand& command);

}  // namespace quorate::gateway
