# The command line of quorate-node, and what its commands other than `run` do.
quorate_module(node/cli
  COLD accept.cpp change.cpp check.cpp commands.cpp custody.cpp database.cpp follow.cpp hand_out.cpp ledger.cpp node_process.cpp
       owner.cpp people.cpp policy.cpp settings.cpp trust.cpp
  PUBLIC quorate::crypto_base quorate::node_server quorate::node_setup quorate::node_store quorate::platform_os
         quorate::proto_wire
  PRIVATE quorate::node_core quorate::node_custody quorate::node_custody_pkcs11 quorate::node_ledger quorate::node_policy
          quorate::node_replication quorate::node_revocation quorate::platform_cli quorate::platform_net quorate::platform_sql
          quorate::platform_text quorate::proto_ceremony quorate::proto_encoding quorate::proto_statement quorate::proto_io quorate::proto_ledger
          quorate::proto_changes quorate::proto_oidc quorate::proto_ssh quorate::proto_status nlohmann_json::nlohmann_json Boost::headers
          sodium)

quorate_program(quorate-node COLD
  SOURCES init_command.cpp operator_options.cpp main.cpp  # so that one unit parses CLI11
  FIRST ${QUORATE_SIGNING} platform/sql node/custody node/custody/pkcs11 node/store node/ledger node/revocation node/policy
        node/core node/server
  LINK quorate::node_cli quorate::platform_cli quorate::platform_text quorate_commit nlohmann_json::nlohmann_json CLI11::CLI11
       sodium)
