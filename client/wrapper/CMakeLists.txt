# `quorate` under the names gpg and ssh-keygen, for programs that call those.
quorate_module(client/wrapper
  SOURCES gpg.cpp gpg_call.cpp ssh_keygen.cpp wrapper.cpp
  PRIVATE quorate::client_cli_base quorate::client_operations_releases quorate::client_key_file sodium
    quorate::platform_text)
# Seen from bin/, where they are in an installation.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/lib/quorate)
foreach(name gpg ssh-keygen)
  file(CREATE_LINK ../../bin/quorate ${PROJECT_BINARY_DIR}/lib/quorate/${name} SYMBOLIC)
endforeach()
quorate_program(quorate SOURCES program.cpp LINK quorate::client_cli quorate::client_wrapper)
add_dependencies(quorate quorate-read-key)
