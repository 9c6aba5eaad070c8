// Makes this machine one of the servers that a token is good for. It can be repeated, also when the
// invitation has ended.

#pragma once

#include "client/operations/base/client.h"

namespace quorate::operations {

struct EnrollParams {
  Path token_file;
  std::string name;  // empty: the home's, else the first label of the host name
  std::vector<std::string> tls_services;  // systemd services that get a TLS certificate
  bool leaves_sshd = false;
  // For a machine without systemd: /etc and /var/lib are those below it, and nothing is started.
  std::optional<Path> prefix;
};

struct Enrolled {
  std::string host;
  Path home;
  Path krl;
  std::string sshd_lines;
  std::vector<Path> certificates;
};
// sshd is changed last, because it refuses every key while its KRL is missing.
CommandResult<Enrolled> enroll(ClientOptions options, const Observer& observer,
                               const EnrollParams& params);

}  // namespace quorate::operations
