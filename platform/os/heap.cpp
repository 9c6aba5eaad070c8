#include "platform/os/heap.h"

#if __has_include(<malloc.h>)
#include <malloc.h>
#endif

namespace quorate {

// NOLINTBEGIN(concurrency-mt-unsafe): there is one thread yet
void keep_freed_memory() {
#ifdef M_MMAP_THRESHOLD
  // Else the heap shrinks after each batch, and the next one pays a page fault for every page.
  mallopt(M_MMAP_THRESHOLD, 4 << 20);
  mallopt(M_TRIM_THRESHOLD, 8 << 20);
  // Each allocation of 1 KiB or more would merge all small free blocks again.
  mallopt(M_MXFAST, 0);
#endif
}
// NOLINTEND(concurrency-mt-unsafe)

}  // namespace quorate
