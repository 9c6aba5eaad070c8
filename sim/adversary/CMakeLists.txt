# The adversaries: nodes that lie, clients that keep no rule, leaders that carry other messages than they were given.
quorate_module(sim/adversary
  SOURCES
    adversary.cpp
    ceremony.cpp
    epoch_attacks.cpp
    epoch_lies.cpp
    leader_attacks.cpp
    liar.cpp
    member.cpp
    mutator.cpp
    pairs.cpp
    records.cpp
    request_attacks.cpp
    rogue_client.cpp
    rsa_attacks.cpp
    rsa_lies.cpp
    signing.cpp
    signing_attacks.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::client_ceremony_leader quorate::proto_ceremony
         quorate::proto_wire quorate::sim_actors quorate::sim_oracle quorate::sim_world
  PRIVATE quorate::client_driver quorate::client_coordinator quorate::crypto_dkg quorate::crypto_frost
          quorate::node_core quorate::node_ledger quorate::proto_layout quorate::proto_record
          quorate::proto_request quorate::proto_signing quorate::proto_statement)
