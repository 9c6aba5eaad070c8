# quorate-primitives (docs/protocol/primitives.md): the door for other implementations. Built beside the
# programs and never installed.
quorate_program(quorate-primitives COLD
  SOURCES document_operations.cpp dkg_operations.cpp fields.cpp frost_operations.cpp json_line.cpp
          operation.cpp primitives.cpp rsa_operations.cpp
  LINK quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::crypto_rsa quorate::proto_encoding
       quorate::proto_ssh quorate::proto_statement sodium nlohmann_json::nlohmann_json)
target_include_directories(quorate-primitives PRIVATE ${PROJECT_SOURCE_DIR})
add_dependencies(programs quorate-primitives)
if(NOT QUORATE_TESTS)
  return()
endif()

quorate_test(tool_primitives_test
  SOURCES document_lines_test.cpp hostile_lines_test.cpp primitives_test.cpp resharing_lines_test.cpp program_in_a_pipe.cpp
          rsa_lines_test.cpp
  LINK quorate::crypto_base quorate::crypto_ed25519)
add_dependencies(tool_primitives_test quorate-primitives)
