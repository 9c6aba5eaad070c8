# Leads a ceremony: carries the members' messages, and checks what they come to.
# Pure: events in, actions out.
quorate_module(client/ceremony_leader
  SOURCES answers.cpp holder.cpp leader.cpp party.cpp proposal.cpp report.cpp resuming.cpp rsa_dealer.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::proto_layout
         quorate::proto_ceremony
  PRIVATE quorate::client_coordinator sodium)
