quorate_test(client_cli_test
  SOURCES ../audit/ledger.cpp approve_test.cpp audit_test.cpp format_audit_test.cpp
    certificate_options_test.cpp command_line.cpp daily_test.cpp file_digest_test.cpp format_request_test.cpp
    revocation_targets_test.cpp format_root_test.cpp replicas_status_test.cpp run_test.cpp saved_request.cpp status_test.cpp token_test.cpp
    read_artifact_test.cpp several_files_test.cpp ssh_cert_test.cpp validity_test.cpp verify_test.cpp
    join_test.cpp ../operations/base/newcomer_test.cpp ../operations/base/successor_test.cpp
    ../operations/base/error_test.cpp ../operations/login/last_login_test.cpp ../operations/roots/reshare_test.cpp
    ../operations/roots/replace_nodes_test.cpp ../operations/roots/succession_test.cpp ../operations/setup/setup_test.cpp
  LINK quorate::proto_oidc quorate::client_operations quorate::client_home quorate::client_cli quorate::client_status
       quorate::proto_io quorate::proto_ceremony quorate_test_gateway_fixture)
