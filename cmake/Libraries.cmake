# Finds the libraries that the programs link. Where some are missing or too old, one error names them all.
# Each minimum is the oldest version that is tested, or the first with a function that we call.
set(missing "")
if(POLICY CMP0167)
  cmake_policy(SET CMP0167 NEW)  # Boost describes itself
endif()

# quorate_need(FOUND_VARIABLE "the library" "its package in Debian")
macro(quorate_need found library package)
  if(NOT ${found})
    string(APPEND missing "  ${library} (Debian: ${package})\n")
  endif()
endmacro()

# The version is compared here, because some libraries answer find_package(NAME 3) with "no" when they are version 4.
macro(quorate_cmake_package name version package)
  find_package(${name} QUIET)
  string(TOUPPER ${name} upper)
  string(REGEX MATCH "[0-9.]+" found_version "${${name}_VERSION} ${${upper}_VERSION} ${${upper}_VERSION_STRING}")
  if(found_version AND found_version VERSION_LESS ${version})
    quorate_need(FALSE "${name} ${version} or newer, not ${found_version}" "${package}")
  else()
    quorate_need(${name}_FOUND "${name} ${version} or newer" "${package}")
  endif()
endmacro()
macro(quorate_pkg_config target name version package)
  if(PKG_CONFIG_FOUND)
    pkg_check_modules(${target} QUIET IMPORTED_TARGET GLOBAL ${name}>=${version})
  endif()
  quorate_need(${target}_FOUND "${name} ${version} or newer" ${package})
endmacro()

find_package(Threads REQUIRED)
find_package(PkgConfig QUIET)
quorate_need(PKG_CONFIG_FOUND pkg-config pkgconf)
quorate_cmake_package(Boost 1.74 libboost-dev)
quorate_cmake_package(CLI11 2.1 libcli11-dev)
quorate_cmake_package(CURL 7.85 libcurl4-openssl-dev)
quorate_cmake_package(nlohmann_json 3.11 nlohmann-json3-dev)
quorate_cmake_package(OpenSSL 3.0 libssl-dev)
quorate_pkg_config(idn2 libidn2 2.3 libidn2-dev)
quorate_pkg_config(sodium libsodium 1.0.18 libsodium-dev)
quorate_cmake_package(simdjson 3.0 libsimdjson-dev)

# toml++ describes itself to pkg-config only where it was built by Meson.
pkg_check_modules(toml QUIET IMPORTED_TARGET GLOBAL tomlplusplus>=3.3)
if(toml_FOUND)
  add_library(tomlplusplus::tomlplusplus ALIAS PkgConfig::toml)
else()
  quorate_cmake_package(tomlplusplus 3.3 libtomlplusplus-dev)
endif()

if(QUORATE_KEY_IMPORT)
  quorate_pkg_config(libssh libssh 0.10 libssh-dev)
  quorate_pkg_config(rnp librnp 0.16.1 librnp-dev)
endif()

if(NOT QUORATE_CLIENT_ONLY)
  quorate_cmake_package(date 3.0 libhowardhinnant-date-dev)
  quorate_cmake_package(spdlog 1.10 libspdlog-dev)
  quorate_cmake_package(SQLite3 3.37 libsqlite3-dev)
  quorate_pkg_config(libpq libpq 14 libpq-dev)
  quorate_pkg_config(p11kit p11-kit-1 0.24 libp11-kit-dev)

  # Its pkg-config file asks for those of libevent and Nettle, which nothing here includes.
  find_library(QUORATE_UNBOUND unbound)
  quorate_need(QUORATE_UNBOUND "libunbound 1.8 or newer" libunbound-dev)
endif()

if(NOT APPLE)
  include(CheckCXXSymbolExists)
  check_cxx_symbol_exists(posix_spawn_file_actions_addclosefrom_np spawn.h QUORATE_HAS_GLIBC)
  quorate_need(QUORATE_HAS_GLIBC "glibc 2.34 or newer; with musl, use the container image" libc6-dev)
endif()

# An older Asio takes std::result_of for granted, which libc++ does not have in C++20.
if(APPLE)
  add_compile_definitions(BOOST_ASIO_HAS_STD_INVOKE_RESULT)
endif()

# From version 22 on protobuf needs Abseil, which only its own description says. Debian ships none.
find_package(Protobuf CONFIG QUIET)
if(NOT Protobuf_FOUND OR Protobuf_VERSION VERSION_LESS 3.21)
  quorate_cmake_package(Protobuf 3.21 libprotobuf-dev)
endif()
if(NOT TARGET protobuf::protoc)
  string(APPEND missing "  protoc (Debian: protobuf-compiler)\n")
endif()

if(QUORATE_TESTS)
  quorate_cmake_package(GTest 1.12 "libgtest-dev libgmock-dev")
  find_package(rapidcheck QUIET)  # it has no versions
  quorate_need(rapidcheck_FOUND rapidcheck librapidcheck-dev)
  quorate_cmake_package(benchmark 1.7 libbenchmark-dev)
endif()

if(missing)
  message(FATAL_ERROR "Quorate needs these libraries, with their headers. Install them and run cmake again:\n${missing}")
endif()
add_library(sodium ALIAS PkgConfig::sodium)
