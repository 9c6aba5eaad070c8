# Modules and programs.
include(cmake/Compile.cmake)

# The planted bugs and probes of crypto/base/plant.h and probe.h. A release has none.
option(QUORATE_PLANT "Build all code with the planted bugs and the probes" OFF)
configure_file(cmake/planting.h.in ${PROJECT_BINARY_DIR}/modules/crypto_base/planting.h @ONLY)

# A release is compiled with -O2, but for two kinds of code. Both are empty in other builds.
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  set(QUORATE_COLD_OPTIONS -Og)  # what only parses and prints, what only tests run, and the simulator's actors
  set(QUORATE_TEST_OPTIONS -O0 -U_FORTIFY_SOURCE $<$<CXX_COMPILER_ID:GNU>:-ffold-simple-inlines>)  # the tests' own code
endif()

# The small modules in which tests and the simulator spend most of their time. The presets dev and quick optimise only
# these (QUORATE_CORE_OPTIONS): under the sanitizers, optimising takes three times as long as compiling.
set(QUORATE_CORES
  crypto/base crypto/ed25519 crypto/frost crypto/rsa platform/containers platform/sql proto/encoding proto/ledger sim/crypto)
set(QUORATE_CORE_OPTIONS "" CACHE STRING "Further options that the cores are compiled with")

# What all programs that ask for signatures or make them have under FIRST: see quorate_program().
set(QUORATE_SIGNING
  crypto/base crypto/ed25519 crypto/frost crypto/rsa proto/encoding proto/ssh proto/x509 proto/statement proto/ledger
  proto/ceremony proto/wire)

# Where bytes of strangers are decoded: libFuzzer sees which lines an input reaches. The tests run with the same objects.
set(QUORATE_DECODERS "^(crypto/vartime|platform/.*|proto/.*|node/(acme|config|core|policy|setup)|client/(acme|home|revocation|signing))$")

# quorate_module(crypto/frost SOURCES ... [COLD ...] [APART ...] [ALONE ...] [OPTIONS ...] PUBLIC ... PRIVATE ...)
#
# A module is a folder with one job and one library target, named after the folder:
# crypto/frost is quorate::crypto_frost. Its headers are reachable only through that target,
# because each module gets an include folder of its own that holds nothing but a link to it.
# So an arrow that no CMakeLists.txt draws is an include that the compiler does not find.
#
# The linker takes a unit whole, with all the libraries that it needs, or not at all.
#   SOURCES  are compiled together.
#   COLD     only parse and print, and are optimised less. Not for what signs, or loops over a ledger.
#   APART    are compiled together, but without the others. APART and COLD may be given several times.
#   ALONE    are compiled one by one.
function(quorate_module folder)
  string(REPLACE "/" "_" name quorate_${folder})
  set(arguments "")
  set(apart "")
  set(cold "")
  foreach(word ${ARGN})
    if(word MATCHES "^(APART|COLD)$")
      string(TOLOWER ${word} groups)
      list(LENGTH ${groups} count)
      set(word ${groups}${count})
      list(APPEND ${groups} ${word})
    endif()
    list(APPEND arguments ${word})
  endforeach()
  cmake_parse_arguments(ARG "" "" "SOURCES;ALONE;OPTIONS;PUBLIC;PRIVATE;${apart};${cold}" ${arguments})

  quorate_units(units ${name} ${ARG_SOURCES})
  list(TRANSFORM ARG_ALONE PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
  list(APPEND units ${ARG_ALONE})
  foreach(group ${apart})
    quorate_units(more ${name}_${group} ${ARG_${group}})
    list(APPEND units ${more})
  endforeach()

  set(options "")
  if(folder IN_LIST QUORATE_CORES)
    list(APPEND options ${QUORATE_CORE_OPTIONS})
  endif()
  if(QUORATE_FUZZ AND folder MATCHES "${QUORATE_DECODERS}")
    list(APPEND options -fsanitize=fuzzer-no-link)
  endif()
  set(cold_options ${options} ${QUORATE_COLD_OPTIONS})
  if(NOT QUORATE_PLANT AND folder MATCHES "^sim/(cli|scenarios|world)$")  # the preset sim optimises these too
    set(options ${cold_options})
  endif()

  set(cold_units "")
  foreach(group ${cold})
    quorate_units(more ${name}_${group} ${ARG_${group}})
    list(APPEND cold_units ${more})
  endforeach()
  set(cold_objects "")
  if(cold_units)
    quorate_module_library(${name}_cold OBJECT "${cold_options}" ${cold_units})
    set(cold_objects $<TARGET_OBJECTS:${name}_cold>)
  endif()
  quorate_module_library(${name} STATIC "${options}" ${units} ${cold_objects})
  string(REPLACE "quorate_" "quorate::" alias ${name})
  add_library(${alias} ALIAS ${name})
endfunction()

# A part of quorate_module(), whose variables it reads. A module is built when a program needs it.
function(quorate_module_library target type options)
  add_library(${target} ${type} EXCLUDE_FROM_ALL)
  quorate_add_units(${target} ${ARGN})
  quorate_include_folder(include_folder ${folder})
  target_include_directories(${target} PUBLIC ${include_folder})
  target_link_libraries(${target} PUBLIC ${ARG_PUBLIC} PRIVATE ${ARG_PRIVATE} quorate_warnings)
  if(ARG_OPTIONS)
    target_compile_options(${target} PRIVATE ${options} ${ARG_OPTIONS})
  else()
    quorate_use_precompiled(${target} ${options})
  endif()
endfunction()

# quorate_program(quorate-node SOURCES ... [COLD] [FIRST ...] LINK ...): one executable, in build/PRESET/bin/.
#
# Of a template that several units instantiate, the linker keeps the first copy. The modules under FIRST are linked before
# all COLD code, so that code which signs, or loops over a ledger, calls optimised copies.
function(quorate_program name)
  cmake_parse_arguments(PROGRAM "COLD" "" "SOURCES;FIRST;LINK" ${ARGN})
  set(options "")
  if(PROGRAM_COLD)
    set(options ${QUORATE_COLD_OPTIONS})
  endif()
  add_executable(${name})
  quorate_sources(${name} ${PROGRAM_SOURCES})
  quorate_use_precompiled(${name} ${options})
  target_link_libraries(${name} PRIVATE ${PROGRAM_LINK} quorate_warnings)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
  foreach(module ${PROGRAM_FIRST})
    string(REPLACE "/" "_" module quorate_${module})
    # plant.cpp has the names of the planted bugs, which a release must not hold.
    target_link_options(${name} PRIVATE "$<FILTER:$<TARGET_OBJECTS:${module}>,EXCLUDE,/plant[.]cpp>")
  endforeach()
endfunction()
