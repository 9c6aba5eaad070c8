foreach(module command_line open_file spill process text settings sqlite listener http web)
  add_subdirectory(${module})
endforeach()
