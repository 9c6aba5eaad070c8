quorate_test(sim_cli_test SOURCES program_test.cpp LINK quorate::crypto_base LABELS sim)
add_dependencies(sim_cli_test quorate-sim-planted quorate-sim-real-planted)
