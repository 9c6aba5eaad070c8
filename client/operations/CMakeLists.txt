foreach(module
    base
    signing)
  add_subdirectory(${module})
endforeach()
