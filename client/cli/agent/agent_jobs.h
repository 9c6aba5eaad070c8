// The two jobs that `quorate agent` runs in child processes: making a request, and sending it.

#pragma once

#include <map>

#include "client/agent/action.h"
#include "client/cli/base/signing.h"

namespace quorate::cli {

struct AgentJobs {
  Common common;
  Credentials credentials;
  std::uint64_t life_s = usual_life_s;  // of a request
  ssh::CertificateFields login = {};    // without its times
  std::uint64_t login_lasts_s = 0;
  std::string login_profile = {};
  std::map<std::string, std::string> profiles = {};  // by the roots of --sign

  // Opens the home anew, so that a changed roster or pin needs no restart.
  agent::JobEnd work(const agent::Job& job) const;
  StatementParams login_params() const;
};

}  // namespace quorate::cli
