foreach(module
    base
    signing
    audit
    trust
    revocation)
  add_subdirectory(${module})
endforeach()
