cmake_minimum_required(VERSION 3.25)
project(quorate VERSION 0.1.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)

find_program(CCACHE ccache)
if(CCACHE)
  # What includes the tests' precompiled header is cached by what that was made of (tests/support), since it names
  # the folder that it lies in. Of the file of the sanitizer the text counts, and not where it lies.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env
      CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
      CCACHE_PCH_EXTSUM=1
      "CCACHE_IGNOREOPTIONS=${PROJECT_BINARY_DIR}/tests/support/* -fsanitize-blacklist=*"
      CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1 ${CCACHE})
endif()

find_package(PkgConfig REQUIRED)
find_package(tl-expected REQUIRED)
find_package(OpenSSL 3 REQUIRED)
find_package(Protobuf REQUIRED)
find_package(SQLite3 REQUIRED)
find_package(Threads REQUIRED)
find_package(Boost 1.74 REQUIRED)
find_package(spdlog REQUIRED)
find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(date REQUIRED)
pkg_check_modules(sodium REQUIRED IMPORTED_TARGET GLOBAL libsodium)
pkg_check_modules(tomlplusplus REQUIRED IMPORTED_TARGET GLOBAL tomlplusplus)
pkg_check_modules(simdjson REQUIRED IMPORTED_TARGET GLOBAL simdjson)
pkg_check_modules(p11kit REQUIRED IMPORTED_TARGET GLOBAL p11-kit-1)
pkg_check_modules(prometheus REQUIRED IMPORTED_TARGET GLOBAL prometheus-cpp-core)
add_library(sodium ALIAS PkgConfig::sodium)

# __FILE__ is the path inside the project: no program holds the folder that it was built in, and another
# clone finds the same objects in the compiler cache.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)

# What every line of ours is compiled with; foreign and generated headers are SYSTEM and exempt.
add_library(quorate_warnings INTERFACE)
target_compile_options(quorate_warnings INTERFACE
  -Wall -Wextra -Wconversion -Wshadow -Wswitch-enum -Werror)
if(QUORATE_TOGETHER GREATER 1)
  # Files that are compiled as one see each other's names, and may use the same for a variable.
  target_compile_options(quorate_warnings INTERFACE
    -Wno-shadow $<$<CXX_COMPILER_ID:GNU>:-Wshadow=local>)
endif()

# ThreadSanitizer does not know the fences that Asio puts around each handler, and g++ 12 says so; the
# scheduler's mutex orders the same things. For everybody, so that there is one Asio.
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=thread")
  add_compile_definitions(BOOST_ASIO_DISABLE_FENCED_BLOCK)
endif()

if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=.*undefined")
  add_compile_options(-fsanitize-blacklist=${PROJECT_SOURCE_DIR}/cmake/foreign_code.txt)
endif()

set(CMAKE_UNITY_BUILD OFF)  # Module.cmake does it
option(QUORATE_FUZZ "Build the fuzz targets, by clang" OFF)
include(cmake/Module.cmake)

# The one place that knows this release's number: include "version.h".
configure_file(cmake/version.h.in ${PROJECT_BINARY_DIR}/version/version.h @ONLY)
add_library(quorate_version INTERFACE)
target_include_directories(quorate_version INTERFACE ${PROJECT_BINARY_DIR}/version)

# Planted bugs and probes, for the simulator and the tests; never in a release (crypto/base/plant.h).
option(QUORATE_PLANT "Build with the planted bugs and the probes" OFF)
configure_file(cmake/planting.h.in ${PROJECT_BINARY_DIR}/modules/crypto_base/planting.h @ONLY)

# The modules, each before those that look into it. An arrow that is not in a module's own CMakeLists.txt does not
# compile (docs/explanation/architecture.md has the picture).
add_subdirectory(crypto)
add_subdirectory(platform)
add_subdirectory(proto)
add_subdirectory(node)
add_subdirectory(client)
add_subdirectory(sim)

include(cmake/Install.cmake)

option(QUORATE_TESTS "Build the tests, the benchmark and the test tools" ON)
if(QUORATE_TESTS)
  find_package(GTest REQUIRED)
  find_package(rapidcheck REQUIRED)
  find_package(benchmark REQUIRED)
  enable_testing()
  add_subdirectory(tests)
endif()
