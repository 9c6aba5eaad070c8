# Runs when a program is installed (Install.cmake): writes its units, its man page, and what shells complete with.
cmake_path(ABSOLUTE_PATH CMAKE_INSTALL_PREFIX NORMALIZE OUTPUT_VARIABLE prefix)

function(write path text)
  set(file "$ENV{DESTDIR}${prefix}/${path}")
  message(STATUS "Installing: ${file}")
  file(WRITE "${file}" "${text}")
  file(CHMOD "${file}" PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
  list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${prefix}/${path}")
  set(CMAKE_INSTALL_MANIFEST_FILES ${CMAKE_INSTALL_MANIFEST_FILES} PARENT_SCOPE)
endfunction()

foreach(unit ${units})
  cmake_path(GET unit FILENAME name)
  file(READ "${unit}" text)
  string(REPLACE "/usr/bin/quorate" "${prefix}/bin/quorate" text "${text}")
  if(unit MATCHES "/user/[^/]+$")
    write(lib/systemd/user/${name} "${text}")
  else()
    write(lib/systemd/system/${name} "${text}")
  endif()
endforeach()

string(TIMESTAMP today "%Y-%m-%d" UTC)  # or the day of SOURCE_DATE_EPOCH
execute_process(COMMAND "${executable}" --man-page ${today} OUTPUT_VARIABLE text COMMAND_ERROR_IS_FATAL ANY)
write(share/man/man1/${program}.1 "${text}")

# Below /usr Debian's zsh has a folder of its own for what packages bring.
set(zsh_folder site-functions)
if(prefix STREQUAL "/usr")
  set(zsh_folder vendor-completions)
endif()
foreach(place
    "bash share/bash-completion/completions/${program}"
    "zsh share/zsh/${zsh_folder}/_${program}"
    "fish share/fish/vendor_completions.d/${program}.fish")
  separate_arguments(place)
  list(GET place 0 shell)
  list(GET place 1 path)
  file(READ "${completion}/quorate.${shell}" text)
  string(REPLACE "quorate" "${program}" text "${text}")
  write(${path} "${text}")
endforeach()
