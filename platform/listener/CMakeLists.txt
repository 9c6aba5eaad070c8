# A socket that listens, for whoever serves on one: of TCP, or a Unix socket.
quorate_module(platform/listener
  SOURCES listen.cpp place.cpp
  PUBLIC quorate::crypto_base Boost::headers Threads::Threads)
