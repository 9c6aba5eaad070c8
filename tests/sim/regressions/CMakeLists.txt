# Runs that broke a promise once, or that a planted bug makes break one: found by swarms, made small
# by quorate-sim shrink. In the transparent group, as they were found.
file(GLOB cases CONFIGURE_DEPENDS *.toml)
quorate_test(sim_regressions_test
  SOURCES regressions_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_cli quorate::client_home
  LABELS sim)
# The test finds the files when it is built.
set_source_files_properties(regressions_test.cpp PROPERTIES OBJECT_DEPENDS "${cases}")
