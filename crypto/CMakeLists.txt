# Each module comes after those that it uses.
foreach(module base vartime ed25519 frost rsa)
  add_subdirectory(${module})
endforeach()
