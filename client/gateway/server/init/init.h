// `quorate-gateway init`: makes the gateway's client homes and cards, waits until the quorums have
// admitted it, and writes its settings, its policy and the proxy's file. Until then it changes
// nothing that a running gateway reads. It can be repeated, and overwrites no file that was edited.

#pragma once

#include <functional>

#include "client/gateway/server/init/files.h"
#include "client/operations/base/error.h"

namespace quorate::gateway {

// What is empty stays as the last run has left it.
struct InitOptions {
  std::string from;  // a quorum's link, its roster, or the folder that has it
  std::string added_quorum;
  std::string site;
  SiteSetup site_setup;
  std::string removed_site;
  std::string secret_file;
  Setup typed;
  std::string prefix;          // in the place of `/`; users and services are then left alone
  bool skips_waiting = false;  // fails with `pending` instead
};

operations::CommandResult<Done> init(const InitOptions& options,
                                     const std::function<void(const std::string& line)>& print);

}  // namespace quorate::gateway
