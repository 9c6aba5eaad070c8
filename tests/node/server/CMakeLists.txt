quorate_test(node_server_test
  SOURCES backlog_test.cpp batch_threads_test.cpp background_jobs_test.cpp guests_test.cpp prober_test.cpp rsa_queue_test.cpp
          rude_service_test.cpp rudeness_test.cpp server_test.cpp stand_in_test.cpp limits_test.cpp worker_test.cpp
          notifier_test.cpp
  LINK quorate::platform_containers quorate::node_server
  LABELS tsan)

quorate_test(node_program_test
  SOURCES database_test.cpp keys_test.cpp ready_route_test.cpp token_test.cpp health_test.cpp log_test.cpp status_page_test.cpp
  LINK quorate::node_server quorate::node_custody quorate::node_custody_pkcs11 quorate::proto_ledger)
