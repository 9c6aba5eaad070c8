// The C library's heap, set up for a program that allocates and frees in batches.
// We keep glibc's allocator, though tcmalloc is faster, because it detects a corrupt heap.

#pragma once

namespace quorate {

// Before the process has a second thread. Up to 8 MiB that are free then stay with each thread.
void keep_freed_memory();

}  // namespace quorate
