# The simulator is tested by the bugs that it must find, and a release has none.
if(NOT QUORATE_PLANT)
  return()
endif()

# Every module below that has tests brings its own CMakeLists.txt.
file(GLOB modules CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */CMakeLists.txt */*/CMakeLists.txt)
foreach(module ${modules})
  cmake_path(GET module PARENT_PATH module)
  add_subdirectory(${module})
endforeach()
