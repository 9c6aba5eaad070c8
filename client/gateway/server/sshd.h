// The gateway beside sshd: `check --sshd`, and the AuthorizedPrincipalsCommand `sshd-principals`.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::gateway {

// `quorate-gateway check --sshd`: has sshd say what its configuration means, and says in words who
// gets in past the gateway.

struct SshdCheckParams {
  std::string file;                      // `sshd -f`; empty: its usual one
  std::vector<std::string> connections;  // `sshd -C`: user=alice,host=desk,addr=192.0.2.7
  std::filesystem::path socket;          // the gateway's; empty: not known
};

struct SshdChecked {
  std::string report_text;
  bool is_closed = false;  // but for the gateway's own door
};

// `tool_failed`: there is no sshd, or it does not take its configuration; root alone may ask it.
Result<SshdChecked> check_sshd(const SshdCheckParams& options);

// Which ways into this machine lead past the gateway, by what sshd itself says of its
// configuration. Several settings of a site's own do that without a word: whoever stands in an
// `AuthorizedPrincipalsFile` gets in before the gateway's command is asked (sshd's auth2-pubkey.c),
// and the keys that an `AuthorizedKeysCommand` names count beside `AuthorizedKeysFile none`. Text
// in, findings out.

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

struct SshdBypass {
  std::string what;                // who gets in without the gateway
  std::vector<std::string> close;  // the lines of sshd_config that end it
};

struct SshdFindings {
  std::vector<SshdBypass> doors;   // none: the gateway is asked about whoever gets in
  bool takes_certificates = true;  // else nobody gets to the gateway's question at all
};

// `malformed`: this is no report of sshd.
Result<SshdFindings> open_doors(const SshdReport& report, const SshdCommand& command);

// `quorate-gateway sshd-principals`: what sshd calls as AuthorizedPrincipalsCommand, for every
// login and several times. So it starts nothing, and asks the gateway that runs on this machine.
//
// sshd believes what this prints, and compares the certificate with nothing else: who could answer
// in the gateway's place would be every user of the machine. So it asks on a Unix socket alone,
// where only the gateway can listen, and passes on one answer alone, the user's own name.

struct SshdQuestion {
  std::filesystem::path socket;  // as gateway.toml names it
  std::string user;              // %u
  std::string type;              // %t
  std::string certificate;       // %k
};

// The line for sshd: the user's name, or nothing. An error too means that nobody gets in.
Result<std::string> principals(const SshdQuestion& question);

}  // namespace quorate::gateway
