# What nodes sign for each other and for clients in ceremonies and signing sessions, and the proof of who lied: pure
# functions of signed bytes, the same for nodes, clients and auditors.
quorate_module(proto/ceremony
  SOURCES ceremony_blame.cpp certificate.cpp deal.cpp epoch_record.cpp known_points.cpp message.cpp proposal.cpp
          proposal_check.cpp retirement.cpp rsa_dealing.cpp rsa_key.cpp dealer_file.cpp waiting_file.cpp format.cpp handover.cpp
          transcript.cpp
          brief.cpp rsa.cpp session.cpp
          blame.cpp file.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::crypto_rsa quorate::proto_encoding
         quorate::proto_ssh
  PRIVATE quorate::proto_ledger quorate::proto_statement quorate::proto_x509)
