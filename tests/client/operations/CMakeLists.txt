quorate_test(client_operations_test
  SOURCES dev/place_test.cpp dev/process_test.cpp
  LINK quorate::client_operations)
