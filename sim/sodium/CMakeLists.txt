# libsodium's functions once more, the same results sooner: what a simulator may do and a product may not. The linker
# puts them in place of libsodium's wherever our code calls those (--wrap). Loose objects, as those of sim/group are;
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
