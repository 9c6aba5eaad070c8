quorate_test(client_roster_test
  SOURCES follow_test.cpp
  LINK quorate::client_roster quorate::client_coordinator quorate::crypto_frost quorate::crypto_dkg)
