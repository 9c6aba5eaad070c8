quorate_test(client_ceremony_test
  SOURCES leader_test.cpp members.cpp proposal_test.cpp
  LINK quorate::client_ceremony)
