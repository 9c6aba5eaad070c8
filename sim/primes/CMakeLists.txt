# Small RSA keys of stored primes, in the place of crypto/rsa/primes.cpp. A loose object, as sim/group is,
# and for the simulator's programs and tests alone.
add_library(quorate_sim_primes OBJECT primes.cpp)
target_link_libraries(quorate_sim_primes PUBLIC quorate::crypto_rsa PRIVATE quorate_warnings)
