quorate_test(proto_file_type_test
  SOURCES wrong_file_test.cpp
  LINK quorate::proto_encoding)

quorate_test(proto_layout_test SOURCES labelled_test.cpp layout_test.cpp LINK quorate::proto_encoding)

quorate_test(proto_recording_test
  SOURCES recording_test.cpp
  LINK quorate::proto_encoding)
