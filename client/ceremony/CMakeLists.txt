# Leads a ceremony and the hand-over after it: carries the members' messages, and checks what they come to. Pure: events
# in, actions out.
quorate_module(client/ceremony
  SOURCES dealer.cpp handover.cpp leader.cpp leader_answers.cpp proposal.cpp
  PUBLIC quorate::client_home quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_rsa quorate::proto_ceremony
         quorate::proto_wire
  PRIVATE quorate::client_signing quorate::proto_encoding sodium)
