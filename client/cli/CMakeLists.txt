# `quorate`: each command parses its flags, calls an operation and prints. The program also answers to the names gpg and
# ssh-keygen.
quorate_module(client/cli
  # What prints whole ledgers.
  SOURCES audit/audit.cpp audit/format_audit.cpp audit/format_reports.cpp
          base/long_result.cpp
          certs/certs.cpp certs/format_certs.cpp
  COLD run.cpp base/arguments.cpp  # side by side, so that one unit parses CLI11
       acme/acme.cpp
       agent/agent.cpp
       attest/attest.cpp attest/format_attest.cpp attest/policy_lint.cpp
       base/console.cpp base/format_signed.cpp base/format_verdict.cpp base/signing.cpp
       dev/dev.cpp dev/dev_acme.cpp
       doctor/doctor.cpp
       join/defaults.cpp join/join.cpp join/roster.cpp
       login/login.cpp
       request/format_waiting.cpp request/request.cpp
       revoke/krl.cpp revoke/repeat.cpp revoke/revoke.cpp
       root/accept.cpp root/certify.cpp root/chain.cpp root/create.cpp root/dealer.cpp root/format_root.cpp root/reshare.cpp
       root/retire.cpp root/root.cpp
       setup/setup.cpp setup/timer.cpp
       sign/sign.cpp
       ssh_cert/ssh_cert.cpp
       status/blame.cpp status/format_status.cpp status/introduce.cpp status/status.cpp
       trust/trust.cpp
       x509_cert/x509_cert.cpp
       wrapper/gpg.cpp wrapper/gpg_call.cpp wrapper/ssh_keygen.cpp wrapper/wrapper.cpp
       agent/driver/peer.cpp agent/driver/process.cpp agent/driver/server.cpp agent/driver/socket.cpp agent/driver/stream.cpp
  PUBLIC quorate::client_agent quorate::client_home quorate::client_operations quorate::client_revocation quorate::client_rpc
         quorate::client_signing quorate::client_status quorate::crypto_base quorate::platform_os quorate::proto_attestation
         quorate::proto_x509 nlohmann_json::nlohmann_json
  PRIVATE quorate::client_keys quorate::platform_cli quorate::platform_containers quorate::platform_net
          quorate::platform_text quorate::proto_acme quorate::proto_ceremony quorate::proto_encoding quorate::proto_io
          quorate::proto_oidc quorate::proto_release quorate::proto_ssh quorate::proto_statement quorate::proto_status
          quorate_commit CLI11::CLI11 sodium)

# Seen from bin/, where they are in an installation.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/lib/quorate)
foreach(name gpg ssh-keygen)
  file(CREATE_LINK ../../bin/quorate ${PROJECT_BINARY_DIR}/lib/quorate/${name} SYMBOLIC)
endforeach()
quorate_program(quorate
  SOURCES wrapper/program.cpp
  FIRST ${QUORATE_SIGNING} platform/containers client/home client/audit client/revocation client/signing client/rpc
        client/operations client/cli
  LINK quorate::client_cli)
add_dependencies(quorate quorate-read-key)
