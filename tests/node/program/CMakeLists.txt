quorate_test(node_program_test
  SOURCES database_test.cpp keys_test.cpp ready_route_test.cpp token_test.cpp
  LINK quorate::node_program quorate::node_custody_file quorate::node_custody_pkcs11)
