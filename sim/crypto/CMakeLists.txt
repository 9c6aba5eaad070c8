# Integers modulo 2^61 - 1: what the transparent group is made of, and what the oracle calculates in. Below is what the
# simulator links in the place of the real cryptography.
quorate_module(sim/crypto
  SOURCES residue.cpp
  PUBLIC quorate::crypto_base)

# The transparent group: every symbol of crypto/ed25519 once more, over the integers modulo 2^61 - 1,
# and the envelopes of crypto/frost, whose real ones would cost more than all the rest of a run.
# No module but loose objects, so that they are linked whole and before the archive of the real group,
# whose members then stay unused: quorate-sim is the same code as the programs but for these files.
# Only sim/cli and tests may link them; script/lint-modules looks after that. A symbol that were
# missing here would pull the real one's file into the program beside ours, and the linker would
# stop at the doubles.
add_library(quorate_sim_group OBJECT EXCLUDE_FROM_ALL)
quorate_sources(quorate_sim_group transparent_group.cpp)
target_compile_options(quorate_sim_group PRIVATE ${QUORATE_CORE_OPTIONS})
target_link_libraries(quorate_sim_group
  PUBLIC quorate::crypto_frost quorate::crypto_ed25519 quorate::sim_crypto
  PRIVATE sodium quorate_warnings)

# Small RSA keys of stored primes, in the place of crypto/rsa/primes.cpp. A loose object, as sim/crypto is,
# and for the simulator's programs and tests alone.
add_library(quorate_sim_primes OBJECT primes.cpp)
target_link_libraries(quorate_sim_primes PUBLIC quorate::crypto_rsa PRIVATE quorate_warnings)

# libsodium's functions once more, the same results sooner: what a simulator may do and a product may not. The linker
# puts them in place of libsodium's wherever our code calls those (--wrap). Loose objects, as those of sim/crypto are;
# only sim/cli links them.
function(quorate_in_place_of_sodium target)
  foreach(name ${ARGN})
    target_link_options(${target} INTERFACE -Wl,--wrap=${name})
  endforeach()
endfunction()

# SHA-2 with the processor's own instructions.
add_library(quorate_sim_hashes OBJECT hashes.cpp)
target_compile_options(quorate_sim_hashes PRIVATE ${QUORATE_CORE_OPTIONS})
target_link_libraries(quorate_sim_hashes PUBLIC OpenSSL::Crypto sodium PRIVATE quorate_warnings)
quorate_in_place_of_sodium(quorate_sim_hashes
  crypto_hash_sha256 crypto_hash_sha256_init crypto_hash_sha256_update crypto_hash_sha256_final
  crypto_hash_sha512 crypto_hash_sha512_init crypto_hash_sha512_update crypto_hash_sha512_final)
