// How a core has a batch computed on several processors without knowing of threads.

#pragma once

#include <cstddef>
#include <functional>

namespace quorate::custody {

using Slice = std::function<void(std::size_t begin, std::size_t end)>;
// Has the slices of [0, count) done, maybe at the same time, and returns when all are.
using Spread = std::function<void(std::size_t count, const Slice& work)>;

inline void in_one_piece(std::size_t count, const Slice& work) { work(0, count); }

}  // namespace quorate::custody
