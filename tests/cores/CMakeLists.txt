# Whole runs of node and client cores in one thread, with no socket and no real clock: that is how we
# know the cores are cores.
quorate_test(cores_test
  SOURCES acme_test.cpp approvals_test.cpp rate_limiter_test.cpp batches_test.cpp forgeries_test.cpp horizon_test.cpp
          ledger_test.cpp limits_test.cpp planted_test.cpp quorum_fixture.cpp quorum_in_one_thread_test.cpp refusals_test.cpp
          releases_test.cpp restarts_test.cpp revocation_test.cpp standing_commits_test.cpp x509_test.cpp certificates_test.cpp
          consent_test.cpp epochs_fixture.cpp handover_test.cpp resharing_test.cpp retirement_test.cpp rsa_dealing_test.cpp
          rsa_signing_test.cpp guests_test.cpp inbox_test.cpp migration_test.cpp reloading_test.cpp changes_test.cpp
          integrations_test.cpp
  LINK quorate::node_core quorate::node_custody quorate::client_signing quorate::client_ceremony quorate::sim_world
       quorate::proto_ssh quorate::proto_statement quorate::proto_ceremony quorate::proto_acme quorate::client_rpc
       quorate::node_ledger quorate_test_provider_key)

quorate_test(cores_revocation_rule_test SOURCES quorum_fixture.cpp revocation_rule_test.cpp
  LINK quorate::client_ceremony quorate::client_revocation quorate::node_core quorate::sim_world quorate_test_provider_key)
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  foreach(first 0 250 500 750)  # 10,000 cases in all
    add_test(NAME cores_revocation_rule_from_${first} COMMAND cores_revocation_rule_test)
    set_tests_properties(cores_revocation_rule_from_${first} PROPERTIES TIMEOUT 3600 COST 600 LABELS heavy
      ENVIRONMENT "QUORATE_TEST_FIRST_COMPANY=${first};QUORATE_TEST_COMPANIES=250")
  endforeach()
endif()
