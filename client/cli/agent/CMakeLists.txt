# `quorate agent`: an SSH agent that gets certificates and signatures from the quorum.
quorate_module(client/cli/agent
  SOURCES agent.cpp
  PUBLIC quorate::client_cli_base
  PRIVATE quorate::client_agent_driver)
