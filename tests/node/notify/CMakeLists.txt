quorate_test(node_notify_test
  SOURCES notifier_test.cpp
  LINK quorate::node_notify
  LABELS tsan)
