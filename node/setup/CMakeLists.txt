# Works out what the operator's commands write into a node's directory, and the words that they show first.
quorate_module(node/setup
  SOURCES ceremony_screen.cpp drop_ins.cpp edit_settings.cpp export_file.cpp first_files.cpp people_changes.cpp
          people_words.cpp usual_profiles.cpp
  PUBLIC quorate::crypto_base quorate::node_config quorate::node_folder quorate::platform_settings quorate::proto_card
         quorate::proto_ceremony
  PRIVATE quorate::node_policy quorate::node_policy_words quorate::platform_text quorate::proto_layout)
