# A node's directory: reads its files together, and works out what the operator's commands write there and show first.
quorate_module(node/setup
  COLD ceremony_screen.cpp drop_ins.cpp export_file.cpp first_files.cpp folder.cpp following.cpp
       known_file.cpp people.cpp person_file.cpp
  PUBLIC quorate::crypto_base quorate::node_config quorate::node_core quorate::proto_ceremony quorate::proto_changes
         quorate::proto_policy quorate::proto_wire
  PRIVATE quorate::node_policy quorate::platform_os quorate::platform_text quorate::proto_encoding quorate::proto_oidc
          quorate::proto_ssh nlohmann_json::nlohmann_json)
