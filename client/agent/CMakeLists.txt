# An SSH agent in front of the user's own: what it answers, what it passes on, and when it asks the quorum.
quorate_module(client/agent
  SOURCES agent.cpp protocol.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_ssh)
