quorate_test(client_letters_test
  SOURCES letters_test.cpp
  LINK quorate::client_letters quorate::proto_ssh quorate::proto_statement sodium)
