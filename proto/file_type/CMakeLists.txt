# Says what a file is that is not what an option wants, and how to get what is wanted from it.
quorate_module(proto/file_type
  SOURCES wrong_file.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::platform_text sodium OpenSSL::Crypto)
