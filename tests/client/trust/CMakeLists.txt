quorate_test(client_trust_test
  SOURCES certificates_test.cpp known_people_test.cpp next_bundle_test.cpp next_list_test.cpp
    revocable_test.cpp revocation_steps_test.cpp
  LINK quorate::client_trust quorate::proto_ssh)
