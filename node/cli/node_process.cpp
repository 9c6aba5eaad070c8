#include "node/cli/node_process.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <thread>

#include "node/server/database.h"
#include "node/server/directory.h"
#include "platform/sql/files.h"

namespace quorate::node {

namespace fs = std::filesystem;

namespace {

// 0 for a process that we can't see; none where nobody has it.
Result<std::optional<pid_t>> lock_holder(const fs::path& locked) {
  const OpenFile file(::open(locked.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (file.number() < 0 && errno == ENOENT) return std::optional<pid_t>();
  struct flock all{};
  all.l_type = F_WRLCK;
  all.l_whence = SEEK_SET;
  if (file.number() < 0 || ::fcntl(file.number(), F_GETLK, &all) != 0)
    return cannot("read", locked.string());
  return all.l_type == F_UNLCK ? std::optional<pid_t>() : std::optional<pid_t>(all.l_pid);
}

Result<std::optional<pid_t>> database_holder(const fs::path& directory) {
  QUORATE_TRY(const std::optional<pid_t> replica, lock_holder(directory / replica_lock_file));
  if (replica) return replica;
  return lock_holder(sql::newest_generation(directory / "node.db"));
}

}  // namespace

Result<std::optional<NodeProcess>> NodeProcess::find(const fs::path& directory) {
  // A node that starts or stops has its database a little longer than its pid file.
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  do {
    QUORATE_TRY(const std::optional<pid_t> holder, database_holder(directory));
    if (!holder) return std::optional<NodeProcess>();
    const std::string written = read_text(directory / "pid", Pipes::refused, 32).value_or("");
    if (*holder > 0 && written == std::to_string(*holder) + "\n") {
      // A system call, because glibc has functions for pidfds only from 2.36 on.
      OpenFile pidfd(static_cast<int>(::syscall(SYS_pidfd_open, *holder, 0)));
      if (pidfd.number() < 0 && errno != ESRCH) return cannot("find", "the node's process");
      // The number may have passed to another process before we took hold of it.
      QUORATE_TRY(const std::optional<pid_t> still, database_holder(directory));
      if (pidfd.number() >= 0 && still == holder)
        return std::optional<NodeProcess>(NodeProcess(*holder, std::move(pidfd)));
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  } while (std::chrono::steady_clock::now() < deadline);
  return fail(Code::unreachable,
              "a process other than the one in " + (directory / "pid").string() +
                  " is using the node's database. If the node runs in a container, run this "
                  "command there; if another command is using it, wait for that to finish");
}

Status NodeProcess::wake() const {
  if (::syscall(SYS_pidfd_send_signal, pidfd_.number(), SIGHUP, nullptr, 0) == 0 || errno == ESRCH)
    return Done{};
  return cannot("signal", "the node, process " + std::to_string(pid_));
}

bool NodeProcess::has_ended() const {
  pollfd end{pidfd_.number(), POLLIN, 0};
  return ::poll(&end, 1, 0) > 0;
}

}  // namespace quorate::node
