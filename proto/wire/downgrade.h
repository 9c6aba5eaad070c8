// An answer as a client of an earlier release can read it.

#pragma once

#include "proto/encoding/protocol.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

// For `quorate/2`: leaves out the fields of `quorate/3` and all of version 3, and says 310 for the codes 32x, 404 for 42x.
// A description that has a refusing fault in place of a checkpoint becomes the refusal 406.
// For `quorate/1` also those of `quorate/2`, proposals of other kinds than `create`, and all of version 2.
void downgrade(v1::Answer& answer, layout::Protocol protocol);

// A brief answer can't be made a full one afterwards. So before `quorate/3` the ask loses the wish for one,
// and that for a packed history.
void downgrade(v1::Ask& ask, layout::Protocol protocol);

}  // namespace quorate::wire
