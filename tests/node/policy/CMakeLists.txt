quorate_test(node_policy_test
  SOURCES acme_rules_test.cpp approvals_test.cpp assignment_test.cpp explain_test.cpp hash_test.cpp hours_test.cpp jobs_test.cpp
    load_test.cpp pattern_test.cpp provider_tokens_test.cpp rules_test.cpp selection_test.cpp ssh_rules_test.cpp
    digests_test.cpp format_test.cpp logins_test.cpp rights_test.cpp successors_test.cpp revocation_rules_test.cpp x509_rules_test.cpp
    merged_policy_test.cpp
  LINK quorate::node_policy quorate::proto_ssh quorate_test_provider_key)
