foreach(module command_line open_file spill process text settings sql sqlite postgres listener http web)
  add_subdirectory(${module})
endforeach()
