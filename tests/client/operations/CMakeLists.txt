quorate_test(client_dev_test
  SOURCES dev/place_test.cpp dev/process_test.cpp
  LINK quorate::client_operations)
