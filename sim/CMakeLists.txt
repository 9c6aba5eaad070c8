# Each module comes after those that it uses.
foreach(module world availability crypto scenarios cli)
  add_subdirectory(${module})
endforeach()
