// How a program of the machine is started for a command of ours: it gets signals as one started from
// a shell does, whatever we block or ignore.
//
//   Spawning spawning;
//   spawning.give(output, STDOUT_FILENO);
//   if (const int error = spawning.run({"ssh-keygen", "-l"}, child); error != 0) ...

#pragma once

#include <spawn.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <optional>
#include <string>
#include <vector>

#include "platform/os/open_file.h"

namespace quorate::process {

class Spawning {
 public:
  Spawning();
  Spawning(const Spawning&) = delete;
  Spawning& operator=(const Spawning&) = delete;
  ~Spawning();

  // If one of these fails, no program starts.
  void give(const OpenFile& file, int as);
  void give_no_input();
  // After give(). Sockets and a PKCS#11 module's files are not all closed on exec.
  void close_other_files();
  void start_in(const char* folder);
  // It outlives our terminal, and ignores no signal.
  void start_own_session();

  // The program of that name in PATH, in our environment. 0, or why it did not start.
  int run(std::vector<std::string> words, pid_t& child);
  // `sh -c command`, in this environment.
  int run_shell(const std::string& command, std::vector<std::string> environment, pid_t& child);
  // As run(), in this environment.
  int run(std::vector<std::string> words, std::vector<std::string> environment, pid_t& child);

 private:
  void keep_first(int error);
  int start(const char* program, std::vector<std::string>& words, char* const* environment,
            pid_t& child);

  posix_spawn_file_actions_t actions_{};
  posix_spawnattr_t attributes_{};
  int error_ = 0;
};

// Until it has ended: its status as waitpid() has it, or none where that fails.
std::optional<int> wait_for(pid_t child);

// A pidfd is a file that stands for one process, even after its pid is used again. Needs Linux 5.3.
// These are system calls because glibc has functions for them only from 2.36 on.

// It becomes readable when the process ends. Where it can't be opened, errno says why.
inline OpenFile open_pidfd(pid_t process) {
  return OpenFile(static_cast<int>(::syscall(SYS_pidfd_open, process, 0)));
}

// False, with errno, where the signal was not sent.
inline bool send_signal(const OpenFile& pidfd, int signal) {
  return ::syscall(SYS_pidfd_send_signal, pidfd.number(), signal, nullptr, 0) == 0;
}

}  // namespace quorate::process
