quorate_test(proto_wire_test
  SOURCES convert_test.cpp decode_test.cpp details_and_inbox_test.cpp downgrade_test.cpp frame_test.cpp health_test.cpp
          replicas_test.cpp schema_test.cpp card_test.cpp spare_messages_test.cpp
  LINK quorate::proto_wire quorate::platform_text)
