# Between sshd and the gateway: the command that sshd calls for every login, which starts nothing and asks the gateway of
# this machine; and a look at the ways that lead past it.
quorate_module(client/gateway/sshd
  SOURCES doors.cpp principals.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::proto_ssh Boost::headers Threads::Threads quorate::platform_text)
