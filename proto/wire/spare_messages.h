// Lets signing reuse the memory of its two messages. Protobuf allocates twice for each `bytes`
// field, and its arenas save only one of the two, so a new ask and its answer take about fifty
// allocations on each side. A cleared message keeps its buffers, and takes none.
//
//   v1::Ask ask = spare_call();
//   assign(ask.mutable_sign()->mutable_request(), request);
//   ...
//   recycle(std::move(ask));      // optional, and from any thread
//
// The process keeps a few hundred, and only those of a usual size.

#pragma once

#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

// It has no values. It may have an empty `sign`.
v1::Ask spare_call();
// It has no values. It may have a `partial` with an empty `partial`, `fresh` and `brief`, so clear
// those that must be absent.
v1::Answer spare_answer();

void recycle(v1::Ask call);
void recycle(v1::Answer answer);

}  // namespace quorate::wire
