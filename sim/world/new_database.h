// A disk whose "/node.db" has all its tables and no rows. Making the tables costs more than all
// else in a start, so it is done once in a process, and runs share the pages.

#pragma once

#include "sim/world/disk.h"

namespace quorate::sim {

// For Disk::restore(). Null under a planted bug that would make another file. The first call is a
// run of its own: it must come before begin_run().
const Disk::Snapshot* disk_with_new_database();

}  // namespace quorate::sim
