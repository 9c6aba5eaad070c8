# Every room below that has tests brings its own CMakeLists.txt.
file(GLOB rooms CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */CMakeLists.txt)
foreach(room ${rooms})
  cmake_path(GET room PARENT_PATH room)
  add_subdirectory(${room})
endforeach()
