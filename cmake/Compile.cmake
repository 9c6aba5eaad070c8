# How sources become objects: in units of many files, after precompiled headers.
#
# The files of a target are compiled as one, so that the headers and templates that they share are compiled once. Names in
# anonymous namespaces must then differ in a module: script/lint-names. Not CMAKE_UNITY_BUILD, whose files name the
# folder of this clone, which no other clone finds in the compiler cache.
set(CMAKE_UNITY_BUILD OFF)
set(QUORATE_UNIT_BYTES 450000 CACHE STRING "How much source is compiled as one: about 10,000 lines. 0: each file alone")
option(QUORATE_PRECOMPILE "Precompile the headers that nearly every module includes" ON)

set(CMAKE_CXX_COMPILER_LAUNCHER ${PROJECT_SOURCE_DIR}/cmake/compile ${PROJECT_SOURCE_DIR})

if(QUORATE_UNIT_BYTES GREATER 0)
  # Files that are compiled as one see each other's names, and may use the same for a variable.
  target_compile_options(quorate_warnings INTERFACE -Wno-shadow $<$<CXX_COMPILER_ID:GNU>:-Wshadow=local>)
endif()

# g++ would search its heap for garbage several times in each unit, and find little. The code comes out the same.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=500000>)

# Programs are compiled as libraries are, so that one precompiled header serves both.
add_compile_options(-fPIC)

# CMake would also name the text of the precompiled header, which clang does not need. ccache can't make that path
# relative, and would find nothing that another clone has compiled.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
endif()

set(QUORATE_COMMON_HEADERS
  <algorithm> <array> <chrono> <deque> <filesystem> <functional> <map> <memory> <mutex> <optional> <set> <span>
  <sstream> <string> <variant> <vector>)
# g++ would finish the templates of nlohmann/json in each unit, though only one in four uses them.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  list(APPEND QUORATE_COMMON_HEADERS <json_instances.h>)
endif()

# quorate_precompiled(NAME HEADERS ... LINK ... OPTIONS ...): for target_precompile_headers(REUSE_FROM NAME).
function(quorate_precompiled name)
  cmake_parse_arguments(ARG "" "" "HEADERS;LINK;OPTIONS" ${ARGN})
  file(CONFIGURE OUTPUT ${name}.cpp CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
  target_precompile_headers(${name} PRIVATE ${QUORATE_COMMON_HEADERS} ${ARG_HEADERS})
  target_link_libraries(${name} PRIVATE nlohmann_json::nlohmann_json ${ARG_LINK} quorate_warnings)
  target_compile_options(${name} PRIVATE ${ARG_OPTIONS})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR}/cmake)
  endif()

  # It names the folder that it lies in, so the compiler cache would take it for another one in each clone. ccache
  # looks at NAME.sum instead, which holds all that was precompiled; the header itself is made anew.
  set_target_properties(${name} PROPERTIES CXX_COMPILER_LAUNCHER "")
  set(header ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${name}.dir/cmake_pch.hxx)
  set(sum ${header}${CMAKE_PCH_EXTENSION}.sum)
  set(folders "$<TARGET_PROPERTY:${name},INCLUDE_DIRECTORIES>")
  add_custom_command(OUTPUT ${sum} VERBATIM COMMAND_EXPAND_LISTS DEPFILE ${header}.d
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -x c++ -w -E -P "$<$<BOOL:${folders}>:-I$<JOIN:${folders},;-I>>"
            -MD -MF ${header}.d -MT ${sum} -o ${sum} ${header})
  add_custom_target(${name}_sum DEPENDS ${sum})
  add_dependencies(${name} ${name}_sum)
endfunction()

# quorate_use_precompiled(TARGET [OPTION ...]): compiles the target with these options, after the common headers. Those
# are precompiled for each set of options: clang refuses others, and g++ would optimise partly by the header's level.
function(quorate_use_precompiled target)
  target_compile_options(${target} PRIVATE ${ARGN})
  if(NOT QUORATE_PRECOMPILE)
    return()
  endif()
  string(MAKE_C_IDENTIFIER "quorate_headers${ARGN}" name)
  if(NOT TARGET ${name})
    quorate_precompiled(${name} OPTIONS ${ARGN})
  endif()
  target_precompile_headers(${target} REUSE_FROM ${name})
endfunction()

# quorate_include_folder(VARIABLE node/core): an include folder that holds nothing but a link to this one.
function(quorate_include_folder variable folder)
  string(REPLACE "/" "_" name ${folder})
  cmake_path(GET folder PARENT_PATH parent)
  file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/modules/${name}/${parent})
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${folder} ${PROJECT_BINARY_DIR}/modules/${name}/${folder} SYMBOLIC)
  set(${variable} ${PROJECT_BINARY_DIR}/modules/${name} PARENT_SCOPE)
endfunction()

# quorate_units(VARIABLE NAME SOURCE ...): what the compiler gets for these sources. That is as few files NAME_0.cpp,
# NAME_1.cpp ... as QUORATE_UNIT_BYTES allows, of about the same size, each of which includes its sources.
function(quorate_units variable name)
  set(paths "")
  set(all_bytes 0)
  foreach(source ${ARGN})
    cmake_path(ABSOLUTE_PATH source NORMALIZE OUTPUT_VARIABLE path)
    list(APPEND paths ${path})
    file(SIZE ${path} bytes)
    math(EXPR all_bytes "${all_bytes} + ${bytes}")
  endforeach()
  if(QUORATE_UNIT_BYTES EQUAL 0 OR ARGC LESS_EQUAL 3)
    set(${variable} ${paths} PARENT_SCOPE)
    return()
  endif()

  math(EXPR last "${all_bytes} / ${QUORATE_UNIT_BYTES}")
  set(numbers "")
  set(bytes_before 0)
  foreach(path ${paths})
    math(EXPR number "${bytes_before} * (${last} + 1) / ${all_bytes}")
    list(APPEND numbers ${number})
    file(SIZE ${path} bytes)
    math(EXPR bytes_before "${bytes_before} + ${bytes}")
    cmake_path(RELATIVE_PATH path BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    string(APPEND includes_of_${number} "#include \"${path}\"\n")
  endforeach()
  list(REMOVE_DUPLICATES numbers)
  set(units "")
  foreach(number ${numbers})
    file(CONFIGURE OUTPUT ${name}_${number}.cpp CONTENT "${includes_of_${number}}" @ONLY)
    list(APPEND units ${CMAKE_CURRENT_BINARY_DIR}/${name}_${number}.cpp)
  endforeach()
  set(${variable} ${units} PARENT_SCOPE)
endfunction()

# quorate_add_units(TARGET UNIT ...): also lets the units find the files of this folder.
function(quorate_add_units target)
  target_sources(${target} PRIVATE ${ARGN})
  cmake_path(RELATIVE_PATH CMAKE_CURRENT_SOURCE_DIR BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE folder)
  quorate_include_folder(include_folder ${folder})
  target_include_directories(${target} PRIVATE ${include_folder})
  target_compile_options(${target} PRIVATE -fmacro-prefix-map=${include_folder}/=)
endfunction()

# quorate_sources(TARGET SOURCE ...): what the target is compiled of.
function(quorate_sources target)
  quorate_units(units ${target} ${ARGN})
  quorate_add_units(${target} ${units})
endfunction()
