# Each module comes after those that it uses.
set(modules text cli os containers http net)
if(NOT QUORATE_CLIENT_ONLY)
  list(APPEND modules sql postgres)
endif()
foreach(module ${modules})
  add_subdirectory(${module})
endforeach()
