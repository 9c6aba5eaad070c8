# Each module comes after those that it uses.
foreach(module home acme signing ceremony keys audit revocation index rpc status operations acme/server agent cli gateway
        gateway/server keys/reader)
  add_subdirectory(${module})
endforeach()
