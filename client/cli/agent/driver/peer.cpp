#include "client/cli/agent/driver/peer.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <sstream>

namespace quorate::agent {
namespace {

std::string proc_line(pid_t process, const char* file) {
  const std::string path = "/proc/" + std::to_string(process) + "/" + file;
  const std::string text = read_path(path, 4096, Pipes::refused).value_or("");
  return text.substr(0, text.find('\n'));
}

// proc(5): pid (comm) state ppid pgrp session tty_nr. 0 for none.
dev_t terminal_of(pid_t process) {
  const std::string line = proc_line(process, "stat");
  std::istringstream fields(line.substr(line.rfind(')') + 1));
  std::string skipped;
  dev_t terminal = 0;
  fields >> skipped >> skipped >> skipped >> skipped >> terminal;
  return terminal;
}

}  // namespace

std::optional<pid_t> admitted_peer(const OpenFile& socket) {
  ucred peer{};
  socklen_t size = sizeof peer;
  if (::getsockopt(socket.number(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0 ||
      (peer.uid != ::geteuid() && peer.uid != 0) || peer.pid == ::getpid()) {
    return std::nullopt;
  }
  return peer.pid;
}

std::string program_of(pid_t process) { return proc_line(process, "comm"); }

void write_to_terminal(pid_t process, const std::string& text) {
  const dev_t device = terminal_of(process);
  struct stat found {};
  if (device == 0 || (::fstat(STDERR_FILENO, &found) == 0 && found.st_rdev == device)) return;
  for (const char* stem : {"/dev/pts/", "/dev/tty"}) {
    const std::string path = stem + std::to_string(minor(device));
    if (::stat(path.c_str(), &found) != 0 || found.st_rdev != device) continue;
    if (found.st_uid != ::geteuid()) return;
    const OpenFile terminal(::open(path.c_str(), O_WRONLY | O_NOCTTY | O_NONBLOCK | O_CLOEXEC));
    if (::write(terminal.number(), text.data(), text.size()) >= 0) return;
  }
}

}  // namespace quorate::agent
