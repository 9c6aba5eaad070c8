// A job in a forked process: whatever it waits for, a name server, a node or a person, the agent
// does not, and can end it with all that it started. The caller has one thread.

#pragma once

#include <sys/types.h>

#include <functional>

#include "client/agent/action.h"
#include "client/cli/agent/driver/stream.h"

namespace quorate::agent {

class Process {
 public:
  explicit Process(const std::function<JobEnd()>& work);
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;
  ~Process();

  // Readable when end() has news; below 0 where the process did not start.
  int number() const { return stream_.number(); }
  std::optional<JobEnd> end();

 private:
  OpenFile start(const std::function<JobEnd()>& work);

  pid_t child_ = -1;
  Stream stream_;
  bool has_ended_ = false;
};

}  // namespace quorate::agent
