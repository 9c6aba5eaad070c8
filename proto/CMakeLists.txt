# Each module comes after those that it uses.
foreach(module encoding ssh ledger release x509 statement ceremony wire changes policy oidc acme requester attestation status io)
  add_subdirectory(${module})
endforeach()
