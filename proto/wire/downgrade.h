// An answer as a client on `quorate/1` can read it.

#pragma once

#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

// Leaves out the fields of `quorate/2`, proposals of other kinds than `create`, and all of version 2.
void downgrade(v1::Answer& answer);

}  // namespace quorate::wire
