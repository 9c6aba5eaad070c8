#include "platform/os/process_info.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#ifdef __APPLE__
#include <libproc.h>
#endif

#include <cstring>
#include <sstream>

#include "platform/os/clock.h"
#include "platform/text/strings.h"

namespace quorate::os {
namespace {

std::string proc_path(pid_t process, const char* file) {
  return "/proc/" + std::to_string(process) + "/" + file;
}

std::string proc_text(pid_t process, const char* file) {
  return read_path(proc_path(process, file), std::size_t{64} * 1024, Pipes::refused).value_or("");
}

}  // namespace

#ifdef __APPLE__

std::optional<ProcessInfo> process_info(pid_t process) {
  proc_bsdinfo info{};
  if (::proc_pidinfo(process, PROC_PIDTBSDINFO, 0, &info, sizeof info) != sizeof info)
    return std::nullopt;
  const auto terminal = static_cast<dev_t>(info.e_tdev);
  return ProcessInfo{std::string(info.pbi_comm, ::strnlen(info.pbi_comm, sizeof info.pbi_comm)),
                     terminal == -1 ? 0 : terminal,
                     info.pbi_start_tvsec * 1'000'000 + info.pbi_start_tvusec,
                     static_cast<std::int64_t>(unix_s() - info.pbi_start_tvsec)};
}

std::optional<Peer> peer_of(const OpenFile& socket) {
  Peer peer{};
  gid_t group = 0;
  socklen_t size = sizeof peer.process;
  if (::getpeereid(socket.number(), &peer.user, &group) != 0 ||
      ::getsockopt(socket.number(), SOL_LOCAL, LOCAL_PEERPID, &peer.process, &size) != 0)
    return std::nullopt;
  return peer;
}

#else

// proc(5) counts the fields from 1. The second is the name in parentheses, which may hold anything.
std::optional<ProcessInfo> process_info(pid_t process) {
  const std::string text = proc_text(process, "stat");
  const std::size_t name_begin = text.find('(') + 1;
  const std::size_t name_end = text.rfind(") ");
  if (name_end == std::string::npos) return std::nullopt;
  const auto fields = split(std::string_view(text).substr(name_end + 2), ' ');
  constexpr std::size_t state = 3, terminal = 7, threads = 20, start_time = 22;
  if (fields.size() <= start_time - state) return std::nullopt;
  const auto number = [&](std::size_t field) {
    return whole_number(fields[field - state]).value_or(0);
  };
  // The state is the first thread's. Until the others have ended too, files and locks stay open.
  if ((fields[0] == "Z" || fields[0] == "X") && number(threads) <= 1) return std::nullopt;
  const auto start_s = static_cast<std::int64_t>(number(start_time)) / ::sysconf(_SC_CLK_TCK);
  return ProcessInfo{text.substr(name_begin, name_end - name_begin), number(terminal),
                     number(start_time), read_clock_us(CLOCK_BOOTTIME) / 1'000'000 - start_s};
}

std::optional<Peer> peer_of(const OpenFile& socket) {
  ucred peer{};
  socklen_t size = sizeof peer;
  if (::getsockopt(socket.number(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0)
    return std::nullopt;
  return Peer{peer.uid, peer.pid};
}

#endif

std::vector<std::string> command_line_of(pid_t process) {
  std::istringstream text(proc_text(process, "cmdline"));
  std::vector<std::string> arguments;
  for (std::string argument; std::getline(text, argument, '\0');) arguments.push_back(argument);
  return arguments;
}

std::filesystem::path working_folder_of(pid_t process) {
  std::error_code ignored;
  return std::filesystem::read_symlink(proc_path(process, "cwd"), ignored);
}

std::filesystem::path terminal_file(dev_t terminal) {
  for (const char* folder : {"/dev/pts", "/dev"}) {
    std::error_code failed;
    for (std::filesystem::directory_iterator entry(folder, failed), end; !failed && entry != end;
         entry.increment(failed)) {
      struct stat status{};
      if (::lstat(entry->path().c_str(), &status) == 0 && S_ISCHR(status.st_mode) &&
          status.st_rdev == terminal)
        return entry->path();
    }
  }
  return {};
}

}  // namespace quorate::os
