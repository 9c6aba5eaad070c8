# A person's own files: who the nodes are, who we are to them, which roots we trust, what was asked.
quorate_module(client/home
  SOURCES append_file.cpp blames.cpp defaults.cpp file.cpp folder_lock.cpp held_trust.cpp home.cpp identity.cpp known_roots.cpp
    learned.cpp mapped_file.cpp request_file.cpp roster.cpp
    roster_format.cpp seen_ledgers.cpp
    proposals.cpp trust_folder.cpp trust_folder_lists.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_layout quorate::platform_open_file
         quorate::proto_attestation quorate::proto_blame quorate::proto_ceremony quorate::proto_record quorate::proto_request
         quorate::platform_settings
  PRIVATE quorate::proto_ssh sodium quorate::platform_text)
