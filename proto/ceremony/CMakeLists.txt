# What nodes sign for each other and for clients in ceremonies and signing sessions, and the proof of who lied: pure
# functions of signed bytes, the same for nodes, clients and auditors.
quorate_module(proto/ceremony
  SOURCES blame.cpp transcript.cpp epoch_record.cpp format.cpp handover.cpp message.cpp proposal.cpp retirement.cpp rsa.cpp
          signing_session.cpp waiting_file.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::crypto_rsa quorate::proto_encoding
         quorate::proto_ssh
  PRIVATE quorate::platform_text quorate::proto_ledger quorate::proto_statement quorate::proto_x509)
