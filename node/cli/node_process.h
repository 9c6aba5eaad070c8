// The process that runs a node, for commands that signal it.
//
// After a crash the number in DIR/pid may be another program's, which SIGHUP would end. So the
// number counts only if the kernel says that the same process holds the lock of this node's
// database, or that of a replica's folder.

#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>

#include "crypto/base/result.h"
#include "platform/os/open_file.h"

namespace quorate::node {

class NodeProcess {
 public:
  // None: the node is stopped. Fails with `unreachable` where something else has the database, such
  // as `ledger verify` or a node in another container, and with `io`.
  static Result<std::optional<NodeProcess>> find(const std::filesystem::path& directory);

  pid_t pid() const { return pid_; }
  // SIGHUP. Fails with `io`.
  Status wake() const;
  bool has_ended() const;

 private:
  NodeProcess(pid_t pid, OpenFile pidfd) : pid_(pid), pidfd_(std::move(pidfd)) {}

  pid_t pid_;
  OpenFile pidfd_;
};

}  // namespace quorate::node
