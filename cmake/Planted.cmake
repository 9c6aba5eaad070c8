# The planted bugs and probes of crypto/base/plant.h and probe.h. A release has none.
#
# With QUORATE_PLANT all code has them. Without it, a build with tests compiles a second time, with them, only those
# units that mention one. A program with the property QUORATE_PLANTED links these in the place of the release's. So all
# other tests run the very objects that we ship. In both cases the programs that have the bugs are in bin/planted/.
option(QUORATE_PLANT "Build all code with the planted bugs and the probes" OFF)
configure_file(cmake/planting.h.in ${PROJECT_BINARY_DIR}/modules/crypto_base/planting.h @ONLY)

set(QUORATE_PLANTS_APART OFF)
if(QUORATE_PLANT)
  file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
  file(CREATE_LINK . ${PROJECT_BINARY_DIR}/bin/planted SYMBOLIC)
elseif(QUORATE_TESTS)
  set(QUORATE_PLANTS_APART ON)
endif()

# quorate_marked(VARIABLE FILE ...): those of the files that differ with QUORATE_PLANT.
function(quorate_marked variable)
  set(marked "")
  foreach(file ${ARGN})
    file(STRINGS ${file} mark LIMIT_COUNT 1 REGEX "^[^/]*QUORATE_(PLANT|IF_PLANTED|REACHED|SOMETIMES)")
    if(mark)
      list(APPEND marked ${file})
    endif()
  endforeach()
  set(${variable} ${marked} PARENT_SCOPE)
endfunction()

# quorate_marked_units(VARIABLE UNIT ...): the same for the units of this folder. If one of its headers differs, all do.
function(quorate_marked_units variable)
  file(GLOB_RECURSE headers *.h)
  list(FILTER headers EXCLUDE REGEX "/planted\\.h$")  # only marked files use what that declares
  quorate_marked(marked_headers ${headers})
  set(marked "")
  foreach(unit ${ARGN})
    set(files ${unit})
    if(unit MATCHES "_[0-9]+\\.cpp$")
      file(STRINGS ${unit} files REGEX "^#include \".*\\.cpp\"")
      list(TRANSFORM files REPLACE "#include \"(.*)\"" "${PROJECT_SOURCE_DIR}/\\1")
    endif()
    quorate_marked(marked_files ${files})
    if(marked_headers OR marked_files)
      list(APPEND marked ${unit})
    endif()
  endforeach()
  set(${variable} ${marked} PARENT_SCOPE)
endfunction()

# quorate_plant(TARGET): compiles its own sources with the bugs, and links the modules that have them.
function(quorate_plant target)
  if(QUORATE_PLANTS_APART)
    set_target_properties(${target} PROPERTIES QUORATE_PLANTED ON)
    target_compile_definitions(${target} PRIVATE QUORATE_PLANT=1)
  endif()
endfunction()
