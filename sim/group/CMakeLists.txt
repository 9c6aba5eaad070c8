# The transparent group: every symbol of crypto/ed25519 once more, over the integers modulo 2^61 - 1,
# and the envelopes of crypto/dkg, whose real ones would cost more than all the rest of a run.
# No module but loose objects, so that they are linked whole and before the archive of the real group,
# whose members then stay unused: quorate-sim is the same code as the programs but for these files.
# Only sim/cli and tests may link them; script/lint-modules looks after that. A symbol that were
# missing here would pull the real one's file into the program beside ours, and the linker would
# stop at the doubles.
add_library(quorate_sim_group OBJECT)
quorate_sources(quorate_sim_group
  envelope.cpp
  foreign_key.cpp
  point.cpp
  public_arithmetic.cpp
  scalar.cpp
  signing_key.cpp)
target_compile_options(quorate_sim_group PRIVATE ${QUORATE_CORE_OPTIONS})
target_link_libraries(quorate_sim_group
  PUBLIC quorate::crypto_dkg quorate::crypto_ed25519 quorate::sim_field
  PRIVATE sodium quorate_warnings)
