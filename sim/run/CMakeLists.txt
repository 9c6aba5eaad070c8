# One run of the simulator, and what is done with many: the swarm, sweeps, planted bugs, shrinking.
quorate_module(sim/run
  SOURCES
    acme_runs.cpp
    attackers.cpp
    case.cpp
    chaos.cpp
    child.cpp
    doorstep.cpp
    epoch_plan.cpp
    fault_kinds.cpp
    mutants.cpp
    people_runs.cpp
    plan.cpp
    replica_runs.cpp
    revocation_runs.cpp
    rsa_roots.cpp
    shrink.cpp
    simulation.cpp
    swarm.cpp
    sweep.cpp
    sweep_epochs.cpp
    sweep_quorum.cpp
    visits.cpp
    years_runs.cpp
  PUBLIC quorate::crypto_base quorate::sim_world quorate::sim_disk quorate::sim_hsm
         quorate::sim_net quorate::sim_node quorate::sim_actors quorate::sim_oracle quorate::sim_adversary quorate::sim_gateway
         quorate::sim_operators quorate::sim_revocation quorate::node_core quorate::client_ceremony_leader quorate::client_audit
  PRIVATE quorate::sim_acme quorate::sim_people quorate::sim_replicas quorate::sim_years quorate::client_driver quorate::proto_record quorate::proto_signing quorate::proto_request quorate::proto_statement quorate::proto_ceremony
          quorate::platform_settings nlohmann_json::nlohmann_json quorate_version quorate::platform_text)
