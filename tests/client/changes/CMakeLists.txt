quorate_test(client_changes_test SOURCES screens_test.cpp LINK quorate::client_changes sodium)
