quorate_test(proto_requester_test SOURCES names_test.cpp people_parts_test.cpp LINK quorate::proto_requester)
