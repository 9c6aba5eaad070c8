quorate_test(proto_encoding_test
  SOURCES file_type_test.cpp labelled_test.cpp layout_test.cpp recording_test.cpp
  LINK quorate::proto_encoding)
