# Bad input for every decoder, as tables: what is wrong, and which code it gets.
quorate_test(hostile_test
  SOURCES acme_evidence.cpp acme_requests.cpp blames.cpp changes.cpp handovers.cpp hostile_test.cpp json.cpp notes.cpp payloads.cpp policy.cpp probes.cpp requests.cpp
          ssh_certificates.cpp ssh_keys.cpp sshsigs.cpp tokens.cpp toml.cpp waiting_revocations.cpp wire.cpp
  LINK quorate::client_acme quorate::client_home quorate::client_revocation quorate::node_config quorate::proto_oidc
       quorate::node_policy quorate::proto_acme quorate::proto_ceremony quorate::crypto_frost quorate::proto_ssh
       quorate::proto_encoding quorate::proto_ledger quorate::proto_statement quorate::proto_wire quorate::crypto_ed25519)
