# What travels: the protobuf messages, the frames around them, and the strict door they come in
# through. docs/reference/protocol.md, "Channel" and "Messages on the wire". Knows nothing of sockets.

# Generated code is its own target: it is included as "proto/wire/quorate.pb.h", and answers to
# nobody's warnings but its author's.
set(messages ${PROJECT_BINARY_DIR}/messages)
set(generated ${messages}/proto/wire/quorate.pb.cc ${messages}/proto/wire/quorate.pb.h)
file(MAKE_DIRECTORY ${messages})
add_custom_command(OUTPUT ${generated}
  COMMAND protobuf::protoc --cpp_out=${messages} -I${PROJECT_SOURCE_DIR} proto/wire/quorate.proto
  DEPENDS quorate.proto
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_library(quorate_messages STATIC ${generated})
target_compile_options(quorate_messages PRIVATE ${QUORATE_CORE_OPTIONS})
target_include_directories(quorate_messages SYSTEM PUBLIC ${messages})
target_link_libraries(quorate_messages PUBLIC protobuf::libprotobuf $<TARGET_NAME_IF_EXISTS:absl::log_globals>)

quorate_module(proto/wire
  SOURCES ceremony.cpp convert.cpp decode.cpp details.cpp downgrade.cpp fitting.cpp frame.cpp health.cpp letters.cpp shape.cpp
  PUBLIC quorate::crypto_base quorate::crypto_frost quorate::proto_ceremony quorate::proto_details quorate::proto_health
         quorate::proto_inbox quorate::proto_layout quorate::proto_signing quorate_messages
  PRIVATE quorate::platform_text)
