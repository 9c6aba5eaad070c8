foreach(room command_line open_file process text settings sqlite listener http web)
  add_subdirectory(${room})
endforeach()
