# Finds out the facts about a home and its quorum, for client/doctor to judge.
quorate_module(client/operations/doctor
  SOURCES examine.cpp
  PUBLIC quorate::client_doctor quorate::client_operations_base
  PRIVATE quorate::client_operations_roots quorate::platform_text quorate::proto_ssh)
