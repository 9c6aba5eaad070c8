// A program that `quorate dev up` runs beside the nodes.

#pragma once

#include "client/operations/dev/local_quorum.h"
#include "client/operations/dev/process.h"

namespace quorate::dev {

struct Service {
  Path dir;  // has its `pid` and `log`, and its name
  std::string program;

  std::string name() const { return dir.filename().string(); }
  std::optional<pid_t> running() const { return running_service(dir, program); }
};

// Starts it, unless it runs.
Result<LocalService> launch(const Service& service, const std::vector<std::string>& arguments,
                            const Progress& progress);
// Fails with `tool_failed` or `timed_out`, and the message has the end of the log.
Status await(const Service& service, const LocalService& started,
             const std::function<Status()>& is_ready);
Result<StoppedNode> halt(const Service& service);

}  // namespace quorate::dev
