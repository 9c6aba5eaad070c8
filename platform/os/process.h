// How a program of the machine is started for a command of ours: it gets signals as one started
// from a shell does, whatever we block or ignore.
//
//   Spawning spawning;
//   spawning.give(output, STDOUT_FILENO);
//   if (const int error = spawning.run({"ssh-keygen", "-l"}, child); error != 0) ...

#pragma once

#include <spawn.h>
#include <unistd.h>

#include <optional>
#include <string>
#include <vector>

#include "platform/os/open_file.h"

namespace quorate::os {

class Spawning {
 public:
  Spawning();
  Spawning(const Spawning&) = delete;
  Spawning& operator=(const Spawning&) = delete;
  ~Spawning();

  // If one of these fails, no program starts.
  void give(const OpenFile& file, int as);
  void give_no_input();
  // After give(). Sockets and inherited files are not all closed on exec. This misses a file that
  // another thread opens before run().
  void close_other_files();
#ifdef __linux__
  // For the node, whose threads and PKCS#11 module open files at any time: close_other_files()
  // without that gap, which POSIX can't express. The program starts in `folder`.
  void isolate_in(const char* folder);
#endif
  // It outlives our terminal, and ignores no signal.
  void start_own_session();

  // The program of that name in PATH, in our environment. 0, or why it did not start.
  int run(std::vector<std::string> arguments, pid_t& child);
  // `sh -c command`, in this environment.
  int run_shell(const std::string& command, std::vector<std::string> environment, pid_t& child);
  // As run(), in this environment.
  int run(std::vector<std::string> arguments, std::vector<std::string> environment, pid_t& child);

 private:
  void keep_first(int error);
  int start(const char* program, std::vector<std::string>& arguments, char* const* environment,
            pid_t& child);

  posix_spawn_file_actions_t actions_{};
  posix_spawnattr_t attributes_{};
  int error_ = 0;
};

// Until it has ended: its status as waitpid() has it, or none where that fails.
std::optional<int> wait_for(pid_t child);

// Our environment without these variables, for Spawning::run().
std::vector<std::string> environment_without(std::initializer_list<std::string_view> names);

}  // namespace quorate::os
