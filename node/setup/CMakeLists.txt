# A node's directory: reads its files together, and works out what the operator's commands write there and show first.
quorate_module(node/setup
  COLD ceremony_screen.cpp drop_ins.cpp edit_settings.cpp export_file.cpp first_files.cpp people_changes.cpp people_words.cpp
       usual_profiles.cpp files.cpp folder.cpp person_file.cpp reload_report.cpp
  PUBLIC quorate::crypto_base quorate::node_config quorate::node_core quorate::proto_ceremony quorate::proto_wire
  PRIVATE quorate::node_policy quorate::platform_os quorate::platform_text quorate::proto_encoding quorate::proto_oidc
          quorate::proto_ssh nlohmann_json::nlohmann_json)
