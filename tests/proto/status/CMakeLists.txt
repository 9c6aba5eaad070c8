quorate_test(proto_status_test
  SOURCES faults_test.cpp root_life_test.cpp metrics_test.cpp overview_test.cpp page_test.cpp replicas_test.cpp tally_test.cpp
  LINK quorate::proto_status)
quorate_test(proto_status_promtool_test SOURCES promtool_test.cpp LINK quorate::proto_status LABELS heavy)
