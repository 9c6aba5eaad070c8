# All that a client does, as functions: each takes a plain struct, reports to an Observer and returns a result. None
# prints, or knows a flag.
quorate_module(client/operations
  # What loops over ledgers.
  SOURCES audit/verify_ledgers.cpp audit/background_indexer.cpp audit/find_records.cpp audit/ledgers.cpp audit/pull_ledgers.cpp
          audit/trace.cpp revocation/list_certificates.cpp revocation/revoked_in_ledgers.cpp
  # These call nothing else in this module. quorate-acme links only them, and so needs no libcurl.
  COLD base/client.cpp base/error.cpp base/roster_changes.cpp base/successor.cpp base/validity.cpp
       certificates/ssh_certificate.cpp certificates/usual_names.cpp certificates/x509_certificate.cpp
       certificates/x509_chain.cpp certificates/x509_renewal.cpp certificates/x509_root.cpp join/join.cpp
       releases/sign_files.cpp releases/release_key.cpp releases/release_output.cpp signing/job.cpp signing/failure.cpp
       signing/crl_and_krl_files.cpp signing/file_digest.cpp signing/pending_request.cpp
       signing/request_signature.cpp signing/id_token.cpp signing/preflight.cpp trust/follow_trust.cpp
       trust/propose_bundle.cpp
  COLD attest/verify_attestations.cpp attest/attest.cpp dev/local_quorum.cpp dev/acme.cpp dev/folder.cpp dev/process.cpp dev/service.cpp
       audit/settle.cpp audit/pull_changes.cpp doctor/examine.cpp login/provider_login.cpp login/login.cpp login/known_hosts.cpp
       requests/approve.cpp requests/complete.cpp
       revocation/renew_crls.cpp revocation/krl.cpp revocation/revoke.cpp revocation/revocation_entries.cpp
       revocation/revocation_root.cpp revocation/revocation_targets.cpp roots/accept.cpp
       roots/certify.cpp roots/create.cpp roots/dealing.cpp roots/reshare.cpp roots/import.cpp roots/lead_ceremony.cpp
       roots/open_ceremonies.cpp roots/refresh.cpp roots/replace_nodes.cpp roots/retire.cpp roots/quorum_snapshot.cpp
       roots/succession.cpp roots/trust_file.cpp setup/alerts.cpp setup/renewal.cpp setup/usual_roots.cpp
  COLD changes/change_session.cpp changes/enroll.cpp changes/joint_requests.cpp changes/link.cpp changes/shared_people.cpp
       changes/shared_policy.cpp changes/token.cpp doctor/following.cpp setup/machine.cpp setup/new_quorum.cpp
  COLD access/access.cpp access/install.cpp access/quorum_access.cpp dev/gateway.cpp releases/sign_for_cosign.cpp
  PUBLIC quorate::client_audit quorate::client_ceremony quorate::client_home quorate::client_index quorate::client_keys
         quorate::client_revocation quorate::client_rpc quorate::client_signing quorate::client_status quorate::crypto_base quorate::crypto_ed25519
         quorate::platform_os quorate::platform_text quorate::proto_acme quorate::proto_attestation quorate::proto_ceremony
         quorate::proto_encoding quorate::proto_ledger quorate::proto_oidc quorate::proto_release quorate::proto_ssh
         quorate::proto_statement quorate::proto_wire quorate::proto_x509 quorate::client_changes quorate::proto_policy
  PRIVATE quorate::crypto_rsa quorate::platform_containers quorate::platform_net quorate::proto_io quorate::proto_status sodium
          nlohmann_json::nlohmann_json quorate::proto_changes OpenSSL::Crypto Boost::headers Threads::Threads)

# The program carries the rules, so that they always name the metrics of its own release.
set(rules_file ${PROJECT_SOURCE_DIR}/deploy/prometheus/quorate.rules.yml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${rules_file})
file(READ ${rules_file} alert_rules)
configure_file(setup/alert_rules.h.in ${CMAKE_CURRENT_BINARY_DIR}/made/alert_rules.h @ONLY)
target_include_directories(quorate_client_operations_cold PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/made)
