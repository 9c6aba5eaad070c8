# The command line of quorate-node, and what its commands other than `run` do.
quorate_module(node/commands
  SOURCES accept.cpp change.cpp check.cpp custody.cpp database.cpp hand_out.cpp init_command.cpp inputs.cpp ledger.cpp
          node_process.cpp operator_options.cpp owner.cpp people.cpp policy.cpp settings.cpp stored.cpp trust.cpp
  PUBLIC quorate::crypto_base quorate::node_folder quorate::node_program quorate::node_setup quorate::node_store quorate::platform_open_file
         quorate::proto_card
  PRIVATE quorate::node_cards quorate::node_custody quorate::node_custody_pkcs11 quorate::node_ledger quorate::node_migration quorate::node_policy
          quorate::node_policy_words quorate::node_trust quorate::platform_listener quorate::platform_process
          quorate::node_move quorate::node_replicas quorate::platform_postgres quorate::platform_sql quorate::proto_record quorate::proto_status
          quorate::platform_sqlite quorate::platform_text quorate::proto_layout quorate::proto_oidc quorate::proto_request
          quorate::proto_ssh quorate::proto_ssh_keygen nlohmann_json::nlohmann_json CLI11::CLI11 Boost::headers sodium)

quorate_program(quorate-node ALSO_PLANTED
  SOURCES main.cpp
  LINK quorate::node_commands quorate::platform_command_line quorate::platform_text quorate_version
       nlohmann_json::nlohmann_json CLI11::CLI11 sodium)
