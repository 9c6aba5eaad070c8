# What is played in that world: the cluster, adversaries, operators, and each feature's workload, with the oracles that check them.
quorate_module(sim/scenarios
  SOURCES adversary/adversary.cpp adversary/ceremony_lies.cpp adversary/epoch_attacks.cpp adversary/leader_attacks.cpp
          adversary/liar.cpp adversary/mutator.cpp adversary/signing_lies.cpp adversary/request_attacks.cpp
          adversary/rogue_client.cpp adversary/signing_attacks.cpp oracle/blame.cpp oracle/limits.cpp oracle/collusion.cpp
          oracle/decision.cpp oracle/epoch_promises.cpp oracle/promises.cpp oracle/secrecy.cpp oracle/theatre.cpp
          operators/operators.cpp
  APART cluster.cpp swept.cpp sample_requests.cpp commands/command.cpp commands/roots.cpp revocation/keeper.cpp
        revocation/oracle.cpp revocation/scenes.cpp revocation/stage.cpp
  APART acme/applicant.cpp acme/front_end_host.cpp acme/internet.cpp acme/oracle.cpp acme/play.cpp
        acme/thief.cpp people/clients.cpp people/play.cpp people/oracle.cpp people/staff.cpp
  APART replicas/clients.cpp replicas/connection.cpp replicas/faults.cpp replicas/oracle.cpp replicas/play.cpp
        replicas/site.cpp years/play.cpp
  APART changes/board.cpp changes/oracle.cpp changes/play.cpp
  APART gateway/gateway.cpp gateway/slow_gateway.cpp gateway/tricks.cpp
  PUBLIC quorate::client_acme quorate::client_audit quorate::client_ceremony quorate::client_home quorate::client_revocation
         quorate::client_changes quorate::client_rpc quorate::client_signing quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost
         quorate::node_core quorate::node_ledger quorate::node_store quorate::platform_sql quorate::proto_acme
         quorate::proto_attestation quorate::proto_ceremony quorate::proto_encoding quorate::proto_ledger quorate::proto_ssh
         quorate::proto_changes quorate::proto_wire quorate::proto_x509 quorate::sim_crypto quorate::sim_world nlohmann_json::nlohmann_json
  PRIVATE quorate::crypto_rsa quorate::node_replication quorate::node_revocation quorate::node_setup quorate::platform_text
          quorate::proto_oidc quorate::proto_statement sodium OpenSSL::Crypto)
