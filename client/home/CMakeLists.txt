# A person's own files: who the nodes are and how they are asked, who we are to them, which roots we trust, what was
# asked.
quorate_module(client/home
  SOURCES blames.cpp defaults.cpp files.cpp home.cpp known_roots.cpp nodes.cpp proposals.cpp quorum_link.cpp request_file.cpp
          roster.cpp
          roster_updates.cpp seen_ledgers.cpp trust_folder.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::platform_os quorate::platform_text quorate::proto_attestation
         quorate::proto_ceremony quorate::proto_ledger quorate::proto_ssh quorate::proto_statement quorate::proto_wire
  PRIVATE quorate::proto_encoding sodium)
