// A file that stands for one process, even after its pid is used again. Needs Linux 5.3.
// These are system calls because glibc has functions for them only from 2.36 on.

#pragma once

#include <sys/syscall.h>
#include <unistd.h>

#include "platform/os/open_file.h"

namespace quorate::process {

// It becomes readable when the process ends. Where it can't be opened, errno says why.
inline OpenFile open_pidfd(pid_t process) {
  return OpenFile(static_cast<int>(::syscall(SYS_pidfd_open, process, 0)));
}

// False, with errno, where the signal was not sent.
inline bool send_signal(const OpenFile& pidfd, int signal) {
  return ::syscall(SYS_pidfd_send_signal, pidfd.number(), signal, nullptr, 0) == 0;
}

}  // namespace quorate::process
