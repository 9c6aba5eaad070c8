# Issues SSH and X.509 certificates, and renews them.
quorate_module(client/operations/certificates
  SOURCES certificate_options.cpp ssh_certificate.cpp usual_names.cpp x509_certificate.cpp x509_chain.cpp
    x509_output.cpp x509_renewal.cpp x509_root.cpp
  PUBLIC quorate::client_operations_signing quorate::client_x509
  PRIVATE quorate::proto_file_type quorate::client_revocation quorate::platform_open_file quorate::platform_process quorate::proto_attestation quorate::platform_text)
