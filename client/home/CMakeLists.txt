# A person's own files: who the nodes are and how they are asked, who we are to them, which roots we trust, what was
# asked.
quorate_module(client/home
  SOURCES append_file.cpp blames.cpp defaults.cpp file.cpp folder_lock.cpp held_trust.cpp home.cpp identity.cpp known_roots.cpp
          learned.cpp mapped_file.cpp request_file.cpp roster.cpp roster_format.cpp seen_ledgers.cpp proposals.cpp
          trust_folder.cpp trust_folder_lists.cpp
          follow.cpp hand_out.cpp
          nodes.cpp survey.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::platform_os quorate::platform_text quorate::proto_attestation
         quorate::proto_ceremony quorate::proto_ledger quorate::proto_statement quorate::proto_wire
  PRIVATE quorate::proto_encoding quorate::proto_ssh sodium)
