# Each module comes after those that it uses.
foreach(module acme config custody store ledger revocation ceremony policy replication core custody/pkcs11 setup server cli
        prober)
  add_subdirectory(${module})
endforeach()
