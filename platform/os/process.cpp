#include "platform/os/process.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>

#include "platform/os/this_process.h"

extern char** environ;  // NOLINT(readability-redundant-declaration): POSIX has it in no header

namespace quorate::os {
namespace {

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> out;
  out.reserve(texts.size() + 1);
  for (std::string& text : texts) out.push_back(text.data());
  out.push_back(nullptr);
  return out;
}

}  // namespace

Spawning::Spawning() {
  ::posix_spawn_file_actions_init(&actions_);
  ::posix_spawnattr_init(&attributes_);
  sigset_t none;
  sigset_t pipe;
  sigemptyset(&none);
  sigemptyset(&pipe);
  sigaddset(&pipe, SIGPIPE);
  ::posix_spawnattr_setsigmask(&attributes_, &none);
  ::posix_spawnattr_setsigdefault(&attributes_, &pipe);
  ::posix_spawnattr_setflags(&attributes_, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
}

Spawning::~Spawning() {
  ::posix_spawn_file_actions_destroy(&actions_);
  ::posix_spawnattr_destroy(&attributes_);
}

void Spawning::keep_first(int error) {
  if (error_ == 0) error_ = error;
}

void Spawning::give(const OpenFile& file, int as) {
  keep_first(::posix_spawn_file_actions_adddup2(&actions_, file.number(), as));
}

void Spawning::give_no_input() {
  keep_first(::posix_spawn_file_actions_addopen(&actions_, STDIN_FILENO, "/dev/null", O_RDONLY, 0));
}

void Spawning::close_other_files() {
  for (const int number : open_files_from(STDERR_FILENO + 1))
    keep_first(::posix_spawn_file_actions_addclose(&actions_, number));
}

#ifdef __linux__
void Spawning::isolate_in(const char* folder) {
  keep_first(::posix_spawn_file_actions_addclosefrom_np(&actions_, STDERR_FILENO + 1));
  keep_first(::posix_spawn_file_actions_addchdir_np(&actions_, folder));
}
#endif

void Spawning::start_own_session() {
  sigset_t all;
  sigfillset(&all);
  ::posix_spawnattr_setsigdefault(&attributes_, &all);
  ::posix_spawnattr_setflags(&attributes_,
                             POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSID);
}

int Spawning::start(const char* program, std::vector<std::string>& arguments,
                    char* const* environment, pid_t& child) {
  if (error_ != 0) return error_;
  return ::posix_spawnp(&child, program, &actions_, &attributes_, pointers_to(arguments).data(),
                        environment);
}

int Spawning::run(std::vector<std::string> arguments, pid_t& child) {
  return start(arguments.front().c_str(), arguments, environ, child);
}

int Spawning::run_shell(const std::string& command, std::vector<std::string> environment,
                        pid_t& child) {
  std::vector<std::string> arguments = {"sh", "-c", command};
  return start("/bin/sh", arguments, pointers_to(environment).data(), child);
}

int Spawning::run(std::vector<std::string> arguments, std::vector<std::string> environment,
                  pid_t& child) {
  return start(arguments.front().c_str(), arguments, pointers_to(environment).data(), child);
}

std::optional<int> wait_for(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return std::nullopt;
  }
  return status;
}

std::vector<std::string> environment_without(std::initializer_list<std::string_view> names) {
  std::vector<std::string> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable(*entry);
    if (std::ranges::count(names, variable.substr(0, variable.find('='))) == 0)
      variables.emplace_back(variable);
  }
  return variables;
}

}  // namespace quorate::os
