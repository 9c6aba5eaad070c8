# The curve of Ed25519 in variable time, for public data alone. Only crypto/ed25519 calls it.
quorate_module(crypto/vartime
  # Their options differ, and tests take the place of processor.cpp.
  ALONE portable.cpp processor.cpp schedule.cpp x86_64.cpp x86_64_lanes.cpp
  # In every preset. Limbs that are stored one by one and loaded as a vector stall the processor.
  OPTIONS -O2 -fno-tree-vectorize -fno-tree-slp-vectorize
  PUBLIC quorate::crypto_base)
# The assembly needs 13 registers, and sanitizers can't see into it. They see the same formulas in portable.cpp.
set_source_files_properties(x86_64.cpp x86_64_lanes.cpp PROPERTIES COMPILE_OPTIONS "-fomit-frame-pointer;-fno-sanitize=all")
