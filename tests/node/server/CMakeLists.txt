quorate_test(node_server_test
  SOURCES backlog_test.cpp batch_threads_test.cpp errands_test.cpp guests_test.cpp prober_test.cpp rsa_queue_test.cpp rude_service_test.cpp rudeness_test.cpp server_test.cpp stand_in_test.cpp limits_test.cpp worker_test.cpp
  LINK quorate::node_errands quorate::node_server
  LABELS tsan)
