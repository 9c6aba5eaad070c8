# Bad input for every decoder, as tables: what is wrong, and which code it gets.
quorate_test(hostile_test
  SOURCES acme_evidence.cpp acme_requests.cpp blames.cpp handovers.cpp hostile_test.cpp json.cpp notes.cpp payloads.cpp policy.cpp probes.cpp requests.cpp
          ssh_certificates.cpp ssh_keys.cpp sshsigs.cpp tokens.cpp toml.cpp waiting_revocations.cpp wire.cpp
  LINK quorate::client_acme_core quorate::client_home quorate::client_trust quorate::node_config quorate::proto_oidc quorate::node_policy
       quorate::proto_acme quorate::proto_blame quorate::proto_ceremony quorate::proto_signing quorate::crypto_dkg quorate::proto_ssh quorate::proto_layout quorate::proto_record quorate::proto_request
       quorate::proto_probe quorate::proto_statement quorate::proto_wire quorate::crypto_ed25519)
