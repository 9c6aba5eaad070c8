# Each module comes after those that it uses.
foreach(module text cli os containers http net sql postgres)
  add_subdirectory(${module})
endforeach()
