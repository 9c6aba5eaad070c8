quorate_test(proto_file_type_test
  SOURCES wrong_file_test.cpp
  LINK quorate::proto_file_type)
