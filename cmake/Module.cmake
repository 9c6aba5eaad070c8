# How many files of a target are compiled as one, so that what each of them includes is compiled once. Names in
# anonymous namespaces must then differ in a module: script/lint-names. Not CMAKE_UNITY_BUILD, whose files name the
# folder of this clone, which no other clone finds in the compiler cache.
set(CMAKE_UNITY_BUILD OFF)
set(QUORATE_TOGETHER 20 CACHE STRING "How many files of a target are compiled as one")
# These are compiled by themselves all the same.
set(QUORATE_BY_THEMSELVES
  # a class of theirs holds one of the anonymous namespace, which g++ takes from the main file only
  proto/oidc/fetch/page.cpp proto/jose/public_key.cpp
  # the simulator links others in place of these, symbol by symbol
  crypto/dkg/envelope.cpp crypto/rsa/primes.cpp node/custody/guarded.cpp
  # no program of a release needs it, and so none is linked with the names of the planted bugs
  crypto/base/plant.cpp
  # the same functions as page.cpp has, for another reader
  sim/report/text.cpp
  # options of its own
  tests/support/places.cpp)

# Where servers and the simulator spend their time. The preset dev optimises these alone (QUORATE_CORE_OPTIONS), so that
# the tests both compile and run quickly.
set(QUORATE_CORES
  crypto/base crypto/dkg crypto/ed25519 crypto/frost crypto/rsa
  proto/ceremony proto/ssh proto/layout proto/record proto/request proto/revocation proto/statement platform/sql platform/sqlite proto/wire
  node/attempts node/ceremony node/core node/custody node/journal node/ledger node/store node/trust
  client/ceremony_leader client/coordinator client/revocation
  sim/actors sim/availability sim/disk sim/field sim/hsm sim/net sim/oracle sim/run)
set(QUORATE_CORE_OPTIONS "" CACHE STRING "Further options that the cores are compiled with")

# Where bytes of strangers are decoded: libFuzzer sees which lines an input reaches. The tests run with the same objects.
set(QUORATE_DECODERS "^(crypto/vartime|platform/.*|proto/.*|node/(config|folder|policy.*|recording|validation)|client/(acme/(config|core)|home|recording|trust))$")

# Without a compiler cache g++ parses the standard library once for all modules, not once for each.
# The developers' presets do without, so that a missing include is an error there.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CCACHE AND NOT QUORATE_TESTS)
  file(CONFIGURE OUTPUT standard_headers.cpp CONTENT "")
  add_library(quorate_standard_headers OBJECT ${PROJECT_BINARY_DIR}/standard_headers.cpp)
  target_link_libraries(quorate_standard_headers PRIVATE tl::expected)
  target_precompile_headers(quorate_standard_headers PRIVATE
    <algorithm> <array> <chrono> <deque> <filesystem> <functional> <map> <memory> <mutex> <optional> <set> <span>
    <sstream> <string> <variant> <vector> <tl/expected.hpp>)
endif()

# quorate_include_folder(VARIABLE node/core): an include folder that holds nothing but a link to this one.
function(quorate_include_folder variable folder)
  string(REPLACE "/" "_" name ${folder})
  cmake_path(GET folder PARENT_PATH parent)
  file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/modules/${name}/${parent})
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${folder} ${PROJECT_BINARY_DIR}/modules/${name}/${folder} SYMBOLIC)
  set(${variable} ${PROJECT_BINARY_DIR}/modules/${name} PARENT_SCOPE)
endfunction()

# quorate_sources(TARGET SOURCE ...): what the target is compiled of.
function(quorate_sources target)
  set(together "")
  foreach(source ${ARGN})
    cmake_path(ABSOLUTE_PATH source NORMALIZE OUTPUT_VARIABLE path)
    cmake_path(RELATIVE_PATH path BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    if(path IN_LIST QUORATE_BY_THEMSELVES)
      target_sources(${target} PRIVATE ${source})
    else()
      list(APPEND together ${path})
    endif()
  endforeach()

  list(LENGTH together all)
  set(begin 0)
  while(begin LESS all)
    list(SUBLIST together ${begin} ${QUORATE_TOGETHER} files)
    list(LENGTH files count)
    if(count EQUAL 1)
      target_sources(${target} PRIVATE ${PROJECT_SOURCE_DIR}/${files})
    else()
      list(TRANSFORM files REPLACE "(.+)" "#include \"\\1\"\n")
      string(JOIN "" text ${files})
      file(CONFIGURE OUTPUT ${target}_${begin}.cpp CONTENT "${text}" @ONLY)
      target_sources(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${target}_${begin}.cpp)
    endif()
    math(EXPR begin "${begin} + ${QUORATE_TOGETHER}")
  endwhile()
  if(QUORATE_TOGETHER GREATER 1)
    cmake_path(RELATIVE_PATH CMAKE_CURRENT_SOURCE_DIR BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE folder)
    quorate_include_folder(include_folder ${folder})
    target_include_directories(${target} PRIVATE ${include_folder})
    target_compile_options(${target} PRIVATE -fmacro-prefix-map=${include_folder}/=)
  endif()
endfunction()

# quorate_module(crypto/frost SOURCES ... PUBLIC ... PRIVATE ...)
#
# A module is a folder with one job and one library target, named after the folder:
# crypto/frost is quorate::crypto_frost. Its headers are reachable only through that target,
# because each module gets an include folder of its own that holds nothing but a link to it.
# So an arrow that no CMakeLists.txt draws is an include that the compiler does not find.
function(quorate_module folder)
  cmake_parse_arguments(ARG "" "" "SOURCES;PUBLIC;PRIVATE" ${ARGN})
  string(REPLACE "/" "_" name ${folder})
  quorate_include_folder(include_folder ${folder})
  add_library(quorate_${name} STATIC)
  quorate_sources(quorate_${name} ${ARG_SOURCES})
  add_library(quorate::${name} ALIAS quorate_${name})
  target_include_directories(quorate_${name} PUBLIC ${include_folder})
  if(TARGET quorate_standard_headers AND NOT folder STREQUAL "crypto/vartime")  # which has options of its own
    target_precompile_headers(quorate_${name} REUSE_FROM quorate_standard_headers)
    # A precompiled header loses g++'s notes on which of these warnings are false. The code comes out the same.
    target_compile_options(quorate_${name} PRIVATE -Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread)
  endif()
  if(folder IN_LIST QUORATE_CORES)
    target_compile_options(quorate_${name} PRIVATE ${QUORATE_CORE_OPTIONS})
  endif()
  if(QUORATE_FUZZ AND folder MATCHES "${QUORATE_DECODERS}")
    target_compile_options(quorate_${name} PRIVATE -fsanitize=fuzzer-no-link)
  endif()
  target_link_libraries(quorate_${name}
    PUBLIC ${ARG_PUBLIC}
    PRIVATE ${ARG_PRIVATE} quorate_warnings)
endfunction()

# quorate_program(quorate-node FOLDER node/commands SOURCES ... LINK ...): one executable, left in
# build/PRESET/bin/.
function(quorate_program name)
  cmake_parse_arguments(PROGRAM "" "" "SOURCES;LINK" ${ARGN})
  add_executable(${name})
  quorate_sources(${name} ${PROGRAM_SOURCES})
  target_link_libraries(${name} PRIVATE ${PROGRAM_LINK} quorate_warnings)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
endfunction()
