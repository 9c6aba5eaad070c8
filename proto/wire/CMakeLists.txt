# What travels: the protobuf messages, their frames and strict decoding, and the cards, refusals and reports that they
# carry. docs/protocol/wire.md, "Channel" and "Messages on the wire". Knows nothing of sockets.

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
target_include_directories(quorate_messages SYSTEM PUBLIC ${messages})
target_link_libraries(quorate_messages PUBLIC protobuf::libprotobuf $<TARGET_NAME_IF_EXISTS:absl::log_globals>)

quorate_module(proto/wire
  SOURCES cards.cpp convert.cpp decode.cpp details.cpp frame.cpp health.cpp pending_request.cpp refusal.cpp spare_messages.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::platform_text quorate::proto_ceremony
         quorate::proto_encoding quorate::proto_ssh quorate_messages)
