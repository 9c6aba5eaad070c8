# The curve of Ed25519 in variable time, for public data alone. Only crypto/ed25519 calls it.
set(QUORATE_TOGETHER 1)  # options differ, and tests take the place of processor.cpp
quorate_module(crypto/vartime
  SOURCES portable.cpp processor.cpp schedule.cpp x86_64.cpp x86_64_lanes.cpp
  PUBLIC quorate::crypto_base)
# In every preset. Limbs that are stored one by one and loaded as a vector stall the processor.
target_compile_options(quorate_crypto_vartime PRIVATE -O2 -fno-tree-vectorize -fno-tree-slp-vectorize)
# The assembly needs 13 registers, and sanitizers can't see into it. They see the same formulas in portable.cpp.
set_source_files_properties(x86_64.cpp x86_64_lanes.cpp PROPERTIES COMPILE_OPTIONS "-fomit-frame-pointer;-fno-sanitize=all")
