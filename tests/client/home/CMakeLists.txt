quorate_test(client_home_test
  SOURCES append_file_test.cpp blames_test.cpp defaults_test.cpp held_trust_test.cpp home_test.cpp identity_test.cpp
          known_roots_test.cpp mapped_file_test.cpp request_file_test.cpp roster_test.cpp seen_ledgers_test.cpp follow_test.cpp
  LINK quorate::client_home quorate::proto_ceremony quorate::crypto_frost quorate::client_signing)
