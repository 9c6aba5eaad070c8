// The loop around the agent. It is poll() in one thread, and not Asio, because jobs are forked.

#pragma once

#include <filesystem>
#include <functional>

#include "client/agent/agent.h"

namespace quorate::cli {

// More wait to be accepted. Each takes two of a process's usual 1024 files.
inline constexpr std::size_t connections_limit = 400;

struct ServerOptions {
  std::filesystem::path socket;
  std::filesystem::path upstream;                        // the agent behind; empty for none
  std::function<agent::JobEnd(const agent::Job&)> work;  // called in a process of its own
  std::function<agent::Hosts()> hosts;                   // called for each connection
  std::function<void()> listening;
  std::function<void(const std::string&)> log;
};

// Until SIGTERM, SIGINT or SIGHUP; then the socket is removed. Fails as listen_at().
Status serve(agent::Agent& agent, const ServerOptions& surroundings);

}  // namespace quorate::cli
