# What the members of a ceremony say to each other, what it leads to, and who broke it: pure
# functions of signed bytes, the same for nodes, clients and auditors.
quorate_module(proto/ceremony
  SOURCES blame.cpp certificate.cpp deal.cpp epoch_record.cpp known_points.cpp message.cpp proposal.cpp proposal_check.cpp
          retirement.cpp rsa_dealing.cpp rsa_key.cpp dealer_file.cpp waiting_file.cpp format.cpp handover.cpp transcript.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::crypto_dkg
         quorate::crypto_rsa quorate::proto_layout quorate::proto_ssh
  PRIVATE quorate::proto_statement quorate::proto_x509)
