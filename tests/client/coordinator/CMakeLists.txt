quorate_test(client_coordinator_test
  SOURCES brief_test.cpp commitment_cache_test.cpp coordinator_test.cpp patience_test.cpp property_test.cpp report_test.cpp reported_verdict_test.cpp simulated_quorum.cpp
  LINK quorate::client_coordinator quorate::proto_signing quorate::crypto_dkg)
