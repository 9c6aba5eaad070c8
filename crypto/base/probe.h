// Hooks for the simulator. `QUORATE_REACHED` marks a rare state, so that a set of runs can report
// which states it never covered. `QUORATE_SOMETIMES` lets the simulator take an unlikely but valid
// branch, such as a smaller batch, a different tie-break or "try later". If its name begins with
// "fault: ", the branch injects a failure instead.
//
//   QUORATE_REACHED("last session opened");
//   const std::size_t size = QUORATE_SOMETIMES("batch of one") ? 1 : limits.batch;
//
// Without -DQUORATE_PLANT=ON, the macros compile to a no-op and to `false`. With it, they behave
// that way until a `Listener` is installed.

#pragma once

#include "planting.h"

#if QUORATE_PLANT

namespace quorate::probe {

class Listener {
 public:
  virtual ~Listener() = default;
  virtual void reached(const char* name) = 0;
  virtual bool sometimes(const char* name) = 0;
};

// Installs the process-wide listener, which must stay alive while installed. Null removes it.
void listen(Listener* listener);
void reached(const char* name);
bool sometimes(const char* name);

}  // namespace quorate::probe

#define QUORATE_REACHED(name) ::quorate::probe::reached(name)
#define QUORATE_SOMETIMES(name) (::quorate::probe::sometimes(name))
#else
#define QUORATE_REACHED(name) static_cast<void>(0)
#define QUORATE_SOMETIMES(name) (false)
#endif
