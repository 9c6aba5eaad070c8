// `quorate-gateway check --sshd`: has sshd say what its configuration means, and says in words who
// gets in past the gateway.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::gateway {

struct SshdAsked {
  std::string file;                      // `sshd -f`; empty: its usual one
  std::vector<std::string> connections;  // `sshd -C`: user=alice,host=desk,addr=192.0.2.7
  std::filesystem::path socket;          // the gateway's; empty: not known
};

struct SshdChecked {
  std::string words;
  bool is_closed = false;  // but for the gateway's own door
};

// `tool_failed`: there is no sshd, or it does not take its configuration; root alone may ask it.
[[nodiscard]] Result<SshdChecked> check_sshd(const SshdAsked& asked);

}  // namespace quorate::gateway
