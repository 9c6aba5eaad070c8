// What the system tells about another process. POSIX has no calls for this, so Linux reads /proc,
// and macOS asks libproc.

#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "platform/os/open_file.h"

namespace quorate::os {

struct ProcessInfo {
  std::string name;          // of its program; a long one is cut
  dev_t terminal;            // its controlling terminal; 0 for none
  std::uint64_t start_time;  // in the system's unit; tells it from a later process with its number
  std::int64_t age_s;
};

// None if the process has ended, even where its parent has not waited for it yet, or is hidden.
std::optional<ProcessInfo> process_info(pid_t process);

// Empty if unknown. They only serve to recognise our servers, so macOS, which has none, never
// knows.
std::vector<std::string> command_line_of(pid_t process);
std::filesystem::path working_folder_of(pid_t process);

// The device file of ProcessInfo::terminal. Empty if there is none.
std::filesystem::path terminal_file(dev_t terminal);

struct Peer {
  uid_t user;
  pid_t process;  // 0 for one in another namespace
};

// Who has connected to this Unix socket.
std::optional<Peer> peer_of(const OpenFile& socket);

}  // namespace quorate::os
