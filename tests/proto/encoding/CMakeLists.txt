quorate_test(proto_encoding_test
  SOURCES wrong_file_test.cpp labelled_test.cpp layout_test.cpp recording_test.cpp
  LINK quorate::proto_encoding)
