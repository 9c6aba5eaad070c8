quorate_test(client_agent_test SOURCES agent_test.cpp LINK quorate::client_agent)

# Loaded by OpenSSH's helper, which has no sanitizers.
add_library(quorate_fido_token MODULE fido_token.cpp)
target_compile_options(quorate_fido_token PRIVATE -fno-sanitize=all)
target_link_options(quorate_fido_token PRIVATE -fno-sanitize=all)
target_link_libraries(quorate_fido_token PRIVATE quorate_warnings sodium)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME agent_stock_tools_test
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/stock_tools_test.py ${PROJECT_BINARY_DIR}/bin
          $<TARGET_FILE:quorate_fido_token>)
set_tests_properties(agent_stock_tools_test PROPERTIES TIMEOUT 900 LABELS "end_to_end;heavy")
