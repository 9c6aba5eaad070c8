// A process must harden itself before it loads secrets. These measures protect against other
// processes of the same user, core files and set-user-id programs. They do not protect against
// root.

#pragma once

#include "crypto/base/result.h"

namespace quorate::custody {

// Disables core files, denies other processes `ptrace` and /proc/PID/mem, and forbids gaining
// privileges. Call this at the start of `main()`, and again after changing the user id, which
// resets the dumpable flag. Fails with `internal` if the kernel refuses.
Status lock_down_process();

// Tests whether a page can be locked into RAM, because `sodium_malloc()` does not report a failure
// to lock. Fails with `configuration` and a message that tells the operator to raise LimitMEMLOCK.
Status check_memory_lock();

}  // namespace quorate::custody
