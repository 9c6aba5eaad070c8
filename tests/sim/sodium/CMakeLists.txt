# Linked like quorate-sim-real: what is called libsodium here is what stands in for it.
quorate_test(sim_sodium_test
  SOURCES sodium_test.cpp
  LINK quorate_sim_hashes quorate::crypto_base OpenSSL::Crypto sodium)
