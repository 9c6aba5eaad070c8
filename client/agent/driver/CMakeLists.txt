# Performs what client/agent says: on its socket, on the agent behind it, and in a process for each job.
quorate_module(client/agent/driver
  SOURCES peer.cpp process.cpp server.cpp socket.cpp stream.cpp
  PUBLIC quorate::client_agent quorate::platform_open_file
  PRIVATE quorate::platform_listener sodium)
