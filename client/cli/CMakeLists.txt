# `quorate`: each command parses its flags, calls an operation and prints. The program also answers to the names gpg,
# ssh-keygen and sigstore-kms-quorate.
quorate_module(client/cli
  # What prints whole ledgers.
  SOURCES audit.cpp format_audit.cpp console.cpp certs.cpp
  COLD run.cpp arguments.cpp  # side by side, so that one unit parses CLI11
       acme.cpp agent.cpp agent_server.cpp attest.cpp blame.cpp dev.cpp doctor.cpp format_status.cpp
       git_wrappers.cpp join.cpp krl.cpp login.cpp request.cpp revoke.cpp root.cpp root_accept.cpp root_certify.cpp
       root_create.cpp root_refresh_and_reshare.cpp root_retire.cpp roster.cpp setup.cpp sign.cpp signing.cpp ssh_cert.cpp
       status.cpp trust.cpp x509_cert.cpp
  COLD access.cpp changes.cpp cosign_plugin.cpp kube_credential.cpp people.cpp policy.cpp setup_quorum.cpp
  PUBLIC quorate::client_agent quorate::client_home quorate::client_operations quorate::client_revocation quorate::client_rpc
         quorate::client_signing quorate::client_status quorate::crypto_base quorate::platform_os quorate::proto_attestation
         quorate::proto_x509 nlohmann_json::nlohmann_json
  PRIVATE quorate::client_keys quorate::platform_cli quorate::platform_containers quorate::platform_net
          quorate::platform_text quorate::proto_acme quorate::proto_ceremony quorate::proto_encoding quorate::proto_io
          quorate::proto_oidc quorate::proto_release quorate::proto_ssh quorate::proto_statement quorate::proto_status
          quorate_commit CLI11::CLI11 sodium)

# Seen from bin/, where they are in an installation.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/lib/quorate ${PROJECT_BINARY_DIR}/bin)
foreach(name gpg ssh-keygen)
  file(CREATE_LINK ../../bin/quorate ${PROJECT_BINARY_DIR}/lib/quorate/${name} SYMBOLIC)
endforeach()
file(CREATE_LINK quorate ${PROJECT_BINARY_DIR}/bin/sigstore-kms-quorate SYMBOLIC)
quorate_program(quorate
  SOURCES main.cpp
  FIRST ${QUORATE_SIGNING} platform/containers client/home client/audit client/revocation client/signing client/rpc
        client/operations client/cli
  LINK quorate::client_cli)
