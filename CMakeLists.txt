cmake_minimum_required(VERSION 3.25)

# Without a preset this builds the release: the programs alone, optimised and hardened.
set(CMAKE_BUILD_TYPE Release CACHE STRING "Release, Debug, RelWithDebInfo or None")
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG" CACHE STRING "What the release is compiled with")
project(quorate VERSION 0.5.0 LANGUAGES CXX)

option(QUORATE_TESTS "Build the tests and the benchmark" OFF)
option(QUORATE_WERROR "Stop at a compiler's warning" OFF)
option(QUORATE_FUZZ "Build the fuzz targets, by clang" OFF)
option(QUORATE_CLIENT_ONLY "Build only `quorate`, which needs fewer libraries" ${APPLE})
include(CMakeDependentOption)
cmake_dependent_option(QUORATE_KEY_IMPORT "With the client alone: also build what `quorate root import` needs" OFF QUORATE_CLIENT_ONLY ON)

if(NOT CMAKE_SIZEOF_VOID_P EQUAL 8 OR NOT (CMAKE_SYSTEM_NAME STREQUAL "Linux" OR (APPLE AND QUORATE_CLIENT_ONLY)))
  message(FATAL_ERROR "Quorate needs 64-bit Linux. The client alone also builds for macOS: -DQUORATE_CLIENT_ONLY=ON.")
endif()
if(QUORATE_CLIENT_ONLY AND QUORATE_TESTS)
  message(FATAL_ERROR "The tests need all programs: switch off QUORATE_CLIENT_ONLY or QUORATE_TESTS.")
endif()
set(oldest_GNU 12)
set(oldest_Clang 14)
set(oldest_AppleClang 16)
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS "${oldest_${CMAKE_CXX_COMPILER_ID}}")
  message(FATAL_ERROR "Quorate needs at least g++ ${oldest_GNU}, clang ${oldest_Clang} or Xcode ${oldest_AppleClang}, but "
    "${CMAKE_CXX_COMPILER} is version ${CMAKE_CXX_COMPILER_VERSION}. Name another with -DCMAKE_CXX_COMPILER.")
endif()

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)

include(cmake/Libraries.cmake)

if(CMAKE_BUILD_TYPE STREQUAL "Release")
  include(cmake/Hardening.cmake)
  # Modules are compiled with -fPIC, under which g++ would inline no function that has a name outside of its file.
  add_compile_options($<$<PLATFORM_ID:Linux>:-fno-semantic-interposition>)
endif()

# __FILE__ is the path inside the project: no program holds the folder that it was built in, and another
# clone finds the same objects in the compiler cache.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)

# What every line of ours is compiled with; foreign and generated headers are SYSTEM and exempt.
add_library(quorate_warnings INTERFACE)
target_compile_options(quorate_warnings INTERFACE
  -Wall -Wextra -Wconversion -Wshadow -Wswitch-enum $<$<BOOL:${QUORATE_WERROR}>:-Werror>)

# ThreadSanitizer does not know the fences that Asio puts around each handler; the
# scheduler's mutex orders the same things. For everybody, so that there is one Asio.
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=thread")
  add_compile_definitions(BOOST_ASIO_DISABLE_FENCED_BLOCK)
endif()

# The tables of ASan hold a million addresses. In a position-independent program the loader would correct
# each of them at every start, and the tests start thousands of programs.
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=address")
  string(APPEND CMAKE_EXE_LINKER_FLAGS " -no-pie")
endif()

if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=.*undefined")
  add_compile_options(-fsanitize-blacklist=${PROJECT_SOURCE_DIR}/cmake/foreign_code.txt)
endif()

# The one place that knows this release's number: include "version.h".
configure_file(cmake/version.h.in ${PROJECT_BINARY_DIR}/version/version.h @ONLY)
add_library(quorate_version INTERFACE)
target_include_directories(quorate_version INTERFACE ${PROJECT_BINARY_DIR}/version)
# The commit has a file of its own, so that a new commit compiles nothing else again.
set(commit_file ${PROJECT_BINARY_DIR}/version/commit.cpp)
add_custom_target(quorate_find_commit BYPRODUCTS ${commit_file}
  COMMAND ${CMAKE_COMMAND} -Dtree=${PROJECT_SOURCE_DIR} -Dversion=${PROJECT_VERSION} -Doutput=${commit_file}
          -P ${PROJECT_SOURCE_DIR}/cmake/Commit.cmake COMMENT "Looking up the commit" VERBATIM)
add_library(quorate_commit STATIC ${commit_file})
add_dependencies(quorate_commit quorate_find_commit)
target_link_libraries(quorate_commit PUBLIC quorate_version)

include(cmake/Module.cmake)

# The modules, each before those that look into it. An arrow that is not in a module's own CMakeLists.txt does not
# compile (docs/contributing/architecture.md has the picture).
add_subdirectory(crypto)
add_subdirectory(platform)
add_subdirectory(proto)
add_subdirectory(client)
if(NOT QUORATE_CLIENT_ONLY)
  add_subdirectory(node)
  add_subdirectory(sim)
endif()

include(cmake/Install.cmake)

if(QUORATE_TESTS)
  enable_testing()
  add_subdirectory(tests)
elseif(NOT QUORATE_CLIENT_ONLY)
  add_subdirectory(tests/tool EXCLUDE_FROM_ALL)  # quorate-primitives needs no test library
endif()
