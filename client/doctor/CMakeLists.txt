# Judges what was found out about a home and its quorum: what is wrong, and who should type what.
quorate_module(client/doctor
  SOURCES check_home.cpp check_nodes.cpp check_roots.cpp diagnosis.cpp
  PUBLIC quorate::client_status
  PRIVATE quorate::platform_text quorate::proto_layout)
