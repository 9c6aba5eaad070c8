# Reads the files of a node's directory together, and writes them safely.
quorate_module(node/folder
  SOURCES files.cpp folder.cpp person_file.cpp reload_report.cpp
  PUBLIC quorate::crypto_base quorate::node_config quorate::node_core quorate::node_policy
  PRIVATE quorate::platform_open_file quorate::platform_settings quorate::platform_text quorate::proto_card
          quorate::proto_layout quorate::proto_oidc quorate::proto_ssh nlohmann_json::nlohmann_json)
