# For script/valgrind, which builds it as a release is built.
quorate_program(quorate-under-valgrind SOURCES under_valgrind.cpp LINK quorate::crypto_frost quorate::crypto_rsa quorate::crypto_vartime sodium)
set_target_properties(quorate-under-valgrind PROPERTIES EXCLUDE_FROM_ALL ON)
target_include_directories(quorate-under-valgrind PRIVATE ${PROJECT_SOURCE_DIR})
foreach(name crypto_scalarmult_ed25519_base_noclamp sodium_is_zero sodium_memcmp)
  target_link_options(quorate-under-valgrind PRIVATE -Wl,--wrap=${name})
endforeach()

quorate_program(quorate-batches SOURCES batches.cpp
  LINK quorate::node_server quorate::node_core quorate::node_custody_pkcs11 quorate::crypto_vartime sodium)
set_target_properties(quorate-batches PROPERTIES EXCLUDE_FROM_ALL ON)
target_include_directories(quorate-batches PRIVATE ${PROJECT_SOURCE_DIR})

add_library(quorate_allocation_counter MODULE EXCLUDE_FROM_ALL allocation_counter.cpp)
target_link_libraries(quorate_allocation_counter PRIVATE quorate_warnings)
