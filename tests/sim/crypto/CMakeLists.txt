quorate_test(sim_field_test SOURCES residue_test.cpp LINK quorate::sim_crypto)

# The objects of the group make every archive below speak it.
quorate_test(sim_group_test
  SOURCES group_test.cpp
  LINK quorate_sim_group quorate::crypto_frost quorate::proto_ssh)

# Linked like quorate-sim-real: what is called libsodium here is what stands in for it.
quorate_test(sim_sodium_test
  SOURCES sodium_test.cpp
  LINK quorate_sim_hashes quorate::crypto_base OpenSSL::Crypto sodium)
