# Merges what the nodes say of a request that waits for approvals.
quorate_module(client/letters
  SOURCES letters.cpp pauses.cpp
  PUBLIC quorate::crypto_base quorate::proto_inbox quorate::proto_request
  PRIVATE quorate::platform_text quorate::proto_ssh quorate::proto_statement)
