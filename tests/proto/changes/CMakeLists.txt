quorate_test(proto_changes_test SOURCES change_set_test.cpp heads_test.cpp LINK quorate::proto_changes)
